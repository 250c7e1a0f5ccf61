package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// checkApprovals refuses to keep an approval for other data. An approval of 80 would pay 8000.
func (c Call) checkApprovals(state *projection.State, of *projection.Job) error {
	if c.edit == nil || of == nil {
		return nil
	}

	step := keptApproval(state, of, c.New.Steps)
	return must(step == "", api.Conflict, "data",
		"the step %s has an approval for the earlier data: leave data out, or set restart in place of keep_steps to ask again", show(step))
}

// keptApproval returns the name of a kept step that is an approval, or that has called a run with one; else "".
func keptApproval(state *projection.State, of *projection.Job, kept []eventlog.RunStep) string {
	calls := map[string]bool{}
	for _, step := range kept {
		if step.Approval {
			return step.Name
		}
		if step.Kind == eventlog.StepCall || step.Kind == eventlog.StepCallEach {
			calls[step.Name] = true
		}
	}

	for job := of; job != nil && len(calls) > 0; job = keptFrom(state, job) {
		for _, call := range state.CalledBy(job.RunID()) {
			if step := call.Live.CalledBy.Step; calls[step] && hasApproval(state, call) {
				return step
			}
		}
	}
	return ""
}

// keptFrom returns the run whose steps a job has kept, or nil.
func keptFrom(state *projection.State, job *projection.Job) *projection.Job {
	if !job.Live.KeepsSteps {
		return nil
	}
	return state.Run(job.Original())
}

func hasApproval(state *projection.State, job *projection.Job) bool {
	if !job.HasSteps() {
		return false
	}

	return slices.ContainsFunc(state.Steps(job), func(step projection.Step) bool { return step.Approval }) ||
		slices.ContainsFunc(state.CalledBy(job.RunID()), func(call *projection.Job) bool { return hasApproval(state, call) })
}
