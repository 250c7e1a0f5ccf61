package python

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// loopKey says which runs can share a loopWorker.
type loopKey struct {
	workerKey
	generation *generation // of an application
}

// replaces says whether later runs will have this key in place of the old one.
func (k loopKey) replaces(old loopKey) bool {
	isNewer := k.revision.version > old.revision.version
	hasNewValues := k.revision == old.revision && (k.stored != old.stored || k.plain != old.plain)
	return k.function == old.function && (isNewer || hasNewValues)
}

// loopPool has the workers of the runs with RunsPerWorker. It is safe for concurrent use.
type loopPool struct {
	cfg    Config
	start  func(context.Context, loopKey) (*worker, error)
	memory *memoryGuard
	sentry *sentryReports
	census *census
	living sync.WaitGroup // added to with mu held, and not after close

	mu      sync.Mutex
	workers []*loopWorker // the oldest first
	closed  bool
}

// loopSeats is what the pool knows of a worker. Its lock guards the fields.
type loopSeats struct {
	taken     int
	retired   bool // it gets no further runs, and exits after the last one
	idleSince time.Time
	expiry    *time.Timer
}

// newLoopPool also starts the runtime's memory guard, which ends the idle workers of this pool and calls evictOthers.
func newLoopPool(cfg Config, sentry *sentryReports, start func(context.Context, loopKey) (*worker, error), evictOthers func()) *loopPool {
	p := &loopPool{cfg: cfg, sentry: sentry, start: start, census: newCensus()}
	p.memory = startMemoryGuard(func() {
		evictOthers()
		p.retireAll(wire.ColdEvicted, func(w *loopWorker) bool { return w.seats.taken == 0 })
	})
	return p
}

// run executes an attempt. After an error, it has not begun.
func (p *loopPool) run(ctx context.Context, key loopKey, spec *wire.RunSpec, do exec.Callbacks) (wire.Outcome, error) {
	fresh := spec.Fresh
	for range newWorkersMax {
		w := p.take(key, fresh)
		if w == nil {
			return wire.Outcome{}, errClosed
		}

		o, err := w.serve(ctx, spec, do)
		p.release(w)

		switch {
		case errors.Is(err, errConflict):
			fresh = true
		case !errors.Is(err, errStale):
			return o, err
		}
	}
	return wire.Outcome{}, errStale
}

// take reserves a seat in the fullest worker that has one, so that the others become idle. It returns nil after close.
func (p *loopPool) take(key loopKey, fresh bool) *loopWorker {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil
	}

	var chosen *loopWorker
	for _, w := range p.workers {
		hasSeat := !fresh && !w.seats.retired && w.seats.taken < key.runs && w.key == key
		if hasSeat && (chosen == nil || w.seats.taken > chosen.seats.taken) {
			chosen = w
		}
	}
	if chosen == nil {
		chosen = p.add(key)
	}

	chosen.seats.taken++
	if fresh {
		chosen.startedFor = wire.ColdFresh
		p.retireLocked(chosen, wire.ColdFresh)
	}
	return chosen
}

func (p *loopPool) release(w *loopWorker) {
	p.mu.Lock()
	defer p.mu.Unlock()

	w.seats.taken--
	switch {
	case w.seats.taken > 0:
	case w.seats.retired:
		w.dismiss()
	default:
		w.seats.idleSince = time.Now()
		w.seats.expiry.Reset(p.cfg.IdleFor)
		p.boundIdle()
	}
}

func (p *loopPool) retire(w *loopWorker, reason wire.ColdReason) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.retireLocked(w, reason)
}

func (p *loopPool) retireAll(reason wire.ColdReason, chosen func(*loopWorker) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, w := range p.workers {
		if chosen(w) {
			p.retireLocked(w, reason)
		}
	}
}

// reload retires all workers. Their runs finish.
func (p *loopPool) reload() { p.retireAll(wire.ColdReload, func(*loopWorker) bool { return true }) }

func (p *loopPool) expire() {
	p.retireAll(wire.ColdIdle, func(w *loopWorker) bool {
		return w.seats.taken == 0 && time.Since(w.seats.idleSince) >= p.cfg.IdleFor
	})
}

// close lets the idle workers exit, kills the others, and waits for all.
func (p *loopPool) close() {
	p.mu.Lock()
	p.closed = true
	for _, w := range p.workers {
		p.retireLocked(w, wire.ColdIdle)
		w.dismiss()
	}
	p.mu.Unlock()

	p.living.Wait()
}

func (p *loopPool) forget(gone *loopWorker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.workers = slices.DeleteFunc(p.workers, func(w *loopWorker) bool { return w == gone })
}

// The callers of the following methods hold the lock.

func (p *loopPool) add(key loopKey) *loopWorker {
	for _, old := range p.workers {
		if key.replaces(old.key) {
			p.retireLocked(old, wire.ColdReload)
		}
	}

	ctx, dismiss := context.WithCancel(context.Background())
	w := newLoopWorker(p, key, dismiss)
	w.seats.expiry = time.AfterFunc(p.cfg.IdleFor, p.expire)
	p.workers = append(p.workers, w)

	p.living.Go(func() {
		w.live(ctx)
		p.forget(w)
	})
	return w
}

func (p *loopPool) retireLocked(w *loopWorker, reason wire.ColdReason) {
	if w.seats.retired {
		return
	}

	w.seats.retired = true
	w.seats.expiry.Stop()
	p.census.remove(w.key.workerKey, reason)
	if w.seats.taken == 0 {
		w.dismiss()
	}
}

// boundIdle retires the worker that was idle the longest, if too many are.
func (p *loopPool) boundIdle() {
	idle := slices.DeleteFunc(slices.Clone(p.workers), func(w *loopWorker) bool { return w.seats.taken > 0 || w.seats.retired })
	if len(idle) > p.cfg.Idle {
		longest := slices.MinFunc(idle, func(a, b *loopWorker) int { return a.seats.idleSince.Compare(b.seats.idleSince) })
		p.retireLocked(longest, wire.ColdEvicted)
	}
}
