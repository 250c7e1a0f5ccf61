package scheduler

import "github.com/belfryhq/belfry/projection"

// features are what code may use, and executors of earlier releases lack. An executor with a later one has the earlier ones.
type features struct{ steps, approvers, files, secrets, variables, choices bool }

// needsOf returns the features that an executor needs for a job.
func needsOf(state *projection.State, due *projection.Due) features {
	f := state.FunctionByRef(due.Target, true)
	if f == nil {
		return features{}
	}
	if due.Draft { // its code may use any
		return features{steps: true, approvers: true, files: true, secrets: usesSecrets(state, f), variables: usesVariables(state, f)}
	}

	files, lock := f.Files, f.Lock
	if due.NeedsSteps && f.HadFiles {
		if job := state.Job(due.ID); job != nil && job.HasSteps() { // it goes on with its own version
			pinned := state.Version(f.ID, job.Pinned())
			files, lock = pinned.Files, pinned.Lock
		}
	}
	return features{
		steps: f.UsesSteps || due.NeedsSteps, approvers: f.NamesApprovers, files: len(files) > 0 || lock != "",
		secrets: usesSecrets(state, f), variables: usesVariables(state, f), choices: due.HasChoices,
	}
}

func (f features) cover(needs features) bool {
	return (f.steps || !needs.steps) && (f.approvers || !needs.approvers) && (f.files || !needs.files) &&
		(f.secrets || !needs.secrets) && (f.variables || !needs.variables) && (f.choices || !needs.choices)
}
