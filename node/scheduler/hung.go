package scheduler

import (
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/command"
)

// overdueAfter is how many heartbeats after a function's timeout its executor has to stop the
// code and to have its report stored. That takes a few seconds; the rest is for elections and for
// clocks that differ.
const overdueAfter = 30

// sharedWorkerDrain is how long an executor lets the other runs of a worker finish, before it kills the worker for a run that does
// not end: see loopDrainStops in exec/python.
const sharedWorkerDrain = 30 * time.Second

func (c Config) grace() time.Duration { return overdueAfter * c.HeartbeatEvery }

// closeOverdue closes attempts that executors do not end, though they are alive. An attempt is
// overdue when the grace period has passed since the function's timeout, or since a caller canceled
// the run. The function's kill_after and runs_per_worker extend that period. A node whose clock is wrong, or that has not
// listened for a whole grace period, must not call it: reports may be on their way.
func (t *attempts) closeOverdue(now time.Time) {
	grace := t.cfg.grace()
	for _, a := range t.open {
		open := now.Sub(a.since)
		if a.claimSeq == 0 || open <= grace {
			continue
		}

		// An executor that is silent, or has just returned, could not stop the code or report its end.
		e := t.executors.of(a)
		if t.isOrphan(a) || e != nil && now.Sub(e.firstSeen) <= grace {
			continue
		}

		claimed := t.claimedTerms(a)
		toStop := grace + time.Duration(claimed.killAfter)
		job := t.decider.state.Job(a.job)
		if job.Live.Run.RunsPerWorker > 0 {
			toStop += sharedWorkerDrain
		}

		if c := t.cancels[a.run]; c != nil && now.Sub(c.since) > toStop {
			t.closeHung(a, command.EndedCanceled, command.Reported{Stopped: eventlog.StopUnconfirmed})
			continue
		}

		timeout := job.Live.TimeoutOr(claimed.timeout)
		if timeout == 0 || open <= max(0, time.Duration(timeout)-a.openBefore)+toStop {
			continue
		}
		t.closeHung(a, command.EndedFailed, command.Reported{
			FunctionVersion: claimed.version,
			Error: eventlog.Error{Type: command.ErrorTimeout, Message: fmt.Sprintf(
				"no result within %s, and executor %s did not stop the run: restart that executor", timeout, a.executor.name)},
		})
	}
}

// closeHung closes an attempt that its executor does not end. The attempt keeps its slot there
// until the executor no longer lists it.
func (t *attempts) closeHung(a *attempt, how command.Ending, what command.Reported) {
	t.cfg.Logger.Warn("an executor does not end a run: restart it", "executor", a.executor.name, "run", a.run, "attempt", a.n)
	t.end(a, how, what)
	if e := t.executors.of(a); a.ended && e != nil {
		e.hung[a.key()] = a
		t.executors.backOff(a)
	}
}

// checkHung frees the slots of closed attempts that an executor no longer runs, and tells it
// to stop the others.
func (x *executors) checkHung(e *executor, running map[wire.Attempt]bool) {
	for key, a := range e.hung {
		switch {
		case !running[key]:
			delete(e.hung, key)
		case a.endStored:
			x.cancel(a)
		}
	}
}

// findHung finds attempts that an executor still runs, though a former leader has closed them.
func (t *attempts) findHung(e *executor, running map[wire.Attempt]bool) {
	clear(e.hung)
	for key := range running {
		p := eventlog.PartitionOf(eventlog.EntityRun, key.Run)
		if a := t.open[key.Run]; a == nil || a.n != key.Attempt {
			e.hung[key] = &attempt{run: key.Run, n: key.Attempt, partition: p, executor: e.id, endStored: true}
		}
	}
	t.executors.checkHung(e, running)
}
