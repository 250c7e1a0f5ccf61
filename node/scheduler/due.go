package scheduler

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// advanceQueue tells the queue the time, which it returns, and whether the log has stalled.
func (d *decider) advanceQueue() eventlog.Time {
	at, sending := d.now(), d.commits.sending
	d.ready.Advance(at, sending != nil && time.Since(sending.sealed) > projection.RateSlack)
	return at
}

// takeDue fires the triggers that are due, and moves jobs that are due to the queue. It returns true if it has left some of
// these jobs for the next turn.
func (d *decider) takeDue(live Live) (left bool) {
	at := d.advanceQueue()
	d.releaseDeferred(live, at)
	for !d.overloaded() {
		t := d.state.TakeOccurrence(at)
		if t == nil {
			break
		}
		d.fireOrDefer(live, t, at)
	}
	for range takePortion {
		due := d.state.TakeDue(at)
		if due == nil {
			return false
		}
		d.lastDue = due.At
		switch cutoff := d.state.Cluster().Cutoff; {
		case cutoff.Seq == 0 || due.At > cutoff.Time && !due.StartsCalls || !cutoff.SkipsJob(d.state.Job(due.ID)):
			d.ready.Add(due)
		case d.overloaded():
			d.state.PutBack(due)
			return false
		default:
			d.skipOverdue(due.ID)
		}
	}
	return true
}

// expire cancels the jobs that have not begun in time.
func (d *decider) expire() {
	for at := d.now(); !d.overloaded(); {
		id := d.state.TakeExpired(at)
		if id == "" {
			return
		}
		if _, err := d.decide(command.ExpireJob{By: command.BySystem(at), ID: id}); err != nil {
			d.cfg.Logger.Error("a run that has expired could not be canceled: please report this", "run", id, "error", err)
		}
	}
}
