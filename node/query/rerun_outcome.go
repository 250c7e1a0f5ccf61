package query

import (
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// latestRerun returns nil unless a job has failed or was canceled, and has a rerun. A later run that has done its work in
// another way counts too, such as a backfill or the body of a chord.
func latestRerun(st *projection.State, job *projection.Job) *api.Rerun {
	isUndone := job.Status == projection.Failed || job.Status == projection.Canceled
	mayShareWork := job.Repeated || job.Original() != "" || job.Trigger != ""
	if !isUndone || !mayShareWork {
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

	shown := &api.Rerun{Run: rerun.RunID(), Status: api.Status(rerun.Status.String())}
	if outcome := WorkOutcome(st, rerun); outcome != nil {
		shown.Status = outcome.Status
	}
	return shown
}

// addRemedies says what has been done about a failed run, and what can be done.
func addRemedies(run *api.Run, job *projection.Job, st *projection.State) {
	run.LatestRerun = latestRerun(st, job)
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
