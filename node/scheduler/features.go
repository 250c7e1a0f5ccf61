package scheduler

import (
	"github.com/belfryhq/belfry/exec/envlist"
	"github.com/belfryhq/belfry/projection"
)

// features are what code may use, and executors of earlier releases lack. An executor with a later one has the earlier ones.
type features struct{ steps, approvers, files, secrets, variables, choices, async, failureSettings bool }

// functionOfDue returns the function of a due job with the files, the lock and the env that the job gets; nil if there is none.
// It reads the job only if these may differ from the saved ones.
func functionOfDue(state *projection.State, due *projection.Due) *projection.Function {
	f := state.FunctionByRef(due.Target, true)
	mayDiffer := f != nil && (due.Draft || due.NeedsSteps && (f.HadFiles || f.HadOtherEnv))
	if !mayDiffer {
		return f
	}

	if job := state.Job(due.ID); job != nil {
		return state.EffectiveFunction(job)
	}
	return f
}

// needsOf returns the features that an executor needs for a job.
func needsOf(state *projection.State, due *projection.Due) features {
	f := functionOfDue(state, due)
	if f == nil {
		return features{}
	}

	// An earlier executor would mask a plain variable, and knows only required names.
	needs := features{secrets: usesSecrets(state, f), variables: usesVariables(state, f)}
	needs.async = f.RunsPerWorker > 0 && !due.NeedsSteps
	needs.failureSettings = f.FiltersRetries() || due.HandlesFailure || due.HasUploads // uploads have come with the same release
	if due.Draft {                                                                     // its code may use any
		needs.steps = true
		needs.approvers = true
		needs.files = true
		needs.variables = needs.variables || !envlist.AllRequired(f.Env)
		return needs
	}

	saved := state.FunctionByRef(f.ID, true) // requiredEnv translates the names of an earlier version
	needs.variables = needs.variables || !envlist.AllRequired(saved.Env)
	needs.steps = f.UsesSteps || due.NeedsSteps
	needs.approvers = f.NamesApprovers
	needs.files = len(f.Files) > 0 || f.Lock != ""
	needs.choices = due.HasChoices
	return needs
}

func (f features) cover(needs features) bool {
	return (f.steps || !needs.steps) && (f.approvers || !needs.approvers) && (f.files || !needs.files) &&
		(f.secrets || !needs.secrets) && (f.variables || !needs.variables) && (f.choices || !needs.choices) &&
		(f.async || !needs.async) && (f.failureSettings || !needs.failureSettings)
}
