package query

import (
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// outcome is the status that a run has for its schedule. If it has handed its work on, its successors decide.
func (v *snapshot) outcome(e *projection.Entry) projection.Status {
	if !e.HandsOn || e.Trigger == "" {
		return e.Status
	}

	return statusOfWork(v.works().of(e).Deciding())
}

// asRunOfTrigger gives a failed successor the trigger of its first run, so that a later success resolves it too.
// A chord waits for its body or for a person.
func (v *snapshot) asRunOfTrigger(e *projection.Entry) *projection.Entry {
	if e.FailedFor == "" || strings.HasSuffix(e.Key, chordKeySuffix) {
		return e
	}

	first := v.Job(v.Job(e.ID).Live.Continues)
	if first == nil {
		return e
	}

	e = new(*e)
	e.Trigger, e.Backfill, e.CatchUpAll = first.Trigger, first.Backfill, first.CatchUpAll
	return e
}

// WorkOutcome is nil unless a run has handed its work on.
func WorkOutcome(st *projection.State, job *projection.Job) *api.WorkOutcome {
	if !job.HandsOn {
		return nil
	}

	deciding := st.Work(job).Deciding()
	outcome := &api.WorkOutcome{Status: api.Status(statusOfWork(deciding).String())}
	if outcome.Status.Final() && st.Run(deciding.ID) != nil { // a canceled item may have no run
		outcome.Run = deciding.ID
	}
	return outcome
}

func statusOfWork(deciding work.Run) projection.Status {
	switch {
	case deciding.Status == work.Failed:
		return projection.Failed
	case deciding.Status == work.Canceled:
		return projection.Canceled
	case deciding.Succeeded():
		return projection.Completed
	}
	return projection.Processing
}
