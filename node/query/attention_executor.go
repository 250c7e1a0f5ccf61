package query

import (
	"cmp"
	"fmt"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// explainNoExecutor sets the message and the remedy for a function that no executor of a pool can run.
func explainNoExecutor(p *present, f *projection.Function, pool string, a *api.Attention) {
	if f.IsTask() {
		explainMissingTask(p, f, pool, a)
		return
	}

	a.Message = fmt.Sprintf("the pool %q has no executor", pool)
	if p.live.Serves(pool) {
		a.Message += " that supports the function's steps, files, packages, secrets or settings"
	}
	a.Remedy = startExecutor + pool
}

func explainMissingTask(p *present, f *projection.Function, pool string, a *api.Attention) {
	a.Message = p.missingTask(f, pool) + "; start an executor where the code with this task is installed"
	a.Detail = "" // it would repeat the message

	app := cmp.Or(f.Task.App, p.live.AppWith(f.Task.Name), "MODULE")
	a.Remedy = startExecutor + shellQuote(pool) + " --app " + shellQuote(app)
}

// explainAwaitedVersion names a command that only shows the versions. No command installs one, and apply may fail the runs.
func explainAwaitedVersion(f *projection.Function, awaited string, a *api.Attention) {
	a.Message = awaited
	a.Detail = "" // it would repeat the message
	a.Remedy = "belfry function versions " + shellQuote(f.Name)
}

// missingTask says whether the task or the pool is missing, given that no executor has both. It is "" for stored code.
func (p *present) missingTask(f *projection.Function, pool string) string {
	switch {
	case !f.IsTask():
		return ""
	case p.live.AppWith(f.Task.Name) != "" && !p.live.OwnerHas(f, f.Task.Name):
		return fmt.Sprintf("only executors of another application have the task %q (if the application was renamed, run belfry apply)", f.Task.Name)
	case p.live.AppWith(f.Task.Name) != "":
		return fmt.Sprintf("the executors that have the task %q do not serve the pool %q", f.Task.Name, pool)
	}
	return fmt.Sprintf("no executor of the pool %q has the task %q", pool, f.Task.Name)
}
