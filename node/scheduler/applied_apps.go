package scheduler

import (
	"slices"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// applications is what the functions of one state say about their applications. Celery applications go by their names.
type applications struct {
	state   *projection.State
	changes uint64

	pools   map[string]map[string]bool // those of the tasks, by application
	sharing []string                   // the applications without built-in functions of their own

	applied map[string][]*projection.Function // by application, without those of Celery and Belfry
	renamed sync.Map                          // the results of renamedBy, by digest

	tasks   map[release][]string // the applied ones
	missing sync.Map             // the results of isMissingTask, by release and digest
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

// renamedBy returns the applied application to which an executor's release gives another Celery name, or "". Such a release
// has all of its tasks, and a name that no apply has stored.
func (c *applications) renamedBy(a *application) (name string) {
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

func (c *applications) ownersOf(f *projection.Function) []string {
	if isSharedBuiltin(f) {
		return c.sharing
	}
	return []string{f.Task.CeleryApp()}
}

// applications reads all functions only after one has changed. Readers call it too.
func (x *executors) applications() *applications {
	state := x.decider.state
	if c := x.knownApps.Load(); c != nil && c.state == state && c.changes == state.FunctionChanges() {
		return c
	}

	c := &applications{
		state: state, changes: state.FunctionChanges(),
		pools: map[string]map[string]bool{}, applied: map[string][]*projection.Function{}, tasks: map[release][]string{},
	}
	hasBuiltins := map[string]bool{}
	for _, r := range state.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)
		name := f.Task.CeleryApp()

		isCurrent := f.CreatedBy != eventlog.System && (f.Applied == nil || !f.Applied.Pruned)
		if isCurrent && f.Task.OnAbort != "" && !f.Task.IsBuiltin() {
			c.applied[name] = append(c.applied[name], f)
		}
		if isCurrent && f.IsTask() && f.Applied != nil {
			key := release{f.Applied.Project, f.Task.App}
			c.tasks[key] = append(c.tasks[key], f.Task.Name)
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
