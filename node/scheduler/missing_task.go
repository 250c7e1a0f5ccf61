package scheduler

import (
	"cmp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/sys/logging"
)

type taskInPool struct{ task, pool string }

func (t taskInPool) compare(other taskInPool) int {
	return cmp.Or(cmp.Compare(t.pool, other.pool), cmp.Compare(t.task, other.task))
}

// checkTasks is checkPools for tasks. It names only the first, since all tasks of an application may be missing.
func (d *dispatcher) checkTasks(now time.Time) {
	held := d.decider.held() || d.decider.violation.Load() != nil

	missing := map[taskInPool]time.Time{}
	for first := range d.decider.ready.Parked() {
		live := Live{dispatcher: d, function: d.decider.state.FunctionByRef(first.Target, true)}
		if !held && !live.Serves(first.Pool) { // else a drain has parked it
			key := taskInPool{task: first.Task, pool: first.Pool}
			missing[key] = cmp.Or(d.missing[key], now)
		}
	}
	d.missing = missing

	var overdue []taskInPool
	for key, since := range missing {
		if now.Sub(since) > d.cfg.lostAfter() {
			overdue = append(overdue, key)
		}
	}

	switch {
	case len(overdue) > 0:
		first := slices.MinFunc(overdue, taskInPool.compare)
		d.stats.missingTask.Store(&first)
		d.cfg.Logger.WarnContext(logging.Alarm("tasks"), "runs wait, as no executor of their pool has their task: start one with belfry exec --app MODULE --pool POOL",
			"task", first.task, "pool", first.pool, "more_tasks", len(overdue)-1)
	case d.stats.missingTask.Load() != nil:
		d.stats.missingTask.Store(nil)
		d.cfg.Logger.InfoContext(logging.State("tasks"), "no run waits for an executor with its task any more")
	}
}

// AppWith returns the application of a live executor that has a task, in any pool. It is "" if there is none.
func (l Live) AppWith(task string) (module string) {
	for _, e := range l.dispatcher.executors.byName {
		if l.isAlive(e) && e.canRun(task) {
			module = max(module, e.app.module) // the same one at each call
		}
	}
	return module
}
