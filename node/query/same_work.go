package query

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/node/query/ledger"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// works answers for one query whether the work of runs is done.
type works struct {
	samework.Runs
	store    *projection.Snapshot
	restored eventlog.Time
	// ledgerOf returns nil if history has nothing of a trigger, or if the query is out of time.
	ledgerOf     func(trigger string) *ledger.Ledger
	hasBackfills map[string]bool // by trigger
	ownBatch     uint64          // see ledger.Ledger.OwnBatch
}

// lazyWorks costs nothing in the queries that ask about no work.
func lazyWorks(ctx context.Context, store *projection.Snapshot, zones command.Zones) func() *works {
	return sync.OnceValue(func() *works { return newWorks(ctx, store, zones) })
}

// needsRun says that the work of a run is neither done, open nor waived.
func (v *snapshot) needsRun(e *projection.Entry) bool { return v.works().of(e).NeedsRun() }

func newWorks(ctx context.Context, store *projection.Snapshot, zones command.Zones) *works {
	ledgers := map[string]*ledger.Ledger{}
	ledgerOf := func(trigger string) *ledger.Ledger {
		if l, known := ledgers[trigger]; known {
			return l
		}

		l, err := ledger.Open(ctx, store, trigger, zones, eventlog.TimeOf(time.Now()))
		if err != nil {
			l = nil
		}

		ledgers[trigger] = l
		return l
	}

	return &works{Runs: samework.InSnapshot(store), store: store, restored: store.Restored(), ledgerOf: ledgerOf, hasBackfills: map[string]bool{}}
}

// of returns the work of a run.
func (w *works) of(e *projection.Entry) work.Row {
	row := w.store.Work(e)
	trigger, _ := work.DueTime(row.ID)
	for _, at := range w.sameDay(row) {
		row = row.Merge(w.store.DueWork(trigger, at))
	}

	mayBeOfCall := trigger == "" && e.MayRerunCall && !e.Repeated
	if !mayBeOfCall {
		return row
	}

	job := w.Get(e.ID)
	if w.Caller(job) == "" {
		return row
	}
	return w.Work(job)
}

// sameDay is ledger.Ledger.SameDay. Only a schedule with backfills needs its ledger for that.
func (w *works) sameDay(row work.Row) []eventlog.Time {
	trigger, at := work.DueTime(row.ID)
	if trigger == "" {
		return nil
	}

	if _, known := w.hasBackfills[trigger]; !known {
		t := w.store.Trigger(trigger)
		w.hasBackfills[trigger] = t == nil || t.Born > 1 || t.Backfill.Count > 0
	}
	if !w.hasBackfills[trigger] || w.ledgerOf(trigger) == nil {
		return nil
	}
	return w.ledgerOf(trigger).SameDay(at)
}

// doubts says why the rerun of a job may do work again. schedules are those of the job's function.
func (w *works) doubts(job *projection.Job, keepSteps bool, schedules []*projection.Trigger) []api.Doubt {
	var kept *projection.Job
	if keepSteps {
		kept = job
	}

	if job.Live.OtherUser {
		_, at := work.DueTime(job.Live.Work)
		return []api.Doubt{{Time: at, Run: job.ID, Reason: "ran as " + job.Runner + "; a backfill of missing times runs as the schedule's user"}}
	}

	row := w.of(job.Entry()).Beside(job.RunID())
	if trigger, _ := work.DueTime(row.ID); trigger != "" && w.ledgerOf(trigger) != nil {
		l := w.ledgerOf(trigger)
		l.OwnBatch = w.ownBatch
		return l.Doubts(row, kept)
	}

	doubts := w.Doubts(row, kept)
	first := w.Get(row.ID)
	if first == nil {
		first = job
	}

	if samework.DueSince(first) <= w.restored {
		doubt := samework.Restored(w.restored)
		doubt.Run = job.RunID()
		doubts = append(doubts, doubt)
	}

	isDirect := first.Kind == projection.KindCall && first.Caller == "" && first.RetryOf == ""
	standsFor := func(t *projection.Trigger) bool { return ledger.MayStandFor(first, t) }
	if first.Trigger != "" || isDirect && slices.ContainsFunc(schedules, standsFor) {
		doubts = append(doubts, api.Doubt{Run: job.RunID(), Reason: "started manually, so a run of its schedule may do the same work"})
	}
	return doubts
}
