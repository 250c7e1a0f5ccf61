package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/sys/logging"
)

type taskInPool struct{ task, pool string }

func (t taskInPool) compare(other taskInPool) int {
	return cmp.Or(cmp.Compare(t.pool, other.pool), cmp.Compare(t.task, other.task))
}

// checkTasks is checkPools for tasks. It names only the first of each pool, since all tasks of an application may be missing.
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
		d.stats.missingTasks.Store(new(describeMissing(overdue)))
		d.cfg.Logger.WarnContext(logging.Alarm("tasks"), "runs wait, as no executor of their pool has their task: start one with belfry exec --app MODULE --pool POOL",
			"task", first.task, "pool", first.pool, "more_tasks", len(overdue)-1)
	case d.stats.missingTasks.Load() != nil:
		d.stats.missingTasks.Store(nil)
		d.cfg.Logger.InfoContext(logging.State("tasks"), "no run waits for an executor with its task any more")
	}
}

// missingPoolsMax bounds the pools that a problem names. Each item of a task may name a new one.
const missingPoolsMax = 5

func describeMissing(tasks []taskInPool) string {
	pools := slices.SortedFunc(slices.Values(tasks), taskInPool.compare)
	pools = slices.CompactFunc(pools, func(a, b taskInPool) bool { return a.pool == b.pool })

	var parts []string
	for _, first := range pools[:min(len(pools), missingPoolsMax)] {
		parts = append(parts, fmt.Sprintf("no executor of pool %s has the task %s", first.pool, first.task))
	}
	if more := len(pools) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("likewise in %d more", more))
	}
	return strings.Join(parts, ", and ")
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
