package exec

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// reservedBytesMax bounds the data of a reserved attempt, so that a series adds little to the memory of a worker.
const reservedBytesMax = 4 << 10

// reserve takes the next attempts out of the queue while they are like the given one. They count as queued until they begin.
func (w *workload) reserve(like *wire.RunSpec, most int) (reserved []*attempt) {
	if like.Start == wire.StartAtOnce { // such attempts have slots of their own, and must not wait behind this one
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for a := w.attempts.head(); a != nil && len(reserved) < most; a = w.attempts.head() {
		// One that came back would else wait behind a slow run again and again.
		if a.cameBack || w.attempts.blocked(a) || len(a.run.Data) > reservedBytesMax || len(a.run.Steps) > 0 || !a.run.Like(like) || contentOf(&a.run.RunSpec) != contentOf(like) {
			break
		}
		a.reserved, w.attempts.queue = true, w.attempts.queue[1:]
		reserved = append(reserved, a)
	}
	return reserved
}

// unreserve puts attempts back at the head of the queue. It returns the reports of those that must not begin any more.
func (w *workload) unreserve(attempts []*attempt, now time.Time) (reports []report) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, a := range slices.Backward(attempts) {
		switch a.reserved, a.cameBack = false, true; {
		case a.state != wire.AttemptQueued: // forgotten with its stream
		case errors.Is(a.stopped, errCanceled):
			reports = append(reports, w.endQueued(a, wire.Canceled, now))
		case w.draining || a.recalled:
			reports = append(reports, w.endQueued(a, wire.HandedBack, now))
		default:
			w.attempts.queue = slices.Insert(w.attempts.queue, 0, a)
			w.timing.wakeBy(a.received.Add(w.cfg.HandBackAfter))
			w.wakeFor(a.run)
		}
	}
	return reports
}

// finishAndBegin is finish for an attempt whose slot goes on with a reserved one. It returns the context of that one, as next does.
func (w *workload) finishAndBegin(ctx context.Context, a *attempt, r report, next *attempt) (_ context.Context, counts bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	if counts = w.attempts.byID[a.id] == a; counts {
		w.end(a, r, now)
	} else {
		r.releaseOutput(false)
	}
	ctx, next.cancel = context.WithCancelCause(ctx)
	if next.stopped != nil {
		next.cancel(next.stopped)
	}
	if next.reserved = false; next.state == wire.AttemptQueued {
		w.attempts.begin(next)
	}
	next.slot = a.slot
	w.occupancy.begin(next.slot, now)
	return ctx, counts
}
