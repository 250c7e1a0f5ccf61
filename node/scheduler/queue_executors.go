package scheduler

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/trend"
)

// Trend returns the recent samples of the backlog. Every node takes them, so a new leader has them, too.
func (l Live) Trend() trend.History { return l.dispatcher.trend }

// NamedPools returns the pools that live executors name, for stored code and for tasks. A pool may come several times.
func (l Live) NamedPools() (ofCode, ofTasks []string) {
	for _, e := range l.dispatcher.executors.byName {
		switch {
		case !l.isAlive(e):
		case e.hasApp():
			ofTasks = append(ofTasks, e.app.pools...)
		default:
			ofCode = append(ofCode, e.pool)
		}
	}
	return ofCode, slices.DeleteFunc(ofTasks, func(pool string) bool { return pool == wire.AllPools })
}

// QueueExecutors lists the live executors that take the tasks of a pool, or else its stored code, by name.
func (l Live) QueueExecutors(pool string, tasks bool) (all []api.QueueExecutor) {
	for name, e := range l.dispatcher.executors.byName {
		if !l.isAlive(e) || e.hasApp() != tasks || !e.hasPool(pool) {
			continue
		}

		all = append(all, api.QueueExecutor{
			Name: name, App: e.app.module, Slots: e.slots, Busy: e.busy, AsyncRuns: e.async.reported.Running,
			Shared:  slices.ContainsFunc(e.app.pools, func(other string) bool { return other != pool }),
			Drained: l.dispatcher.executors.drained(e),
		})
	}

	slices.SortFunc(all, func(a, b api.QueueExecutor) int { return cmp.Compare(a.Name, b.Name) })
	return all
}
