package python

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// connectedGrace is how long a worker with a connection may wait beyond the cap, unless a new worker starts. A
// function with 200 slots would otherwise lose most of its workers in the moment between two runs.
const connectedGrace = time.Second

// pool keeps warm workers between their runs, and retires them. If too many wait, it retires the one that was idle the
// longest. min workers can always wait, and up to idleMax if they take at most bytesMax together. With fewer workers than
// functions that run all the time, most runs would start a worker.
type pool struct {
	min          int
	bytesMax     int64
	connectedMax int // see Config.IdleConnected
	ttl          time.Duration
	census       *census
	variables    atomic.Pointer[variables] // workers with earlier ones may not wait
	exiting      sync.WaitGroup            // retired workers; added to with mu held, and not after close

	mu        sync.Mutex
	idle      []*worker // the longest idle one first
	bytes     int64     // of all idle workers
	connected int       // idle workers with a connection
	timer     *time.Timer
	wake      time.Time // when the timer calls expire; zero if it is not set
	closed    bool
}

func newPool(cfg Config) *pool {
	p := &pool{min: cfg.Idle, bytesMax: cfg.IdleBytes, connectedMax: *cfg.IdleConnected, ttl: cfg.IdleFor, census: newCensus()}
	p.variables.Store(&variables{cfg.Env, cfg.Secrets})
	return p
}

// take removes a worker for a run from the pool and returns it, or nil. It prefers one that has loaded the function.
func (p *pool) take(key workerKey, spec *wire.RunSpec) *worker {
	p.mu.Lock()
	defer p.mu.Unlock()

	var chosen *worker
	for i, w := range slices.Backward(p.idle) {
		if w.key.withoutStored() != key.withoutStored() {
			continue
		}

		loaded, has := w.functions[spec.Function]
		switch {
		case w.key.stored != key.stored || w.key.plain != key.plain: // its code may have read the old value at import
			p.retireIdle(i, wire.ColdReload)
		case has && loaded == revisionOf(spec):
			return p.remove(i)
		case has && loaded.version <= spec.Version: // the old version may have left signal receivers or metrics
			p.retireIdle(i, wire.ColdChanged)
		case !has && chosen == nil && w.hasRoom():
			chosen = w
		}
	}

	if chosen == nil {
		return nil
	}
	return p.remove(slices.Index(p.idle, chosen))
}

// put adds a worker after its run, or retires it if it is worn.
func (p *pool) put(w *worker, worn bool) {
	p.mu.Lock()
	if p.closed {
		p.mu.Unlock()
		w.exit()
		return
	}
	defer p.mu.Unlock()

	switch {
	case worn:
		p.retire(w, wire.ColdRecycled)
	case w.key.variables != p.variables.Load():
		p.retire(w, wire.ColdReload)
	case w.connected && p.connectedMax == 0:
		p.retire(w, wire.ColdConnections)
	default:
		p.add(w)
	}

	for len(p.idle) > p.min && (len(p.idle) > idleMax || p.bytes > p.bytesMax) {
		p.retireIdle(0, wire.ColdEvicted)
	}
	p.schedule()
}

// admit counts a new worker, and returns why it is needed. The worker may connect, so the grace of others ends.
func (p *pool) admit(w *worker) wire.ColdReason {
	reason := p.census.add(w.key)

	p.mu.Lock()
	defer p.mu.Unlock()
	for p.connected > p.connectedMax {
		p.retireIdle(p.oldestConnected(), wire.ColdConnections)
	}

	refuses := func(idle *worker) bool { return idle.alone && idle.key == w.key }
	if reason == wire.ColdBusy && slices.ContainsFunc(p.idle, refuses) {
		return wire.ColdSetup
	}
	return reason
}

// reload retires the idle workers now, and the busy ones after their runs.
func (p *pool) reload(next *variables) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.variables.Store(next)
	for len(p.idle) > 0 {
		p.retireIdle(0, wire.ColdReload)
	}
}

// evict retires all idle workers, to free their memory.
func (p *pool) evict() {
	p.mu.Lock()
	defer p.mu.Unlock()

	for len(p.idle) > 0 {
		p.retireIdle(0, wire.ColdEvicted)
	}
}

// close retires all idle workers, and waits until all retired ones have exited.
func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	if p.timer != nil {
		p.timer.Stop()
	}
	for len(p.idle) > 0 {
		p.retireIdle(0, wire.ColdIdle)
	}
	p.mu.Unlock()

	p.exiting.Wait()
}

// expire retires the workers that have waited for too long.
func (p *pool) expire() {
	p.mu.Lock()
	defer p.mu.Unlock()

	for len(p.idle) > 0 {
		i, at, reason := p.nextToExpire()
		if time.Now().Before(at) {
			break
		}
		p.retireIdle(i, reason)
	}

	p.wake = time.Time{}
	p.schedule()
}

// The callers of the following methods hold the lock.

// schedule sets the timer, unless it fires early enough.
func (p *pool) schedule() {
	if len(p.idle) == 0 {
		return
	}
	_, at, _ := p.nextToExpire()
	if !p.wake.IsZero() && !at.Before(p.wake) {
		return
	}

	if p.timer != nil {
		p.timer.Stop()
	}
	p.wake = at
	p.timer = time.AfterFunc(time.Until(at), p.expire)
}

func (p *pool) nextToExpire() (i int, at time.Time, reason wire.ColdReason) {
	if p.connected > p.connectedMax {
		i = p.oldestConnected()
		return i, p.idle[i].idleSince.Add(connectedGrace), wire.ColdConnections
	}
	return 0, p.idle[0].idleSince.Add(p.ttl), wire.ColdIdle
}

func (p *pool) oldestConnected() int {
	return slices.IndexFunc(p.idle, func(w *worker) bool { return w.connected })
}

func (p *pool) add(w *worker) {
	w.idleSince = time.Now()
	p.idle = append(p.idle, w)
	p.bytes += w.bytes
	if w.connected {
		p.connected++
	}
}

func (p *pool) remove(i int) *worker {
	w := p.idle[i]
	p.idle = slices.Delete(p.idle, i, i+1)
	p.bytes -= w.bytes
	if w.connected {
		p.connected--
	}
	return w
}

func (p *pool) retireIdle(i int, reason wire.ColdReason) { p.retire(p.remove(i), reason) }

// retire lets a worker exit in the background, so that its exit handlers delay no run.
func (p *pool) retire(w *worker, reason wire.ColdReason) {
	p.census.remove(w.key, reason)
	p.exiting.Go(w.exit)
}
