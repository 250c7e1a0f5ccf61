package scheduler

import (
	"maps"
	"time"

	"github.com/belfryhq/belfry/projection"
)

// Before apply, only executors know a new version of a task. A pause or a restart of the last one must not fail the runs that
// need that version.

// absentVersionTime is how long runs wait for such a version. It covers the restart of a machine with a slow import.
const absentVersionTime = 5 * time.Minute

// noteAbsent remembers the tasks of an executor that has gone. e may be nil.
func (x *executors) noteAbsent(e *executor) {
	if e != nil && len(e.app.catalog) > 0 {
		x.absent[e.id.name] = e
	}
}

// forgetAbsent forgets the executors that have stayed away, and those that have returned with their tasks.
func (x *executors) forgetAbsent(now time.Time) {
	maps.DeleteFunc(x.absent, func(name string, e *executor) bool {
		back := x.byName[name]
		return now.Sub(e.seen) > absentVersionTime || back != nil && len(back.app.tasks) > 0
	})
}

// isLeaving says that an executor takes no further runs.
func (x *executors) isLeaving(e *executor) bool { return e.draining || x.drained(e) }

// holdersOf lists the executors whose version of a task counts. One that leaves or has gone counts only if it has loaded
// other code since the last apply, or if the node has not heard it since its start.
func (x *executors) holdersOf(f *projection.Function) (holders []*executor) {
	isAhead := func(e *executor) bool {
		task := e.app.catalog[f.Task.Name]
		return task != nil && e.app.changed.After(f.VersionDate.Std()) && (task.Hash != f.Task.Hash || task.TypesHash != f.Task.TypesHash)
	}

	for _, e := range x.byName {
		if !x.isLeaving(e) || isAhead(e) {
			holders = append(holders, e)
		}
	}
	for _, e := range x.absent {
		if e.isExpected || isAhead(e) {
			holders = append(holders, e)
		}
	}
	return holders
}
