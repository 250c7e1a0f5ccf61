package exec

import (
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// next waits for an attempt that may start, gives it a slot and marks it as running. The attempt has its own context, which
// ends with ctx or when the attempt is stopped. When ctx ends and the slots are released, next returns nil.
func (w *workload) next(ctx context.Context) (*attempt, context.Context) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for ctx.Err() == nil {
		a := w.dequeue()
		if a == nil {
			w.queued.Wait()
			continue
		}

		w.attempts.begin(a)
		if !a.async {
			a.slot = w.occupancy.take(a.run, w.scaler.offer.Common, time.Now())
		}
		ctx, a.cancel = context.WithCancelCause(ctx)

		if due := w.nextScale(); !due.IsZero() {
			w.timing.wakeBy(due)
		}
		return a, ctx
	}
	return nil, nil
}

// dequeue removes the first attempt that may start from the queue, or returns nil. The caller holds the lock.
func (w *workload) dequeue() *attempt {
	if w.attempts.head() == nil {
		return nil
	}

	queue := w.attempts.queue
	n := slices.IndexFunc(queue, func(a *attempt) bool {
		return a.state == wire.AttemptQueued && w.occupancy.admits(a.run, w.scaler.limit) && !w.attempts.blocked(a)
	})
	if n < 0 {
		return nil
	}

	a := queue[n]
	copy(queue[1:], queue[:n])
	queue[0] = nil
	w.attempts.queue = queue[1:]
	return a
}

// wakeFor wakes a call of next if a queued run may start. The caller holds the lock.
func (w *workload) wakeFor(r *wire.Run) {
	if w.occupancy.admits(r, w.scaler.limit) {
		w.queued.Signal()
	}
}

// wakeForQueue is wakeFor for all queued runs. The caller holds the lock.
func (w *workload) wakeForQueue() {
	for _, a := range w.attempts.queue {
		if a.state == wire.AttemptQueued {
			w.wakeFor(a.run)
		}
	}
}

// release wakes all calls of next, so that they see the end of their context.
func (w *workload) release() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queued.Broadcast()
}

// nextScale is when to call scale. It is zero while base slots are free: a call with each heartbeat is enough then. The
// caller holds the lock.
func (w *workload) nextScale() time.Time {
	if !w.occupancy.automatic || len(w.occupancy.busy) < w.occupancy.base {
		return time.Time{}
	}
	return w.scaler.scaled.Add(scaleEvery)
}

// scaleIsDue says whether to measure the machine and call scale.
func (w *workload) scaleIsDue(now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	if !w.occupancy.automatic {
		return now.Sub(w.measured) >= w.cfg.HeartbeatEvery
	}
	return now.Sub(w.scaler.scaled) >= scaleEvery
}

// scale adds or withdraws automatic slots and async workers, and tells the leader.
func (w *workload) scale(r reading, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.measured = now
	w.asyncWorkers = asyncWorkers(w.cfg.Slots, r.memory)
	w.affordable = max(0, slotsIn(r.memory.Available-r.memory.Total/reservedPart, commonSlotBytes))
	if !w.occupancy.automatic {
		return
	}

	before := w.scaler.offer
	w.scaler.scale(&w.occupancy, r, now)
	w.wakeForQueue()

	after := w.scaler.offer
	inUse := w.occupancy.dedicated > 0 // else each change of the free memory would cost a heartbeat
	if after.Common != before.Common || after.Spare != before.Spare || inUse && after.Dedicated != before.Dedicated {
		w.announceSoon()
	}
}

// standby is the offer of standby slots. It is 0 while long runs fill the slots, since other runs then wait for those
// runs, and not for a commit. The caller holds the lock.
func (w *workload) standby(now time.Time) int {
	if long, _ := w.occupancy.long(now); long >= w.occupancy.base {
		return 0
	}
	return min(w.app.Standby(), w.affordable)
}
