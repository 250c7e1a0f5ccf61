package command

import (
	"fmt"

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
			count := fmt.Appendf(nil, `{"count":%d}`, next.Live.Count+job.Live.Count)
			return []eventlog.Event{c.jobEvent(next, &eventlog.Updated{Changes: count})}
		}
	}

	return nil
}
