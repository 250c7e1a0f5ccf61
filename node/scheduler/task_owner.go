package scheduler

import (
	"slices"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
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
		owners := x.celeryApps().ownersOf(f)
		return len(owners) == 0 || slices.Contains(owners, e.app.abortHandler.CeleryApp()) || slices.Contains(owners, x.celeryApps().renamedBy(&e.app))
	}

	if !f.Task.OfOtherApp(e.app.declares(f.Task.Name)) {
		return true
	}
	return f.Task.CeleryApp() != "" && f.Task.CeleryApp() == x.celeryApps().renamedBy(&e.app)
}

// ownerUses says whether the application of a function has a task or an executor in a pool.
func (x *executors) ownerUses(f *projection.Function, pool string) bool {
	if pool == f.Pool && !f.Task.IsBuiltin() {
		return true
	}

	apps := x.celeryApps()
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

// celeryApps is what the functions of one state say about Celery applications.
type celeryApps struct {
	state   *projection.State
	changes uint64

	pools   map[string]map[string]bool // those of the tasks, by application
	sharing []string                   // the applications without built-in functions of their own

	applied map[string][]*projection.Function // by application, without those of Celery and Belfry
	renamed sync.Map                          // the results of renamedBy, by digest
}

// renamedBy returns the applied application to which an executor's release gives another Celery name, or "". Such a release
// has all of its tasks, and a name that no apply has stored.
func (c *celeryApps) renamedBy(a *application) (name string) {
	if c.applied[a.abortHandler.CeleryApp()] != nil || a.outdated {
		return ""
	}
	if known, found := c.renamed.Load(a.digest); found {
		return known.(string)
	}

	isMissing := func(f *projection.Function) bool {
		_, found := slices.BinarySearch(a.tasks, f.Task.Name)
		return !found || eventlog.PackageOf(f.Task.App) != eventlog.PackageOf(a.module)
	}
	for other, functions := range c.applied {
		if !slices.ContainsFunc(functions, isMissing) {
			name = max(name, other)
		}
	}

	c.renamed.Store(a.digest, name)
	return name
}

func (c *celeryApps) ownersOf(f *projection.Function) []string {
	if isSharedBuiltin(f) {
		return c.sharing
	}
	return []string{f.Task.CeleryApp()}
}

// celeryApps reads all functions only after one has changed. Readers call it too.
func (x *executors) celeryApps() *celeryApps {
	state := x.decider.state
	if c := x.knownApps.Load(); c != nil && c.state == state && c.changes == state.FunctionChanges() {
		return c
	}

	c := &celeryApps{state: state, changes: state.FunctionChanges(), pools: map[string]map[string]bool{}, applied: map[string][]*projection.Function{}}
	hasBuiltins := map[string]bool{}
	for _, r := range state.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)
		name := f.Task.CeleryApp()

		isCurrent := f.CreatedBy != eventlog.System && (f.Applied == nil || !f.Applied.Pruned)
		if isCurrent && f.Task.OnAbort != "" && !f.Task.IsBuiltin() {
			c.applied[name] = append(c.applied[name], f)
		}

		switch {
		case name == "":
		case f.Task.IsBuiltin():
			hasBuiltins[name] = true
		case c.pools[name] == nil:
			c.pools[name] = map[string]bool{f.Pool: true}
		default:
			c.pools[name][f.Pool] = true
		}
	}

	for name := range c.pools {
		if !hasBuiltins[name] {
			c.sharing = append(c.sharing, name)
		}
	}

	x.knownApps.Store(c)
	return c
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
