package scheduler

import (
	"container/heap"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/logging"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// dispatcher gives what is due to executors: it claims a job for an executor with a free
// slot. It learns from heartbeats which executors live, and which attempts they have.
type dispatcher struct {
	cfg       *Config
	stats     *Stats
	loop      *loop
	decider   *decider
	executors *executors
	attempts  *attempts

	listeningSince time.Time // since when this node received heartbeats without a break
	housekeptAt    time.Time // the last housekeeping
}

// claim gives what is due to executors that have room for it.
func (d *dispatcher) claim() {
	if d.decider.violation.Load() != nil {
		return
	}
	at, now := d.decider.now(), time.Now() // by the configured clock, and for intervals
	for _, queue := range d.decider.ready {
		var waiting []*projection.Due // for other executors than those with free slots
		for !d.decider.overloaded() {
			r := queue.first(d.decider.state, at)
			if r == nil {
				break
			}
			e, avoided := d.executors.roomiest(queue.name, r.ID, needsOf(d.decider.state, r), now)
			if avoided {
				waiting = append(waiting, queue.take())
				continue
			}
			if e == nil {
				break
			}
			if r := queue.take(); !d.claimJob(r.ID, e, at) {
				d.executors.avoid(r.ID, executorID{})
				waiting = append(waiting, r)
			}
		}
		for _, r := range waiting {
			heap.Push(&queue.ready, r)
		}
	}
}

// claimJob gives a job to an executor. False means that the claim failed, and the job still
// waits.
func (d *dispatcher) claimJob(id string, e *executor, at eventlog.Time) bool {
	n, err := d.decider.decide(command.ClaimJob{
		By: command.BySystem(at), ID: id,
		Executor: e.id.name, Incarnation: e.id.incarnation, Pool: e.pool,
	})
	if err != nil {
		d.cfg.Logger.Error("a run could not start, and is tried again: please report this", "run", id, "error", err)
		return false
	}
	if job := d.decider.state.Job(id); n > 0 && job.Status == projection.Processing {
		d.attempts.begin(job)
		e.open++
	}
	return true
}

// listen measures the silence of executors from now on. This node did not listen before, so their silence proves nothing.
func (d *dispatcher) listen(now time.Time) {
	d.listeningSince = now
	for _, e := range d.executors.byName {
		e.seen = now
	}
}

// housekeep finds lost executors and overdue attempts, once a second.
func (d *dispatcher) housekeep() {
	now := time.Now()
	paused := now.Sub(d.housekeptAt) > 3*d.cfg.Housekeeping && !d.housekeptAt.IsZero()
	if paused {
		d.cfg.Logger.Warn("this node stood still: the machine was paused, or has too much to do", "for", now.Sub(d.housekeptAt).Round(time.Millisecond))
	}
	if paused || d.decider.overloaded() {
		d.listen(now)
	}
	d.housekeptAt = now
	for name, e := range d.executors.byName {
		if now.Sub(e.seen) > d.cfg.lostAfter() {
			if !e.draining {
				d.executors.log(slog.LevelWarn, "an executor does not answer: its runs start again on others", name, "runs", e.open)
			}
			delete(d.executors.byName, name)
		}
	}
	if listened := now.Sub(d.listeningSince); d.decider.decides() {
		if listened > d.cfg.lostAfter() {
			d.attempts.endLost()
		}
		if listened > d.cfg.grace() && !d.decider.clockWrong {
			d.attempts.closeOverdue(now)
		}
	}
	maps.DeleteFunc(d.executors.avoided, func(_ string, a avoidance) bool { return now.After(a.until) })
	d.checkPools(now)
	d.executors.greet()
}

// checkPools notes the pools in which runs wait and no executor is alive, once a second.
func (d *dispatcher) checkPools(now time.Time) {
	all := features{steps: true, approvers: true}
	served, known := map[string]bool{noPool: true}, map[string]features{noPool: all}
	for _, e := range d.executors.byName {
		if served[e.pool] = true; e.knows.cover(known[e.pool]) {
			known[e.pool] = e.knows
		}
	}
	held := d.decider.held() || d.decider.violation.Load() != nil
	var names []string
	for name, p := range d.decider.ready {
		if served[name] && known[name] != all && slices.ContainsFunc(p.ready, func(r *projection.Due) bool { return !r.Stale && !known[name].cover(needsOf(d.decider.state, r)) }) {
			d.cfg.Logger.Warn("runs with steps wait, as the executors of their pool are of an earlier release: upgrade one", "pool", name)
		}
		switch {
		case served[name] || held || len(p.ready) == 0:
			p.unserved = time.Time{}
		case p.unserved.IsZero():
			p.unserved = now
		case now.Sub(p.unserved) > d.cfg.lostAfter():
			names = append(names, name)
		}
	}
	slices.Sort(names)
	pools := strings.Join(names, ", ")
	before := d.stats.unserved.Load()
	switch {
	case pools != "":
		d.stats.unserved.Store(&pools)
		d.cfg.Logger.WarnContext(logging.Alarm("pools"), "runs wait, as no executor of their pool is alive: start one with belfry exec", "pool", pools)
	case before != nil:
		d.stats.unserved.Store(nil)
		d.cfg.Logger.InfoContext(logging.State("pools"), "no run waits for a pool without executors any more")
	}
}

// restart begins anew after an election or a reload: if this node decides, it takes over all open attempts. Callers that
// wait for the end of an attempt look again.
func (d *dispatcher) restart() {
	d.attempts.drop()
	d.decider.ready.putBack(d.decider.state)
	for _, e := range d.executors.byName {
		e.known, e.asking, e.batch = false, false, batch{} // a panic may have left a batch
	}
	if !d.decider.decides() {
		return
	}
	d.attempts.takeOver()
	for _, e := range d.executors.byName {
		d.ask(e)
	}
}
