package scheduler

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/projection"
)

// denseWait is the time between two looks at what is due, while jobs become due every millisecond.
const denseWait = 1500 * time.Microsecond

// turns is what the loop does: a turn runs the functions that wait, starts what is due, and sends what was decided.
type turns struct {
	cfg        *Config
	loop       *loop
	decider    *decider
	dispatcher *dispatcher
	committer  *committer
	follower   *follower
	saver      *saver
	hashes     *hashes
	historian  *historian

	inbox, stream chan func() // those of the loop; nil while they may begin no turn
	dueFrom       time.Time   // see takeDue
	loadBegan     time.Time   // see startDue
}

// run is the loop. Everything that changes the state happens in it. When ctx ends, it stores what is open, and returns.
func (t *turns) run(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	tick := time.NewTicker(t.cfg.Housekeeping)
	defer tick.Stop()
	t.inbox, t.stream = t.loop.inbox, t.loop.stream
	for {
		var work func()
		select {
		case <-ctx.Done():
			t.storeRest()
			return
		case work = <-t.loop.acked:
		case work = <-t.stream:
		case work = <-t.inbox:
		case <-t.loop.hurried:
		case <-timer.C:
		case <-tick.C:
			work = t.housekeep
		}
		t.take(work, timer)
	}
}

// take does the given work and more that waits, and then starts what is due.
func (t *turns) take(work func(), timer *time.Timer) {
	d := t.decider
	d.mu.Lock()
	defer d.mu.Unlock()
	d.state.SetExclusive(true)
	defer func() { d.state.SetExclusive(false) }()
	more := false
	defer t.noteSlow(time.Now())
	defer func() { t.listen(); t.setTimer(timer, more) }()
	defer d.onPanic(func(error) { d.stale = true; t.loop.hurry() }) // how far the turn came is unknown: the next one reloads
	d.share(func() {
		for n := 0; work != nil; n++ {
			work()
			if work = nil; n < turnMax {
				work = t.waiting()
			}
		}
	})
	if d.isStale() {
		t.follower.reload()
		return
	}
	d.keeper.Follow(d.state)
	more = d.state.LoadDue(d.now(), duePortion)
	if d.decides() && !d.commits.draining && !d.held() {
		more = t.startDue(more)
	}
	if d.decides() {
		t.dispatcher.attempts.recall()
	}
	t.historian.step()
	t.saver.step() // first, since a commit that it cuts off must not wait for a later turn
	t.committer.send()
}

// startDue starts what is due. unloaded says that the store has further due jobs. It returns true if work is left.
//
// Claims wait while the queue lacks due jobs, since one of those may have a higher priority. They wait for the store only for
// loadWaitMax: its jobs come in the order of their times, and a large backlog must not stop all others.
func (t *turns) startDue(unloaded bool) (more bool) {
	d, left := t.decider, false
	if !unloaded {
		t.loadBegan = time.Time{}
	} else if t.loadBegan.IsZero() {
		t.loadBegan = time.Now()
	}
	claim := func() {
		if !left && (!unloaded || time.Since(t.loadBegan) > loadWaitMax) {
			more = d.ready.Sort() || more
			t.dispatcher.claim()
		}
	}
	followZones := func() { more = d.followZoneRules() }
	for _, due := range []func(){followZones, t.dispatcher.attempts.cancelOrphans, d.readTriggers, d.expire, func() { left = t.takeDue() }, claim} {
		usedUp := d.share(due)
		more = more || usedUp
	}
	return more || left || unloaded
}

// takeDue is decider.takeDue, with pauses while jobs become due every millisecond. Then they share a commit, which costs
// several times as much as a run.
func (t *turns) takeDue() (left bool) {
	d, now := t.decider, time.Now()
	if next, _ := d.state.NextDue(); now.Before(t.dueFrom) && next >= d.lastDue { // an older job was held, and goes first
		return false
	}
	before := d.lastDue
	left = d.takeDue(Live{dispatcher: t.dispatcher})
	if next, any := d.state.NextDue(); any && !left && d.lastDue != before && next > d.now() && next.Std().Sub(d.lastDue.Std()) <= time.Millisecond {
		t.dueFrom = now.Add(denseWait)
	}
	return left
}

