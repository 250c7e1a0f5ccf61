package command

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Resolve says that somebody is done with a failure, or takes that back: see eventlog.Resolution.
type Resolve struct {
	By
	Of         string // id of the function or the automation that failed
	Resolution eventlog.Resolution
}

// Target implements Command.
func (c Resolve) Target() (eventlog.Entity, string) {
	if strings.HasPrefix(c.Of, eventlog.PrefixAutomation) {
		return eventlog.EntityAutomation, c.Of
	}
	return eventlog.EntityFunction, c.Of
}

func (c Resolve) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityRun, "resolve")
}

func (c Resolve) decide(state *projection.State) ([]eventlog.Event, error) {
	entity, _ := c.Target()
	r, err := findDefinition(state, entity, c.Of, nil)
	if err != nil {
		return nil, err
	}

	var events []eventlog.Event
	for n, resolution := range c.changes(state, projection.ResolutionsOf(r)) {
		changed, err := eventlog.Resolved(resolution)
		if err != nil {
			return nil, api.Errorf(api.Invalid, "", "the change cannot be written: %v", err)
		}
		events = append(events, c.event(entity, c.Of, r.Header().Revision+1+uint64(n), changed))
	}
	return events, nil
}

// changes returns the resolutions to store.
func (c Resolve) changes(state *projection.State, said *projection.Resolutions) (changes []eventlog.Resolution) {
	reopens := c.Resolution.UntilSeq == 0
	until := said.Of(c.Resolution.Failure).UntilSeq
	if reopens && until > 0 || until < c.Resolution.UntilSeq {
		changes = append(changes, c.Resolution)
	}
	if !reopens {
		return changes
	}

	// A resolution of 0.5.0 names the error without its place, and would keep the run resolved.
	job := state.Run(c.Resolution.Run)
	if job != nil && job.Failure != c.Resolution.Failure && said.Of(job.Failure).UntilSeq >= job.Seq {
		former := c.Resolution
		former.Failure = job.Failure
		changes = append(changes, former)
	}
	return changes
}
