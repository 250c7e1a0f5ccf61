package scheduler

import (
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// Apply ends the snooze of a changed task, but an executor with the old code may snooze again. So the snooze also ends when
// the executors have replaced that code. Only the leader remembers it: after a failover, such a snooze lasts its time.

// noteSnooze remembers the code of a task that has blocked its function.
func (t *attempts) noteSnooze(a *attempt, o *wire.Outcome) {
	e := t.executors.of(a)
	if o.Snooze == "" || o.Snooze == wire.SnoozeRun || e == nil || a.function == nil {
		return
	}

	if task := e.app.catalog[a.function.Task.Name]; task != nil {
		t.executors.snoozedBy[a.target] = task.Hash
	}
}

// checkSnoozes ends the snoozes of code that is replaced.
func (d *dispatcher) checkSnoozes() {
	state := d.decider.state
	for id, hash := range d.executors.snoozedBy {
		f := state.FunctionByRef(id, true)

		switch {
		case f == nil || !d.decider.decides() || state.Gate(id, nil, d.decider.now()).Snoozed == 0:
			delete(d.executors.snoozedBy, id)
		case d.executors.haveReplaced(f, hash):
			_, _ = d.decider.decide(command.EndSnooze(d.decider.system(), id)) // after an error, the next check tries again
		}
	}
}

// haveReplaced says that executors take the runs of a function, and that none of them has the code with this hash.
func (x *executors) haveReplaced(f *projection.Function, hash string) (hasNew bool) {
	for _, e := range x.byName {
		task := e.app.catalog[f.Task.Name]
		if task == nil || e.draining || !e.hasPool(f.Pool) || !x.isOwner(e, f) {
			continue
		}

		if task.Hash == hash {
			return false
		}
		hasNew = true
	}
	return hasNew
}
