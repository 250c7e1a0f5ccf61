package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
)

// InheritsSignals says that a rerun with the same data gets the signals which a run has not taken. A rerun that does
// finished steps again gets none, since an earlier wait would take the signal of a later one.
func InheritsSignals(of *projection.Job, keepsSteps bool) bool {
	return keepsSteps || !samework.HasProgress(of)
}

// withSignals returns the event that creates a rerun, and those of the signals that it inherits. of may be nil.
func (c Call) withSignals(state *projection.State, of *projection.Job, created *eventlog.RunCreated) []eventlog.Event {
	events := []eventlog.Event{c.event(eventlog.EntityRun, c.Run, 1, created)}
	if of == nil || c.edit != nil || !InheritsSignals(of, keepsWork(created)) {
		return events
	}

	rerun := &projection.Job{ID: c.Run, Kind: projection.KindCall, Revision: 1, Live: &projection.LiveJob{}}
	return c.inheritSignals(state, of, rerun, events)
}

// inheritSignals adds the signals that a run has not taken to the commit which creates its heir.
func (by By) inheritSignals(state *projection.State, of, heir *projection.Job, commit []eventlog.Event) []eventlog.Event {
	if len(of.Progress().Signals) == 0 || hasKeySuccessor(state, of) {
		return commit
	}
	return by.passSignalsTo(of, heir, commit)
}

// hasKeySuccessor says that a run has scheduled an item under its own key, which has got its signals.
func hasKeySuccessor(state *projection.State, of *projection.Job) bool {
	if of.Key == "" {
		return false
	}

	family := projection.FamilyOf(of.Key)
	succeeds := func(item *projection.Job) bool {
		return item != nil && item.Live.ScheduledBy == of.RunID() && projection.FamilyOf(item.Key) == family
	}

	// A finished step keeps no answers, so the key finds what it has scheduled.
	return succeeds(state.ByKey(family, projection.Queued)) ||
		slices.ContainsFunc(of.Live.Answers, func(a eventlog.ScheduleAnswer) bool { return succeeds(state.Job(a.Item)) })
}
