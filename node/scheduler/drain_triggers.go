package scheduler

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// deferredTriggers has the ids of the due triggers that wait for the end of a drain, by function or automation. Their
// occurrences stay undecided, so catch_up applies as after downtime. A run for the first one would block the later ones.
//
// A new leader finds the same triggers due. An id may be stale or repeated, since firing decides only what is due.
type deferredTriggers map[string][]string

// fireOrDefer takes a trigger that has left the index of schedules.
func (d *decider) fireOrDefer(live Live, t *projection.Trigger, at eventlog.Time) {
	if d.skipOverdue(t.ID) {
		return
	}

	hasOccurrence := t.NextRun != 0 && t.NextRun <= at
	if hasOccurrence && live.isDownForDrain(t.Target()) {
		d.deferred[t.Target()] = append(d.deferred[t.Target()], t.ID)
		return
	}
	d.fire(t, at)
}

// releaseDeferred fires the deferred triggers whose runs can start again.
func (d *decider) releaseDeferred(live Live, at eventlog.Time) {
	for target, ids := range d.deferred {
		if live.isDownForDrain(target) {
			continue
		}

		delete(d.deferred, target)
		for n, id := range ids {
			if d.overloaded() {
				d.deferred[target] = append(ids[n:], d.deferred[target]...)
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

// isDownForDrain says that there is a drain, and that no executor is left for a function or an automation. Unlike Drain,
// it stays true while the drained executor restarts.
func (l Live) isDownForDrain(target string) bool {
	state := l.dispatcher.decider.state
	drains := state.Cluster().Drains
	if len(drains) == 0 || drains.All() {
		return drains.All()
	}

	f := state.FunctionByRef(target, true)
	if f == nil {
		return false
	}

	for _, e := range l.dispatcher.executors.byName {
		if !l.For(f).counts(e, f.Pool) {
			continue
		}
		if _, drained := e.drain(drains); !drained {
			return false
		}
	}
	return true
}
