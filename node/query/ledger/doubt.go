package ledger

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// Doubts says why the work of a due time may have been done. kept is the run whose steps a further run keeps, or nil.
// Ask for the earliest time first.
func (l *Ledger) Doubts(row work.Row, kept *projection.Job) []api.Doubt {
	_, at := work.DueTime(row.ID)
	doubts := l.doubtsOfTime(at, row, kept)
	if l.current == nil {
		doubts = append(doubts, api.Doubt{Time: at, Run: row.Deciding().ID, Reason: "its schedule was deleted, and another one may have run this time"})
	}
	if l.begins.MayHavePruned(l.current, at) {
		doubts = append(doubts, api.Doubt{Time: at, Run: row.Deciding().ID, Reason: "retention may have pruned earlier runs of this time"})
	}

	since := at - l.intervalAfter(at)
	if l.manual == nil || since < l.manual.since {
		due := l.past.phasesFrom(at)[0].timetable.DueAfter(at-1) + 1
		l.manual = l.searchManual(since, due)
	}
	if l.manual.last.started >= since {
		doubts = append(doubts, api.Doubt{Time: at, Run: l.manual.last.Run, Reason: l.manual.last.Reason})
	}
	return doubts
}

// doubtsOfTime leaves out the runs that may stand for any time.
func (l *Ledger) doubtsOfTime(at eventlog.Time, row work.Row, kept *projection.Job) []api.Doubt {
	doubts := l.doubtsOfRuns(at, row, kept)

	for _, twin := range l.twinsOf(at) {
		reason := "the same day was also due at "
		if twin > l.now {
			reason = "the same day is due again at "
		}
		doubts = append(doubts, api.Doubt{Time: at, Run: l.Work(twin).Evidence(), Reason: reason + l.local(twin)})
	}

	if at <= l.past.rowsUpTo(l.restored) {
		doubt := samework.Restored(l.restored)
		doubt.Time = at
		doubt.Run = row.Deciding().ID
		doubts = append(doubts, doubt)
	}
	return doubts
}

func (l *Ledger) doubtsOfRuns(at eventlog.Time, row work.Row, kept *projection.Job) []api.Doubt {
	doubts := l.runs.Doubts(row, kept)
	for n := range doubts {
		doubts[n].Time = at
	}
	return doubts
}

// intervalAfter is the time from a due time to the next one, or a day if there is none.
func (l *Ledger) intervalAfter(at eventlog.Time) eventlog.Time {
	next, _ := l.past.phasesFrom(at)[0].timetable.Next(at)
	return cmp.Or(next, at+oneDay) - at
}

// manualSearch has the manual runs that may have done the work of missing times. Only a user can tell whether they have.
type manualSearch struct {
	since  eventlog.Time
	doubts []api.Doubt
	last   manualRun
}

type manualRun struct {
	api.Doubt
	started eventlog.Time
}

// searchManual looks up to now, since users make up for a time after it. A run or an item of the function counts only from the
// first due time on, and only if its data does not contradict the schedule's.
func (l *Ledger) searchManual(since, firstDue eventlog.Time) *manualSearch {
	search := &manualSearch{since: since}
	until := l.past.rowsUpTo(l.now) + oneDay // the leader's clock may be ahead

	assigned := map[string]bool{}
	for _, said := range l.store.Settlements(l.id, 1, until) {
		assigned[said.Run] = true
	}

	add := func(e *projection.Entry) {
		run := l.effectiveRun(l.store.Work(e).Without(l.isOwnRerun))
		if run.ID == "" || assigned[run.ID] || l.begins.Ended(&e.Job) {
			return
		}

		doubt := api.Doubt{Run: run.ID, Reason: "manually at " + l.local(run.Created)}
		search.doubts = append(search.doubts, doubt)
		if run.Created >= search.last.started {
			search.last = manualRun{doubt, run.Created}
		}
	}

	for _, e := range l.store.ManualRuns(l.id, projection.Cursor{Time: since}, until) {
		add(e)
	}
	if l.current != nil {
		from := projection.Cursor{Time: slices.Min(append(l.twinsOf(firstDue), firstDue))}
		l.visitDirect(projection.Range{Order: projection.RunsByStart, Scope: projection.OfManualStart(l.current.Target()), From: from}, add)
		l.visitDirect(projection.Range{Order: projection.ItemsByCreation, Scope: projection.OfTarget(l.current.Target()), From: from}, add)
	}
	return search
}

func (l *Ledger) isOwnRerun(run work.Run) bool {
	if l.OwnBatch == 0 || run.RetryOf == "" {
		return false
	}

	job := l.runs.Get(run.ID)
	return job != nil && job.Batch == l.OwnBatch
}

// directRunsMax bounds the search among the runs and the items of a function. With more, programs start them and not people.
const directRunsMax = 1000

// visitDirect visits the newest jobs in a range that a user may have started in place of the schedule.
func (l *Ledger) visitDirect(jobs projection.Range, visit func(*projection.Entry)) {
	read := 0
	for e := range l.store.Scan(jobs) {
		read++
		if read > directRunsMax {
			return
		}

		if e.Rule == "" && !e.Scheduled && e.RunSince() != 0 && MayStandFor(l.store.Job(e.ID), l.current) {
			visit(e)
		}
	}
}

// effectiveRun returns a run that has done some of a piece of work, or may have; else a zero Run.
func (l *Ledger) effectiveRun(row work.Row) work.Run {
	if !row.NeedsRun() {
		return row.Deciding()
	}
	if doubts := l.runs.Doubts(row, nil); len(doubts) > 0 {
		return row.Run(doubts[0].Run)
	}
	return work.Run{}
}

var startsWithMonth = regexp.MustCompile(`^\d{4}-\d\d`)

// MayStandFor says that a run of a schedule's function gives no argument another value than the schedule does. It may give
// a date, such as that of the missing time.
func MayStandFor(job *projection.Job, t *projection.Trigger) bool {
	var given, scheduled map[string]any
	_ = json.Unmarshal(job.Live.Data, &given) // absent data has no arguments
	_ = json.Unmarshal(t.Data, &scheduled)

	for name, value := range given {
		if other, has := scheduled[name]; has && !reflect.DeepEqual(value, other) && !startsWithMonth.MatchString(fmt.Sprint(value)) {
			return false
		}
	}
	return true
}

// doubtsOfUnplanned names the backfills of times that the schedule did not have. Failed ones are missing too, so both would run.
func (l *Ledger) doubtsOfUnplanned(ctx context.Context, period api.LedgerPeriod) (doubts []api.Doubt) {
	if !slices.ContainsFunc(l.past.backfills, func(b backfill) bool { return !b.missing }) {
		return nil
	}

	for s := range l.slots(ctx, period) {
		if s.isUnplanned() && s.time > l.past.phases[0].after && s.work.State() != work.StateWaived {
			doubts = append(doubts, api.Doubt{Run: s.work.Evidence(), Reason: "backfill for " + l.local(s.time)})
		}
	}
	return doubts
}

func (l *Ledger) local(at eventlog.Time) string {
	return at.Std().In(l.zone).Format(time.DateTime + " MST")
}
