package query

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
)

func isUndone(job *projection.Job) bool {
	return job.Status == projection.Failed || job.Status == projection.Canceled
}

// latestRerun returns nil unless a job has failed or was canceled, and has a rerun. A later run that has done its work in
// another way counts too, such as a backfill or the body of a chord.
func latestRerun(st *projection.State, job *projection.Job) *api.Rerun {
	mayShareWork := job.Repeated || job.Original() != "" || job.Trigger != ""
	if !isUndone(job) || !mayShareWork {
		return nil
	}

	row := st.Work(job)
	latest := row.LatestRerun(job.RunID())
	if success := row.SuccessFor(job.RunID()); success.ID != "" && success.RetryOf == "" && success.Created >= latest.Created {
		latest = success
	}

	rerun := st.Run(latest.ID)
	if rerun == nil {
		return nil
	}
	return showRerun(st, rerun)
}

// latestRerunOrCall is latestRerun for a job that a step may have called. call is its repeatedCall.
func latestRerunOrCall(st *projection.State, job *projection.Job, call string) *api.Rerun {
	own := latestRerun(st, job)
	repeated := st.Run(call)
	if repeated == nil || own != nil && st.Run(own.Run).Created > repeated.Created {
		return own
	}

	if rerun := latestRerun(st, repeated); rerun != nil {
		return rerun
	}
	return showRerun(st, repeated)
}

// repeatedCall returns the newest run in which a rerun of the caller makes a failed or canceled call again: in the same step,
// and with the same data. It returns "" unless a rerun has made that call. After a restart, that run has its own row of work.
func repeatedCall(runs samework.Runs, job *projection.Job) string {
	by := job.Live.CalledBy
	if by == nil || !isUndone(job) {
		return ""
	}

	for _, run := range slices.Backward(runs.Work(job).Runs) {
		if run.ID == job.RunID() {
			break
		}

		call := runs.Get(run.ID)
		if call != nil && call.Live.CalledBy != nil && call.Live.CalledBy.Step == by.Step {
			return run.ID
		}
	}
	return ""
}

func showRerun(st *projection.State, rerun *projection.Job) *api.Rerun {
	shown := &api.Rerun{Run: rerun.RunID(), Status: api.Status(rerun.Status.String())}
	if outcome := WorkOutcome(st, rerun); outcome != nil {
		shown.Status = outcome.Status
	}
	return shown
}

// addRemedies says what has been done about a failed run, and what can be done.
func addRemedies(run *api.Run, job *projection.Job, st *projection.State) {
	run.LatestRerun = latestRerunOrCall(st, job, repeatedCall(samework.In(st), job))
	if job.Status != projection.Failed {
		return
	}

	run.Chord = chordsIn(st).stateOf(job)

	said := resolutionOf(projection.ResolutionsOf(st.Target(job)), job.Entry())
	if job.Seq <= said.UntilSeq {
		run.ResolvedBy = said.By
		run.ResolvedDate = said.Date
	}
}
