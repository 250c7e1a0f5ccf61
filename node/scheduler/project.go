package scheduler

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// ExecutorsOfProject returns the names of the executors of a project's application, including silent ones that have its runs.
func (l Live) ExecutorsOfProject(project string) map[string]bool {
	x := l.dispatcher.executors
	state := l.dispatcher.decider.state

	var tasks []*projection.Function
	for _, r := range state.Records(eventlog.EntityFunction) {
		if f := r.(*projection.Function); f.IsTask() && !f.Task.IsBuiltin() && f.Applied != nil && f.Applied.Project == project {
			tasks = append(tasks, f)
		}
	}

	names := map[string]bool{}
	for _, e := range x.byName {
		names[e.id.name] = e.hasApp() && slices.ContainsFunc(tasks, func(f *projection.Function) bool { return x.runsAppOf(e, f) })
	}

	state.OpenClaims(func(job *projection.Job) {
		if name := job.Live.Run.Executor; x.byName[name] == nil && slices.Contains(tasks, state.FunctionOf(job)) {
			names[name] = true
		}
	})
	return names
}

// runsAppOf is isOwner, but leaves out another applied application that has only imported the task.
func (x *executors) runsAppOf(e *executor, f *projection.Function) bool {
	hasWithdrawn := len(e.app.tasks) == 0 && e.app.module == f.Task.App // its workers do not start, and a reload may fix that
	if !e.canRun(f.Task.Name) && !hasWithdrawn {
		return false
	}

	isOther := eventlog.PackageOf(e.app.module) != eventlog.PackageOf(f.Task.App) && x.applications().isApplied(&e.app)
	return !isOther && x.isOwner(e, f)
}
