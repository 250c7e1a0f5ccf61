package scheduler

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// deferredTriggers has the ids of the due triggers that wait for the end of a drain, by their destination. Their
// occurrences stay undecided, so catch_up applies as after downtime. A run for the first one would block the later ones.
//
// A new leader finds the same triggers due. An id may be stale or repeated, since firing decides only what is due.
type deferredTriggers map[destination][]string

// destination is the function or the automation of a trigger, and the trigger's own pool or "".
type destination struct{ target, pool string }

// fireOrDefer takes a trigger that has left the index of schedules.
func (d *decider) fireOrDefer(live Live, t *projection.Trigger, at eventlog.Time) {
	if d.skipOverdue(t.ID) {
		return
	}

	hasOccurrence := t.NextRun != 0 && t.NextRun <= at
	if to := (destination{t.Target(), t.Pool}); hasOccurrence && live.isDownForDrain(to) {
		d.deferred[to] = append(d.deferred[to], t.ID)
		return
	}
	d.fire(t, at)
}

// releaseDeferred fires the deferred triggers whose runs can start again.
func (d *decider) releaseDeferred(live Live, at eventlog.Time) {
	for to, ids := range d.deferred {
		if live.isDownForDrain(to) {
			continue
		}

		delete(d.deferred, to)
		for n, id := range ids {
			if d.overloaded() {
				d.deferred[to] = append(ids[n:], d.deferred[to]...)
				return
			}
			if t := d.state.Trigger(id); t != nil {
				d.fireOrDefer(live, t, at)
			}
		}
	}
}

// fireBeforeManualRun precedes the command of a caller. A manual run may allow overlap, but a deferred occurrence does not,
// so that must get its run first.
func (d *decider) fireBeforeManualRun(c command.Command) {
	manual, is := c.(command.RunTrigger)
	if !is || d.held() || !manual.BlocksDueTime(d.state) {
		return
	}

	if _, err := d.runCommand(c); err == nil { // a refused request stores nothing
		d.fire(d.state.Trigger(manual.ID), d.now())
	}
}

// isDownForDrain says that there is a drain, and that no executor is left for a destination. Unlike Drain,
// it stays true while the drained executor restarts.
func (l Live) isDownForDrain(to destination) bool {
	state := l.dispatcher.decider.state
	drains := state.Cluster().Drains
	if len(drains) == 0 || drains.All() {
		return drains.All()
	}

	f := state.FunctionByRef(to.target, true)
	if f == nil {
		return false
	}

	for _, e := range l.dispatcher.executors.byName {
		if !l.For(f).counts(e, cmp.Or(to.pool, f.Pool)) {
			continue
		}
		if _, drained := e.drain(drains); !drained {
			return false
		}
	}
	return true
}
