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
	return e.canRun(f.Task.Name) && (x.isOwner(e, f) || !x.ownerUses(f, pool))
}

// mayTake is mayRun for a run of the queue.
func (x *executors) mayTake(e *executor, next fair.Choice) bool {
	if next.Task == "" {
		return e.canRun("")
	}
	return x.mayRun(e, x.decider.state.FunctionByRef(next.Target, true), next.Pool)
}

// isOwner says that nothing tells an executor's application from that of a function.
func (x *executors) isOwner(e *executor, f *projection.Function) bool {
	if isSharedBuiltin(f) {
		owners := x.applications().ownersOf(f)
		return len(owners) == 0 || slices.Contains(owners, e.app.abortHandler.CeleryApp()) || slices.Contains(owners, x.applications().renamedBy(&e.app))
	}

	if !f.Task.OfOtherApp(e.app.declares(f.Task.Name)) {
		return true
	}
	return f.Task.CeleryApp() != "" && f.Task.CeleryApp() == x.applications().renamedBy(&e.app)
}

// ownerUses says whether the application of a function has a task or an executor in a pool.
func (x *executors) ownerUses(f *projection.Function, pool string) bool {
	if pool == f.Pool && !f.Task.IsBuiltin() {
		return true
	}

	apps := x.applications()
	if slices.ContainsFunc(apps.ownersOf(f), func(name string) bool { return apps.pools[name][pool] }) {
		return true
	}

	for _, e := range x.byName {
		if e.hasPool(pool) && e.canRun(f.Task.Name) && x.isOwner(e, f) {
			return true
		}
	}
	return false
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
