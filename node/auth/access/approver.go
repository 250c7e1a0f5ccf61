package access

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// IsApprover reports whether the present wait of a job names a user. It is false for a nil job.
func IsApprover(user string, job *projection.Job) bool {
	return job != nil && job.Waiting() != nil && slices.Contains(job.Waiting().By, user)
}

// ForApprover returns what an approver may see of a run: what a viewer sees, the run's data, and the whole wait.
func ForApprover(run *api.Run, names Names) (any, error) {
	answer, err := WithoutContents(run, names)
	if err != nil {
		return nil, err
	}
	shown := answer.(*api.Run)
	shown.Data, shown.About, shown.Waiting = run.Data, run.About, run.Waiting
	if !slices.Contains(shown.Hidden, "name") { // else the title is the key
		shown.Title = run.Title
	}

	shown.Hidden = slices.DeleteFunc(shown.Hidden, func(field string) bool {
		return slices.Contains([]string{"data", "about", "waiting.step", "waiting.signals"}, field)
	})
	return shown, nil
}
