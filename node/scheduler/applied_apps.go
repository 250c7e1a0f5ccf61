package scheduler

import (
	"slices"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/projection"
)

// applications is what the functions of one state say about their applications.
type applications struct {
	state   *projection.State
	changes uint64

	functions map[identity][]*projection.Function // the tasks, without the built-in ones
	sharing   []identity                          // the Celery applications without built-in functions of their own
	renames   sync.Map                            // the results of hasHalfOf, by its arguments

	tasks   map[release][]string // the applied ones
	missing sync.Map             // the results of isMissingTask, by release and digest
}

// identity is what an application declares about itself. Only Celery's tasks know their Celery name.
type identity struct{ celeryName, topPackage string }

func identityOf(task eventlog.Task) identity {
	return identity{task.CeleryApp(), eventlog.PackageOf(task.App)}
}

// release names the last apply of an application.
type release struct{ project, module string }

// isMissingTask says that an executor is missing a task that was applied with a function, from the executor's own module.
func (c *applications) isMissingTask(a *application, f *projection.Function) bool {
	if f.Applied == nil || a.outdated {
		return false
	}

	key := [...]string{f.Applied.Project, a.module, a.digest}
	if known, found := c.missing.Load(key); found {
		return known.(bool)
	}

	isMissing := slices.ContainsFunc(c.tasks[release{f.Applied.Project, a.module}], func(task string) bool { return a.catalog[task] == nil })
	c.missing.Store(key, isMissing)
	return isMissing
}

// declaresSame says that nothing tells an executor's application from that of a function.
func (c *applications) declaresSame(a *application, f *projection.Function) bool {
	if !isSharedBuiltin(f) {
		return !f.Task.OfOtherApp(a.declares(f.Task.Name)) || f.Task.ImportedFrom(a.module)
	}

	name := a.abortHandler.CeleryApp()
	return len(c.sharing) == 0 || slices.ContainsFunc(c.sharing, func(owner identity) bool { return owner.celeryName == name })
}

// mayRename says that an executor may have the application of a function under another name: no apply has stored its own
// identity, and it has at least half of that application's tasks.
func (c *applications) mayRename(a *application, f *projection.Function) bool {
	if a.outdated || c.isApplied(a) {
		return false
	}
	return slices.ContainsFunc(c.ownersOf(f), func(owner identity) bool { return c.hasHalfOf(a, owner) })
}

func (c *applications) isApplied(a *application) bool {
	return slices.ContainsFunc(c.functions[identityOf(a.declares(""))], isCurrent)
}

func (c *applications) hasHalfOf(a *application, owner identity) bool {
	key := [...]any{a.digest, owner}
	if known, found := c.renames.Load(key); found {
		return known.(bool)
	}

	var kept, all int
	for _, f := range c.functions[owner] {
		if !isCurrent(f) || f.Pool == wire.AbortPool {
			continue
		}

		all++
		if _, found := slices.BinarySearch(a.tasks, f.Task.Name); found {
			kept++
		}
	}

	hasHalf := kept > 0 && 2*kept >= all
	c.renames.Store(key, hasHalf)
	return hasHalf
}

func (c *applications) ownersOf(f *projection.Function) []identity {
	if isSharedBuiltin(f) {
		return c.sharing
	}
	return []identity{identityOf(f.Task)}
}

// isCurrent is false for the function of a first send, and for a pruned one.
func isCurrent(f *projection.Function) bool {
	return f.CreatedBy != eventlog.System && (f.Applied == nil || !f.Applied.Pruned)
}

// applications reads all functions only after one has changed. Readers call it too.
func (x *executors) applications() *applications {
	state := x.decider.state
	if c := x.knownApps.Load(); c != nil && c.state == state && c.changes == state.FunctionChanges() {
		return c
	}

	c := &applications{
		state: state, changes: state.FunctionChanges(),
		functions: map[identity][]*projection.Function{}, tasks: map[release][]string{},
	}
	hasBuiltins := map[string]bool{}
	for _, r := range state.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)
		owner := identityOf(f.Task)

		if f.IsTask() && isCurrent(f) && f.Applied != nil {
			key := release{f.Applied.Project, f.Task.App}
			c.tasks[key] = append(c.tasks[key], f.Task.Name)
		}

		if f.Task.IsBuiltin() {
			hasBuiltins[owner.celeryName] = true
		} else if f.IsTask() {
			c.functions[owner] = append(c.functions[owner], f)
		}
	}

	for owner := range c.functions {
		if owner.celeryName != "" && !hasBuiltins[owner.celeryName] {
			c.sharing = append(c.sharing, owner)
		}
	}

	x.knownApps.Store(c)
	return c
}
