package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/cluster/generation"
	"github.com/belfryhq/belfry/projection"
)

// Drain starts or ends a drain. It changes nothing if the drain is as requested already.
type Drain struct {
	By
	ID      string // a new one, for the event's subject
	Request api.ClusterDrain
	Known   []string // the names of the nodes and the live executors
}

// Target implements Command.
func (c Drain) Target() (eventlog.Entity, string) { return eventlog.EntityCluster, c.ID }

func (c Drain) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityCluster, "drain")
}

func (c Drain) decide(state *projection.State) ([]eventlog.Event, error) {
	name := c.Request.Name
	drains := state.Cluster().Drains

	var change eventlog.Payload
	switch {
	case drains.Has(name) && c.Request.Undo:
		change = &eventlog.DrainEnded{Name: name}
	case drains.Has(name):
		return nil, nil
	case name != "" && !slices.Contains(c.Known, name):
		return nil, c.errUnknown()
	case c.Request.Undo:
		return nil, nil
	case name != "" && len(drains) >= api.DrainsMax:
		return nil, api.Errorf(api.TooLarge, "name", "%d executors are drained already: undo the drains of those that are gone", len(drains))
	default:
		change = &eventlog.DrainStarted{Name: name}
	}
	return []eventlog.Event{c.event(eventlog.EntityCluster, c.ID, 1, change)}, nil
}

func (c Drain) errUnknown() error {
	name := c.Request.Name
	for _, known := range c.Known {
		if generation.Replaces(known, name) {
			return api.Errorf(api.NotFound, "name", "node %s was replaced: use its present name, %s", name, known)
		}
	}
	return api.Errorf(api.NotFound, "name", "no node or live executor is named %.40q: see belfry cluster status", name)
}
