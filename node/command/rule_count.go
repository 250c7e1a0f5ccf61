package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// passCountOn follows the cancel of a run that a rule has replaced during its attempt. If the run would have been retried,
// its messages count in the item that waits, since at_most_every drops nothing.
func (c FinishAttempt) passCountOn(state *projection.State, job *projection.Job) []eventlog.Event {
	r := state.Rule(job.Rule)
	if r == nil || r.AtMostEvery == 0 || c.Ending == EndedWaiting || cancelCauseOf(job.Live.Stopping) != causeReplaced {
		return nil
	}

	for _, next := range state.OpenFamily(projection.FamilyOf(job.Key)) {
		if next.Rule == r.ID && next.FirstClaimed == 0 {
			item := waitingItemOf(next)
			item.Count += max(job.Live.Count, 1)
			item.Merged = mergeOrigins(job.Live.Merged, item.Merged)

			changed, _ := eventlog.Changes(new(waitingItemOf(next)), &item) // numbers and stored names can be written
			return []eventlog.Event{c.jobEvent(next, changed)}
		}
	}

	return nil
}
