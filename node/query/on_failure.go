package query

import (
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// linkFailure links a failed run and its failure handler, unless the caller's token is not for the other function.
func linkFailure(run *api.Run, job *projection.Job, st *projection.State, by Caller) {
	if failure := job.Live.Handles; failure != nil && command.CheckSender(st, by.Scope, failure.Function) == nil {
		run.Handles = failure
	}

	handler := command.HandlerJob(st.Job, job)
	if handler == nil || by.Scope.CheckJob(st, handler) != nil {
		return
	}

	run.HandledBy = handler.ID
	if st.Run(handler.RunID()) != nil {
		run.HandledBy = handler.RunID()
	}
}

// handledFailures lists the runs of some work whose failure handler may have undone steps that a rerun keeps.
func handledFailures(row work.Row, getRun, getJob func(id string) *projection.Job) (doubts []api.Doubt) {
	const reason = "has started its failure handler, and the rerun does not repeat kept steps: check what the handler has undone"
	_, due := work.DueTime(row.ID)

	for _, run := range row.Runs {
		job := getRun(run.ID)
		if job == nil {
			continue
		}

		handler := command.HandlerJob(getJob, job)
		if handler != nil && (handler.FirstClaimed != 0 || !handler.Status.Final()) {
			doubts = append(doubts, api.Doubt{Time: due, Run: run.ID, Reason: reason})
		}
	}
	return doubts
}
