package python

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// appWorkers are the workers of an application. Each serves all tasks. Those of the slots wait for runs without a time
// limit. Its methods are safe for concurrent use.
type appWorkers struct {
	cfg     Config
	census  *census
	places  chan struct{}  // holds a value for each process, until that is dead
	idle    chan appWorker // of the current generation; sent to with mu held
	exiting sync.WaitGroup // retired workers
	runs    atomic.Int64   // in progress, with or without a worker

	mu      sync.Mutex
	current *generation
	standby standby
	closed  bool
}

type appWorker struct {
	*worker
	generation *generation
	isStandby  bool
}

func newAppWorkers(cfg Config, slots, standbySlots int, first *generation, announce func()) *appWorkers {
	return &appWorkers{
		cfg: cfg, census: newCensus(), places: make(chan struct{}, slots), idle: make(chan appWorker, slots+standbySlots),
		current: first, standby: standby{places: make(chan struct{}, standbySlots), announce: announce},
	}
}

func (s *appWorkers) generation() *generation {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// take returns an idle worker, or else a new one. The caller passes it to put or discard.
func (s *appWorkers) take(ctx context.Context) (appWorker, error) {
	beyondSlots := s.runs.Load() > int64(cap(s.places))
	if beyondSlots {
		s.keepStandby()
	}

	select {
	case w := <-s.idle:
		return w, nil
	default:
	}

	if beyondSlots {
		defer s.awaitStandby()()
	}

	select {
	case w := <-s.idle:
		return w, nil
	case s.places <- struct{}{}:
		return s.start(ctx, s.places)
	case <-ctx.Done():
		return appWorker{}, context.Cause(ctx)
	}
}

// start forks a worker for the place that the caller has taken among these.
func (s *appWorkers) start(ctx context.Context, places chan struct{}) (appWorker, error) {
	g := s.join()
	free := func() {
		g.workers.Done()
		<-places
	}

	w, err := g.startWorker(ctx, s.cfg, workerKey{level: LevelNone}, free)
	if err != nil {
		return appWorker{}, err
	}

	w.startedFor = s.census.add(workerKey{})
	return appWorker{worker: w, generation: g, isStandby: places != s.places}, nil
}

// join adds a worker to the count of the current generation, and returns that.
func (s *appWorkers) join() *generation {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.current.workers.Add(1)
	return s.current
}

// startWorker forks a worker, and waits until the application has set it up. It calls free once no such process exists.
func (g *generation) startWorker(ctx context.Context, cfg Config, key workerKey, free func()) (*worker, error) {
	proc, err := forkProcess(g, &workerLimits{Runs: key.runs}, cfg.Logger, free)
	if err != nil {
		free()
		return nil, err
	}

	keepAlive := context.AfterFunc(ctx, proc.kill)
	w := &worker{
		key: key, proc: proc, watchdog: startWatchdog(proc, key.memory, 0), secrets: g.secrets,
		stopMax: cfg.StopMax, exitMax: cfg.ExitMax, ready: true, loadedIn: 1,
	}

	hello, err := w.receive()
	isAlive := keepAlive()
	if err != nil || !isAlive {
		how, _ := proc.exit()
		return nil, fmt.Errorf("the worker ended before its first run: %s", how)
	}

	if hello.Hello != nil && *hello.Hello != "" {
		w.exit() // it prints the traceback
		return nil, errors.New(g.secrets.mask.ErrorText(*hello.Hello))
	}

	proc.pipes.drain() // this output belongs to no run
	w.loaded = time.Now()
	w.usesSentry.Store(hello.Sentry)
	return w, nil
}

// put lets a worker wait for the next run, unless it has an earlier import or is no longer needed.
func (s *appWorkers) put(w appWorker) {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch {
	case s.closed:
		s.discard(w, wire.ColdIdle)
	case w.generation != s.current:
		s.retire(w, wire.ColdReload)
	case w.isStandby && (s.standby.failed || !s.standby.needed):
		s.retire(w, wire.ColdIdle)
	default:
		s.idle <- w
	}
}

// discard kills a worker, unless it has exited.
func (s *appWorkers) discard(w appWorker, reason wire.ColdReason) {
	s.census.remove(workerKey{}, reason)
	w.proc.stop()
}

// replace makes next the generation of all later runs.
func (s *appWorkers) replace(next *generation) {
	s.mu.Lock()
	defer s.mu.Unlock()

	close(s.current.replaced)
	s.current = next
	s.standby.failed = false
	s.retireIdle()
}

// endIdle lets the idle workers exit, and waits for that. It returns false if there were none.
func (s *appWorkers) endIdle() (hadAny bool) {
	var exiting sync.WaitGroup
	defer exiting.Wait()

	for {
		select {
		case w := <-s.idle:
			hadAny = true
			s.census.remove(workerKey{}, wire.ColdReload)
			exiting.Go(w.exit)
		default:
			return hadAny
		}
	}
}

// close lets the idle workers exit, and waits for that.
func (s *appWorkers) close() {
	s.mu.Lock()
	s.closed = true
	s.retireIdle()
	s.mu.Unlock()

	s.exiting.Wait()
}

// The callers of the following methods hold the lock.

func (s *appWorkers) retireIdle() {
	for {
		select {
		case w := <-s.idle:
			s.retire(w, wire.ColdReload)
		default:
			return
		}
	}
}

func (s *appWorkers) retire(w appWorker, reason wire.ColdReason) {
	s.census.remove(workerKey{}, reason)
	s.exiting.Go(w.exit)
}
