package ledger

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

const (
	rowRunsMax   = 20  // see api.LedgerRow.MoreRuns
	noteRunesMax = 300 // of an error; the run has all of it
)

func (l *Ledger) rowOf(s *slot) api.LedgerRow {
	row := api.LedgerRow{Time: s.time, Outcome: s.outcome(), Unplanned: s.isUnplanned(), Missing: s.isMissing(l.now)}
	if s.due != s.time {
		row.MovedTo = s.due
	}

	if !s.fired {
		l.addReason(&row, s)
	}
	if len(s.runs) > 0 {
		l.addRuns(&row, s)
	}
	if s.work.Settlement != nil {
		l.addSettlement(&row, s)
	}
	if zone := l.zoneOf(s); zone != l.past.zoneName() {
		row.TimeZone = zone
	}

	l.addState(&row, s)
	return row
}

// Row returns the row at a time, or the only one of a day.
func (l *Ledger) Row(ctx context.Context, at string) (row api.LedgerRow, _ error) {
	if at == "" {
		return row, api.Errorf(api.Invalid, "time", "time is missing: give the time of a row of trigger.ledger, or its day")
	}

	period, err := l.zones.PastPeriod(l.past.timeZone, at, at, l.past.rowsUpTo(l.now))
	if err != nil {
		return row, api.InField(err, "time")
	}
	if period.To == period.From && period.From%oneSecond == 0 { // people see whole seconds, also of an interval's times
		period.To += oneSecond - 1
	}

	for s := range l.slots(ctx, period) {
		if row.Time != 0 {
			return row, api.Errorf(api.InvalidTime, "time", "that day has several due times: give one of them, such as %v", row.Time)
		}
		row = l.rowOf(s)
	}

	if row.Time == 0 && ctx.Err() == nil {
		return row, api.Errorf(api.InvalidTime, "time", "the ledger has no row at that time in %s: see trigger.ledger", l.past.zoneName())
	}
	return row, checkDeadline(ctx)
}

// zoneOf returns the zone that the time of a slot had then.
func (l *Ledger) zoneOf(s *slot) string {
	if s.phase != nil {
		return s.phase.zoneName
	}
	return cmp.Or(l.jobOf(s.runs[0]).Live.TimeZone, "UTC")
}

func (l *Ledger) addState(row *api.LedgerRow, s *slot) {
	state := s.work.State()

	switch {
	case row.Outcome == api.LedgerClosed:
		return
	case row.Outcome == api.LedgerOpen:
		state = work.StateOpen
	case row.Outcome == api.LedgerUnknown:
		state = work.StatePossiblyBegun
	case row.Missing:
		if doubts := l.doubtsOfTime(s.time, s.work, l.runs.ToContinue(s.work)); len(doubts) > 0 {
			state = work.StatePossiblyBegun
			row.Doubt = &doubts[0]
		}
	}
	row.State = string(state)
}

func (l *Ledger) addSettlement(row *api.LedgerRow, s *slot) {
	said := s.work.Settlement
	row.Settlement = &api.Settlement{Run: said.Run, Reason: said.Reason, By: said.By, Date: said.Time}
	if s.settlement() == nil {
		return
	}

	row.By = said.By
	row.Note = said.Reason
	row.Seq = said.Seq
	row.Run = said.Run
	row.FunctionVersion = 0

	if job := l.runs.Get(said.Run); job != nil {
		assigned := l.describe(job)
		row.FunctionVersion = assigned.FunctionVersion
		if !slices.Contains(row.Runs, assigned) {
			row.Runs = append(row.Runs, assigned)
		}
	}
}

// addReason says why the schedule has started no run.
func (l *Ledger) addReason(row *api.LedgerRow, s *slot) {
	switch s.planned {
	case api.LedgerClosed:
		row.Reason = api.LedgerClosed
		row.Seq = s.phase.calendarSeq
	case api.LedgerSkipped:
		row.Reason = string(s.skip.Reason)
		row.Seq = s.skip.Seq
	case api.LedgerPaused:
		p := s.phase.pause
		if s.skip != nil { // the time was waiting when the pause came
			p = cmp.Or(l.past.pauses[s.skip.Seq], &pause{seq: s.skip.Seq})
		}

		row.Reason = api.LedgerPaused
		row.By = p.by
		row.Note = p.reason
		row.Seq = p.seq
	}
}

func (l *Ledger) addRuns(row *api.LedgerRow, s *slot) {
	for _, r := range s.runs[:min(len(s.runs), rowRunsMax)] {
		row.Runs = append(row.Runs, l.describe(l.jobOf(r)))
	}
	row.MoreRuns = len(s.runs) - len(row.Runs)

	job := l.jobOf(s.work.Deciding())
	described := l.describe(job)

	row.Run = job.RunID()
	row.FunctionVersion = described.FunctionVersion
	row.Seq = job.Seq
	row.By = described.By

	switch job.Status {
	case projection.Canceled:
		row.By = job.Live.ModifiedBy
		row.Note = job.Live.CancelReason
	case projection.Failed:
		failure := job.Live.Run.Error
		row.Note = fmt.Sprintf("%.*s", noteRunesMax, failure.Type+": "+failure.Message)
	default:
	}
}

// jobOf reads a run, which is an item if it is a successor.
func (l *Ledger) jobOf(r work.Run) *projection.Job {
	if job := l.store.Job(r.ID); job != nil {
		return job
	}
	return l.store.Job(eventlog.ItemOfRun(r.ID))
}

// describe leaves out the name of the function or automation.
func (l *Ledger) describe(job *projection.Job) api.LedgerRun {
	r := api.LedgerRun{ID: job.RunID(), Status: job.Status.String(), Created: job.Created, Started: job.FirstClaimed, Seq: job.Seq}
	if job.Live.KeepsSteps {
		r.Continues = job.Original()
	}
	if job.HandsOn {
		r.Successor = job.Live.Successor
	}
	if job.Live.OtherUser {
		r.OtherUser = job.Runner
	}
	if job.Status.Final() {
		r.Finished = job.End().Time
	}

	if strings.HasPrefix(job.Target, eventlog.PrefixAutomation) {
		r.Automation.ID = job.Target
	} else {
		r.Function.ID = job.Target
		r.FunctionVersion = versionOf(job)
	}

	switch {
	case job.RetryOf != "":
		r.Kind = api.LedgerRunRerun
		r.By = job.Live.CreatedBy
	case job.Kind == projection.KindItem && job.Original() != "":
		r.Kind = api.LedgerRunSuccessor
	case job.Backfill:
		r.Kind = api.LedgerRunBackfill
		r.By = l.past.backfillOf(job.Fired).by
	case job.Trigger == "" || job.Live.Manual:
		r.Kind = api.LedgerRunManual
		r.By = job.Live.CreatedBy
	default:
		r.Kind = api.LedgerRunScheduled
	}
	return r
}

// versionOf is that of the code of a run's last attempt; 0 before the first one.
func versionOf(job *projection.Job) int {
	attempt := job.Live.Run
	switch {
	case job.FirstClaimed == 0:
		return 0
	case attempt.Open:
		return attempt.Version
	}
	return cmp.Or(attempt.Ended.FunctionVersion, attempt.Version)
}
