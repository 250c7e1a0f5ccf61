package ledger

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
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
	return row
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
		row.Runs = append(row.Runs, l.describe(l.store.Job(r.id), r.kind))
	}
	row.MoreRuns = len(s.runs) - len(row.Runs)

	deciding := s.decidingRun()
	job := l.store.Job(deciding.id)
	described := l.describe(job, deciding.kind)

	row.Run = job.ID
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

// describe leaves out the name of the function or automation.
func (l *Ledger) describe(job *projection.Job, kind string) api.LedgerRun {
	r := api.LedgerRun{ID: job.ID, Kind: kind, Status: job.Status.String(), Created: job.Created, Seq: job.Seq}
	if job.Status.Final() {
		r.Finished = job.End().Time
	}

	if strings.HasPrefix(job.Target, eventlog.PrefixAutomation) {
		r.Automation.ID = job.Target
	} else {
		r.Function.ID = job.Target
		r.FunctionVersion = versionOf(job)
	}

	switch kind {
	case api.LedgerRunBackfill:
		r.By = l.past.backfillOf(job.Fired).by
	case api.LedgerRunRerun, api.LedgerRunManual:
		r.By = job.Live.CreatedBy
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
