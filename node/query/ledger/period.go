package ledger

import (
	"context"
	"iter"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/samework"
)

// DueTime is an occurrence of the current schedule, with what its earlier runs mean for a backfill.
type DueTime struct {
	Due   eventlog.Time
	Named eventlog.Time   // differs from Due if a calendar has moved it
	Also  []eventlog.Time // other times of its day, whose runs count for it

	// Taken has the state of work that is done, open or waived as its Reason. It is zero for other work.
	Taken api.Doubt
	// Doubts say why other work may have been done.
	Doubts []api.Doubt
	// Continues is the run whose steps a backfill keeps, or "".
	Continues string
}

// NeedsRun says that a backfill without repeat runs the time.
func (t *DueTime) NeedsRun() bool { return t.Taken.Reason == "" && len(t.Doubts) == 0 }

// DueTimes looks up the work of occurrences, as command.BackfillTrigger.DueTimes gives them. Unlike Missing, it covers times
// without a row.
func (l *Ledger) DueTimes(ctx context.Context, occurrences iter.Seq2[eventlog.Time, eventlog.Time], in api.TriggerBackfill) (times []DueTime, _ error) {
	for due, named := range occurrences {
		if ctx.Err() != nil {
			break
		}

		t := DueTime{Due: due, Named: named, Also: l.othersOfCurrent(named)}
		l.lookUp(&t, in)
		times = append(times, t)
	}
	return times, checkDeadline(ctx)
}

func (l *Ledger) lookUp(t *DueTime, in api.TriggerBackfill) {
	row := l.store.DueWork(l.id, t.Named)
	for _, other := range t.Also {
		row = row.Merge(l.store.DueWork(l.id, other))
	}

	if !row.NeedsRun() {
		t.Taken = api.Doubt{Time: t.Named, Run: row.Evidence(), Reason: string(row.State())}
		return
	}
	if command.MayBePruned(l.begins, l.current, t.Named) {
		t.Doubts = []api.Doubt{{Time: t.Named, Reason: "retention may have pruned a run of this time"}}
		return
	}

	if in.Repeat {
		t.Doubts = l.doubtsOfRuns(t.Named, row, nil)
		return
	}

	kept, doubts := l.runs.Continuation(row, in.Restart)
	for _, doubt := range doubts {
		doubt.Time = t.Named
		t.Doubts = append(t.Doubts, doubt)
	}
	if kept != nil {
		t.Continues = kept.ID
	}
}

// othersOfCurrent returns the times that a day had under earlier timetables, if the current one names one time on that day.
func (l *Ledger) othersOfCurrent(named eventlog.Time) []eventlog.Time {
	current := &l.past.phases[len(l.past.phases)-1]
	if current.deleted || !l.past.retimed {
		return nil
	}

	date := current.dateOf(named)
	if from, to := current.bounds(date); current.timetable.CountNamed(from, to) != 1 {
		return nil
	}

	d := l.dayAt(date)
	return slices.DeleteFunc(slices.Concat(d.planned, d.backfilled), func(at eventlog.Time) bool { return at == named })
}

// Describe names the first doubts, in the schedule's zone.
func (l *Ledger) Describe(doubts []api.Doubt) string { return samework.Describe(doubts, l.zone) }

// Namesake returns the newest deleted schedule of the same name that may have run times since a moment, or "".
func (l *Ledger) Namesake(since eventlog.Time) string {
	deleted := l.namesakes(since)
	if len(deleted) == 0 {
		return ""
	}
	return deleted[len(deleted)-1]
}