// noteSlow tells of a turn that has kept all callers waiting.
func (t *turns) noteSlow(began time.Time) {
	took := time.Since(began)
	t.decider.stats.TurnMaxNanos.Store(max(int64(took), t.decider.stats.TurnMaxNanos.Load()))
	if took > slowTurn {
		t.decider.stats.SlowTurns.Add(1)
		t.cfg.Logger.Warn("all requests had to wait for one turn of the scheduler: look for costly rules on events, or give the node more processor time", "took", took.Round(time.Millisecond))
	}
}

// waiting takes the next work from the queues, messages of the stream first. It returns nil if
// there is none.
func (t *turns) waiting() (work func()) {
	if t.decider.stale {
		return nil
	}
	if unsaved(t.cfg, t.decider.state) == 0 { // else the turn ends soon, with a checkpoint
		select {
		case work = <-t.loop.stream:
			return work
		default:
		}
	}
	if t.decider.overloaded() {
		return nil
	}
	select {
	case work = <-t.loop.inbox:
	default:
	}
	return work
}

// listen chooses the queues that may begin the next turn.
func (t *turns) listen() {
	t.inbox, t.stream = t.loop.inbox, t.loop.stream
	if t.decider.overloaded() {
		t.inbox = nil // until open commits are stored
	}
	if t.decider.stale || t.decider.waitsForStore() {
		t.stream = nil // a reload reads it, or a later turn
	}
}

// setTimer wakes the loop when something is due, or at once if the turn has left more to do.
func (t *turns) setTimer(timer *time.Timer, more bool) {
	d, now, next := t.decider, time.Now(), time.Time{}
	wake := func(at time.Time) {
		if !at.IsZero() && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	if d.decides() && !d.overloaded() && !d.held() {
		if due, any := d.state.NextDue(); any {
			wake(now.Add(max(due.Std().Sub(t.cfg.Clock()), t.dueFrom.Sub(now))))
		}
		if opens, any := d.ready.NextOpening(); any {
			wake(now.Add(opens.Std().Sub(t.cfg.Clock())))
		}
	}
	if d.commits.sending == nil && len(d.commits.open) > 0 && !d.stale {
		wake(d.commits.gathersUntil())
	}
	wake(t.historian.nextWake())
	if more {
		wake(now)
	}
	if at, any := d.state.NextLoad(); any && !d.stale {
		wake(now.Add(at.Std().Sub(t.cfg.Clock())))
	}
	if next.IsZero() {
		timer.Stop()
		return
	}
	timer.Reset(max(0, next.Sub(now)))
}

// housekeep does the periodic checks.
func (t *turns) housekeep() {
	t.dispatcher.housekeep()
	t.decider.checkClock()
	t.decider.logHold()
	t.hashes.compare()
	t.historian.look()
}

// storeRest stores the open commits when the loop ends. It gives up after stopAppendMax.
func (t *turns) storeRest() {
	if t.loop.err() != nil {
		return
	}
	d := t.decider
	timeout := time.NewTimer(stopAppendMax)
	defer timeout.Stop()
	for {
		d.mu.Lock()
		d.commits.draining = true // nothing more comes
		t.committer.send()
		left, lost := len(d.commits.open), d.stale
		d.mu.Unlock()
		if left == 0 || lost {
			return
		}
		var work func()
		select {
		case work = <-t.loop.acked:
		case work = <-t.loop.stream: // it may bring this node's own commit
		case <-timeout.C:
			t.cfg.Logger.Warn("stopped before the event log confirmed the last changes: the next start looks whether they are stored", "commits", left)
			return
		}
		d.mu.Lock()
		if d.show(func(*projection.State) { work() }) != nil {
			d.stale = true
		}
		d.mu.Unlock()
	}
}

// between changes a setting, and wakes the loop to look at what is due.
func (t *turns) between(change func()) {
	t.decider.mu.Lock()
	change()
	t.decider.mu.Unlock()
	select {
	case t.loop.inbox <- func() {}:
	default: // the inbox is full, so the loop takes another turn anyway
	}
}

// HoldClaims stops claims and triggers while this node's clock is wrong, if hold is true. What became due
// meanwhile starts when the claims are released. It is safe for concurrent use, and waits for one
// turn of the loop at most.
func (s *Scheduler) HoldClaims(hold bool) { s.turns.between(func() { s.decider.clockWrong = hold }) }
