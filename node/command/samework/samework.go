// Package samework completes the row of a piece of work with what only the whole records of its runs tell.
package samework

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// Runs reads whole jobs from a state or a snapshot.
type Runs struct {
	Get   func(run string) *projection.Job // nil for a pruned run
	Calls func(run string) []*projection.Job
	Row   func(*projection.Job) work.Row

	callRow  func(*projection.Job, int) eventlog.CallRow
	deletion func(eventlog.Entity, string) projection.Deletion
	code     func(function string) newestCode
}

// In reads a state.
func In(state *projection.State) Runs {
	function := func(id string) *projection.Function { return state.FunctionByRef(id, true) }
	return Runs{Get: state.Run, Calls: state.CalledBy, Row: state.Work, callRow: state.CallRow, deletion: state.Deletion, code: cachedCode(function)}
}

// InSnapshot reads a snapshot, for one goroutine.
func InSnapshot(v *projection.Snapshot) Runs {
	begins := v.History().First

	var recent [2]*projection.Job // the questions about one run read it, and its original, several times
	get := func(run string) *projection.Job {
		for _, job := range recent {
			if job != nil && job.RunID() == run {
				return job
			}
		}

		job := v.Job(run)
		if job == nil {
			job = v.Job(eventlog.ItemOfRun(run))
		}
		if job == nil || begins.Ended(job) {
			return nil
		}

		recent = [...]*projection.Job{job, recent[0]}
		return job
	}

	known := map[string][]*projection.Job{} // all calls of a step ask for the same lists
	calls := func(run string) []*projection.Job {
		if known[run] == nil {
			for e := range v.Scan(projection.Range{Order: projection.RunsByStart, Scope: projection.OfCaller(run)}) {
				known[run] = append(known[run], v.Job(e.ID))
			}
		}
		return known[run]
	}

	row := func(job *projection.Job) work.Row { return v.Work(job.Entry()) }
	return Runs{Get: get, Calls: calls, Row: row, callRow: v.CallRow, deletion: v.Deletion, code: cachedCode(v.Function)}
}

// Caller returns the run that has called a job or its original; "" if there is none. The job may be nil.
func (r Runs) Caller(job *projection.Job) string {
	if job != nil && job.RetryOf != "" && job.Live.FirstCaller == "" && job.Live.Work == "" { // a rerun of an earlier release
		job = r.Get(r.Row(job).Runs[0].ID)
	}
	if job == nil {
		return ""
	}
	return cmp.Or(job.Caller, job.Live.FirstCaller)
}

// Work returns the row of a job. For a call, it adds the equal calls of the caller's other runs, since a rerun without
// keep_steps does not name the earlier calls.
func (r Runs) Work(job *projection.Job) work.Row {
	row := r.Row(job)
	id := r.Caller(job)
	if id == "" {
		return row
	}

	caller := r.Get(id)
	if caller == nil {
		return row
	}

	for _, other := range r.Work(caller).Runs {
		if other.ID == id {
			continue
		}

		for _, call := range r.Calls(other.ID) {
			if call.Target == job.Target && bytes.Equal(call.Live.Data, job.Live.Data) {
				row = row.Merge(r.Row(call))
			}
		}
	}
	return row
}

// ToContinue returns the last run of the work's own user that has ended with steps, calls or scheduled items; else nil.
func (r Runs) ToContinue(row work.Row) (latest *projection.Job) {
	for _, run := range row.Runs {
		if run.OtherUser || run.Status == work.Unfinished || latest != nil && run.Seq < latest.Seq {
			continue
		}

		if job := r.Get(run.ID); job != nil && HasProgress(job) && job.Target == r.firstTarget(row, job) {
			latest = job
		}
	}
	return latest
}

// firstTarget is the function with which the work has begun if the job is a successor, and else the job's own.
func (r Runs) firstTarget(row work.Row, job *projection.Job) string {
	if first := r.Get(row.Runs[0].ID); first != nil && first.HandsOn {
		return first.Target
	}
	return job.Target
}

// HasProgress says that a run has finished steps, made calls or scheduled items, or has kept some.
func HasProgress(job *projection.Job) bool {
	return finishedSteps(job) > 0 || len(openCalls(job)) > 0 || len(job.Live.Answers) > 0 || job.Live.KeepsSteps
}

func finishedSteps(job *projection.Job) int {
	have := job.Progress()
	return have.Steps - have.Choices - have.FailedSteps - have.TaskRetries
}

// openCalls lists the calls of the steps that a run has not finished.
func openCalls(job *projection.Job) []eventlog.KeptCalls {
	have := job.Progress()
	kept := slices.Clip(have.KeptCalls)

	switch {
	case have.Calls != nil:
		return append(kept, *cmp.Or(have.Calls.Kept(""), &eventlog.KeptCalls{}))
	case have.FailedCalls != nil:
		return append(kept, *have.FailedCalls)
	}
	return kept
}
