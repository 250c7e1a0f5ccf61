package exec

import (
	"container/list"
	"context"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// attempt is an attempt on this executor, from the arrival of its Run until its report is stored.
type attempt struct {
	id        wire.Attempt
	run       *wire.Run // nil once ended
	partition int
	claimSeq  uint64
	async     bool // see isAsync
	state     wire.AttemptState
	received  time.Time
	cancel    context.CancelCauseFunc // set while running
	slot      *slot                   // set once running, unless it is async

	reserved bool  // for a series, so it is queued but not in attempts.queue
	cameBack bool  // a series has released it
	stopped  error // why it was told to stop while it was reserved

	recalled bool         // it is handed back instead of started
	snoozes  *snoozeScope // set if its code has snoozed: see workload.snooze

	progress progress

	report   report        // set once ended
	sent     time.Time     // when the report was last sent
	unstored *list.Element // its place in attempts.unstored, once ended
}

// stop ends the context of a running attempt. A reserved one may have begun in its worker, so it stops when its series reaches or
// releases it. stop returns false for all others.
func (a *attempt) stop(cause error) bool {
	if a.state == wire.AttemptRunning {
		a.cancel(cause)
	} else if a.reserved && a.stopped == nil {
		a.stopped = cause
	}
	return a.state == wire.AttemptRunning || a.reserved
}

// attempts holds all attempts on an executor.
type attempts struct {
	byID      map[wire.Attempt]*attempt
	queue     []*attempt // in the order of arrival; some may have ended since
	running   int
	heldAsync int                 // the async ones in byID
	async     int                 // those of the running ones that have no slot
	snoozed   map[snoozeScope]int // counts the attempts with snoozes
	unstored  list.List           // of *attempt that ended, sorted by when the report was last sent, oldest first
}

func (s *attempts) add(r *wire.Run, now time.Time) {
	a := &attempt{
		id: wire.Attempt{Run: r.Run, Attempt: r.Attempt}, run: r, partition: r.Partition, claimSeq: r.ClaimSeq,
		state: wire.AttemptQueued, received: now, recalled: r.Recalled, async: isAsync(r),
	}
	s.byID[a.id] = a
	s.queue = append(s.queue, a)
	if a.async {
		s.heldAsync++
	}
}

// isFullFor bounds async and ordinary attempts apart, so that neither kind crowds out the other.
func (s *attempts) isFullFor(r *wire.Run) bool {
	if isAsync(r) {
		return s.heldAsync >= wire.HeldAttemptsMax-wire.OpenAttemptsMax
	}
	return len(s.byID)-s.heldAsync >= wire.OpenAttemptsMax
}

// head returns the queued attempt that has waited the longest, or nil.
func (s *attempts) head() *attempt {
	for len(s.queue) > 0 && s.queue[0].state != wire.AttemptQueued {
		s.queue[0] = nil
		s.queue = s.queue[1:]
	}
	if len(s.queue) == 0 {
		return nil
	}
	return s.queue[0]
}

// begin marks a queued attempt as running.
func (s *attempts) begin(a *attempt) {
	s.countRunning(a, 1)
	a.state = wire.AttemptRunning
}

func (s *attempts) countRunning(a *attempt, change int) {
	s.running += change
	if a.async {
		s.async += change
	}
}

// end marks an attempt as ended. The caller sends the report now.
func (s *attempts) end(a *attempt, r report, now time.Time) {
	if a.state == wire.AttemptRunning {
		s.countRunning(a, -1)
	}
	a.state, a.report, a.sent = wire.AttemptEnded, r, now
	a.run, a.cancel = nil, nil
	a.unstored = s.unstored.PushBack(a)
}

// forget drops an attempt, whatever its state.
func (s *attempts) forget(a *attempt) {
	if a.state == wire.AttemptRunning {
		s.countRunning(a, -1)
	}
	if a.async {
		s.heldAsync--
	}
	if a.unstored != nil {
		s.unstored.Remove(a.unstored)
	}
	a.state = wire.AttemptEnded
	delete(s.byID, a.id)
	s.endSnooze(a)
	a.report.releaseOutput(false)
}

// forgetAll stops and forgets all attempts.
func (s *attempts) forgetAll(cause error) {
	s.cancelRunning(cause)
	for _, a := range s.byID {
		s.forget(a)
	}
}

// cancelRunning stops all attempts that run or are reserved.
func (s *attempts) cancelRunning(cause error) {
	for _, a := range s.byID {
		a.stop(cause)
	}
}

// repeat returns the reports that were last sent a pause ago, at most repeatBytesMax. due is when to call it again; zero
// means never.
func (s *attempts) repeat(now time.Time, pause time.Duration) (out []report, due time.Time) {
	for bytes := 0; ; {
		front := s.unstored.Front()
		if front == nil {
			return out, time.Time{}
		}
		a := front.Value.(*attempt)
		if due = a.sent.Add(pause); now.Before(due) {
			return out, due
		}
		if bytes += len(a.report.data); bytes > repeatBytesMax && len(out) > 0 {
			return out, now.Add(repeatPause)
		}
		a.sent = now
		s.unstored.MoveToBack(front)
		out = append(out, a.report)
	}
}

// repeatAll makes all reports due.
func (s *attempts) repeatAll() {
	for e := s.unstored.Front(); e != nil; e = e.Next() {
		e.Value.(*attempt).sent = time.Time{}
	}
}

// status lists all attempts for a heartbeat.
func (s *attempts) status() []wire.AttemptStatus {
	out := make([]wire.AttemptStatus, 0, len(s.byID))
	for id, a := range s.byID {
		out = append(out, wire.AttemptStatus{Run: id.Run, Attempt: id.Attempt, Partition: a.partition, State: a.state})
	}
	return out
}
