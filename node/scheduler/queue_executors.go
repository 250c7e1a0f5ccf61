package scheduler

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler/forecast"
)

// Trend returns the recent samples of the backlog. Every node takes them, so a new leader has them, too.
func (l Live) Trend() forecast.History { return l.dispatcher.trend }

// NamedPools returns the pools that live executors name, for stored code and for tasks. A pool may come several times.
func (l Live) NamedPools() (ofCode, ofTasks []string) {
	for _, e := range l.dispatcher.executors.byName {
		switch {
		case !l.isAlive(e):
		case e.hasApp():
			ofTasks = append(ofTasks, e.app.distinctPools()...)
		default:
			ofCode = append(ofCode, e.pool)
		}
	}
	return ofCode, slices.DeleteFunc(ofTasks, func(pool string) bool { return pool == wire.AllPools })
}

// distinctPools leaves out "celery" where it is another name of "default", as after --pool celery for a Celery application.
func (a *application) distinctPools() []string {
	if a.abortHandler.Name == "" || !slices.Contains(a.pools, api.DefaultPool) {
		return a.pools
	}
	return slices.DeleteFunc(slices.Clone(a.pools), func(pool string) bool { return pool == wire.CeleryQueue })
}

// HasApplication says that a pool has a live executor of the application of the function in For, even one that is missing
// the task. For stored code it is Serves.
func (l Live) HasApplication(pool string) bool {
	served := l.Serves(pool)
	if served || !l.function.IsTask() {
		return served
	}

	for _, e := range l.dispatcher.executors.byName {
		if l.isAlive(e) && e.hasApp() && e.hasPool(pool) && e.app.isAppOf(l.function.Task) {
			return true
		}
	}
	return false
}

// isAppOf compares only the names of the applications, since this one may be missing the task.
func (a *application) isAppOf(task eventlog.Task) bool {
	if name := task.CeleryApp(); name != "" {
		return name == a.abortHandler.CeleryApp()
	}
	return task.App == "" || eventlog.PackageOf(task.App) == eventlog.PackageOf(a.module)
}

// QueueExecutors lists the live executors that take the tasks of a pool, or else its stored code, by name.
func (l Live) QueueExecutors(pool string, tasks bool) (all []api.QueueExecutor) {
	for name, e := range l.dispatcher.executors.byName {
		if !l.isAlive(e) || e.hasApp() != tasks || !e.hasPool(pool) {
			continue
		}

		all = append(all, api.QueueExecutor{
			Name: name, App: e.app.module, Slots: e.slots, Busy: e.busy, AsyncRuns: e.async.reported.Running,
			Shared:  slices.ContainsFunc(e.app.distinctPools(), func(other string) bool { return other != pool }),
			Drained: l.dispatcher.executors.drained(e),
		})
	}

	slices.SortFunc(all, func(a, b api.QueueExecutor) int { return cmp.Compare(a.Name, b.Name) })
	return all
}
