package query

import (
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// linkFailure links a failed run and its failure handler, unless the caller's token is not for the other function.
func linkFailure(run *api.Run, job *projection.Job, st *projection.State, by Caller) {
	if failure := job.Live.Handles; failure != nil && access.CheckFunction(by.Functions, failure.Function) == nil {
		run.Handles = failure
	}

	handler := command.HandlerJob(st, job)
	if handler == nil || access.CheckWork(st, by.Functions, handler) != nil {
		return
	}

	run.HandledBy = handler.ID
	if st.Run(handler.RunID()) != nil {
		run.HandledBy = handler.RunID()
	}
}
