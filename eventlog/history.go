package eventlog

import (
	"context"
	"fmt"
	"slices"
)

// History reads all events of one entity from the log, oldest first, each with the sequence of its commit. It
// begins with the entity's last event, in the commit at seq, and follows prev and former.
func History(ctx context.Context, log Log, subject string, seq uint64) ([]Event, []uint64, error) {
	return historyBack(ctx, log, subject, seq, func(Event) bool { return false })
}

// ReadJournal reads the steps of an item or a run up to the commit at seq. It stops at the first step: the commit that created
// an item may have a thousand others.
func ReadJournal(ctx context.Context, log Log, subject string, seq uint64) (Journal, error) {
	life, _, err := historyBack(ctx, log, subject, seq, func(e Event) bool {
		step, ok := e.Data.(*StepEnded)
		return ok && step.Number == 1
	})
	return JournalOf(life), err
}

// historyBack is History, back to the commit with an event that is enough.
func historyBack(ctx context.Context, log Log, subject string, seq uint64, enough func(Event) bool) ([]Event, []uint64, error) {
	var events []Event // newest commit first; within a commit, latest first
	var seqs []uint64
	for seq != 0 {
		found, err := EventsOf(ctx, log, seq, subject)
		if err != nil {
			return nil, nil, fmt.Errorf("read the history of %s at sequence %d: %w", subject, seq, err)
		}
		if len(found) == 0 {
			return nil, nil, damaged("commit %d should hold an event of %s and does not", seq, subject)
		}
		for n := len(found) - 1; n >= 0; n-- {
			events, seqs = append(events, found[n]), append(seqs, seq)
		}
		before := found[0].Before()
		if before >= seq {
			return nil, nil, damaged("event %s names %d as the commit before it", found[0].ID, before)
		}
		if seq = before; slices.ContainsFunc(found, enough) {
			break
		}
	}
	slices.Reverse(events)
	slices.Reverse(seqs)
	return events, seqs, nil
}
