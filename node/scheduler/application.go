package scheduler

import (
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/scheduler/fair"
)

// application is what this node knows of the application that an executor runs.
type application struct {
	module  string
	pools   []string
	digest  string   // in the last heartbeat
	tasks   []string // sorted; nil while they are outdated
	catalog catalog  // likewise

	directory string    // see wire.App.Directory
	loaded    time.Time // see wire.App.Loaded

	changed  time.Time // when this node first heard the digest
	outdated bool      // the executor has not sent the tasks of this digest yet
	asking   bool
	checkAt  time.Time // see checkApplications; zero after the check

	abortHandler eventlog.Task // it has the name of a Celery application; zero for others

	outboxProblems []wire.OutboxProblem
}

func (a *application) hasPool(name string) bool {
	return name == wire.AbortPool || slices.Contains(a.pools, name) || slices.Contains(a.pools, wire.AllPools)
}

func abortHandlerAmong(tasks []string) eventlog.Task {
	for _, name := range tasks {
		if task := (eventlog.Task{Name: name}); task.CeleryApp() != "" {
			return task
		}
	}
	return eventlog.Task{}
}

// declares returns the fields of a task that tell applications apart.
func (a *application) declares(name string) eventlog.Task {
	task := eventlog.Task{Name: name, App: a.module, OnAbort: a.abortHandler.Name}
	if definition := a.catalog[name]; definition != nil {
		task.Module = definition.Module
	}
	return task
}

func (e *executor) hasApp() bool { return e.pool == wire.AppPool }

// isIn says that an executor takes runs from a pool of the queue.
func (e *executor) isIn(pool string) bool {
	name, ofTasks := strings.CutPrefix(pool, fair.TaskPrefix)
	return e.hasApp() == ofTasks && e.hasPool(name)
}

// hasPool takes the name that users know.
func (e *executor) hasPool(name string) bool {
	if !e.hasApp() {
		return e.pool == name
	}
	return e.app.hasPool(name)
}

// canRun takes the name of a task, or "" for stored code. The function may belong to another application: see mayRun.
func (e *executor) canRun(task string) bool {
	if task == "" {
		return !e.hasApp()
	}

	_, found := slices.BinarySearch(e.app.tasks, task)
	return found
}

// shownPool is api.ExecStatus.Pool.
func (e *executor) shownPool() string {
	if e.hasApp() {
		return strings.Join(e.app.pools, ",")
	}
	return e.pool
}

// missTask says that no executor of a pool would take a task, even with free slots. It is false for stored code.
func (x *executors) missTask(pool string, next fair.Choice) bool {
	if next.Task == "" || x.decider.shuttingDown { // that ends without an event, so nothing would unpark the task
		return false
	}

	for _, e := range x.byName {
		if x.serves(e, pool) && x.mayTake(e, next) {
			return false
		}
	}
	return true
}

// hearApp notes what a heartbeat says about an application. app may be nil.
func (d *dispatcher) hearApp(e *executor, app *wire.App) {
	if app == nil {
		e.app = application{}
		return
	}

	e.app.module = app.Module
	e.app.directory = app.Directory
	e.app.loaded = app.Loaded
	e.app.outboxProblems = app.OutboxProblems
	if !slices.Equal(e.app.pools, app.Pools) {
		e.app.pools = app.Pools
		d.decider.ready.Unpark()
	}

	if e.app.digest != app.Digest {
		e.app.digest = app.Digest
		e.app.changed = time.Now()
		e.app.tasks = nil
		e.app.catalog = nil
		e.app.outdated = true
	}
	if e.app.outdated && !e.app.asking {
		d.askForTasks(e)
	}
}
