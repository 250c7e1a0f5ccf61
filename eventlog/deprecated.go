package eventlog

import (
	"context"
	"slices"
)

// ReadJournal reads the steps of an item or a run up to the commit at seq. It reads back to the first step, and returns an
// error if retention has pruned that step.
//
// Deprecated: use JournalOf with the events of Life.Read, or projection.State.Journal.
func ReadJournal(ctx context.Context, log Log, subject string, seq uint64) (Journal, error) {
	var commits [][]Event // newest first
	for seq != 0 {
		events, _, err := Life{Subject: subject, First: seq, Last: seq}.Read(ctx, log)
		if err != nil {
			return Journal{}, err
		}

		commits = append(commits, events)
		if slices.ContainsFunc(events, endsFirstStep) {
			break
		}
		seq = events[0].Before()
	}

	slices.Reverse(commits)
	return JournalOf(slices.Concat(commits...)), nil
}

func endsFirstStep(e Event) bool {
	step, ok := e.Data.(*StepEnded)
	return ok && step.Number == 1
}
