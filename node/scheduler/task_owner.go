package scheduler

import (
	"slices"

	"github.com/belfryhq/belfry/node/scheduler/fair"
	"github.com/belfryhq/belfry/projection"
)

// mayRun says whether an executor of a pool may take a function's runs from it. f may be nil for stored code.
//
// Another application with a task of that name takes them only from a pool that the function's application does not use.
// Their sender has chosen that pool, and no other executor would ever come.
func (x *executors) mayRun(e *executor, f *projection.Function, pool string) bool {
	if f == nil || !f.IsTask() {
		return e.canRun("")
	}
	return e.canRun(f.Task.Name) && (x.isOwner(e, f) || !x.ownerUses(f, pool, e))
}

// mayTake is mayRun for a run of the queue.
func (x *executors) mayTake(e *executor, next fair.Choice) bool {
	if next.Task == "" {
		return e.canRun("")
	}

	f := x.decider.state.FunctionByRef(next.Target, true)
	return x.mayRun(e, f, next.Pool) || x.sharedBefore(e, f, next.ID)
}

// sharedBefore says that a job of a built-in task is older than the executor's own function for that task. The job may be one
// of its application, whose chord would otherwise poll another backend for ever.
func (x *executors) sharedBefore(e *executor, f *projection.Function, job string) bool {
	if f == nil || !isSharedBuiltin(f) || !e.canRun(f.Task.Name) {
		return false
	}

	own := x.decider.state.FunctionByRef(f.Task.NameIn(e.app.abortHandler.CeleryApp()), false)
	return own != nil && x.decider.state.Job(job).Created < own.CreatedDate
}

// isOwner says that an executor belongs to the application of a function. After a rename of the application, that includes
// the new executors, once the old ones have gone.
func (x *executors) isOwner(e *executor, f *projection.Function) bool {
	apps := x.applications()
	if apps.declaresSame(&e.app, f) {
		return true
	}
	if !apps.mayRename(&e.app, f) {
		return false
	}

	for _, other := range x.byName {
		if other.canRun(f.Task.Name) && !other.draining && apps.declaresSame(&other.app, f) {
			return false
		}
	}
	return true
}

// ownerUses says whether the application of a function has an executor or a task in a pool.
//
// An application may import the tasks of an unapplied one to send them. So while it runs in other pools, only the tasks
// that such an executor is missing count.
func (x *executors) ownerUses(f *projection.Function, pool string, other *executor) bool {
	var runsElsewhere bool
	for _, e := range x.byName {
		if !e.canRun(f.Task.Name) || !x.isOwner(e, f) {
			continue
		}
		if e.hasPool(pool) {
			return true
		}
		runsElsewhere = true
	}

	apps := x.applications()
	mayImport := runsElsewhere && !apps.isApplied(&other.app)
	usesPool := func(task *projection.Function) bool {
		return task.Pool == pool && (!mayImport || !other.canRun(task.Task.Name))
	}
	return slices.ContainsFunc(apps.ownersOf(f), func(owner identity) bool { return slices.ContainsFunc(apps.functions[owner], usesPool) })
}

func isSharedBuiltin(f *projection.Function) bool {
	return f.Task.IsBuiltin() && f.Task.CeleryApp() == ""
}

// OwnerHas says whether a live executor of a function's application has a task, in any pool.
func (l Live) OwnerHas(f *projection.Function, task string) bool {
	x := l.dispatcher.executors
	for _, e := range x.byName {
		if l.isAlive(e) && e.canRun(task) && x.isOwner(e, f) {
			return true
		}
	}
	return false
}
