package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Rekey stores new ciphertexts of unchanged values. The caller encrypts, as for SetSecret.
type Rekey struct {
	By
	ID      string // a new one, for the event's subject
	Rekeyed eventlog.ClusterRekeyed
}

// Target implements Command.
func (c Rekey) Target() (eventlog.Entity, string) { return eventlog.EntityCluster, c.ID }

func (c Rekey) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntitySecret, "rekey")
}

func (c Rekey) decide(state *projection.State) ([]eventlog.Event, error) {
	// The event would carry the results of erased runs past the boundary.
	if h := state.History(); h.Erasure.Seq > h.Cleared {
		return nil, api.Errorf(api.IllegalTransition, "", "history is being erased: try again when that has ended; see belfry cluster status")
	}

	return []eventlog.Event{c.event(eventlog.EntityCluster, c.ID, 1, &c.Rekeyed)}, nil
}
