package python

import (
	"context"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/sys/machine"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// crewLookEvery is how often a run that waits for a worker asks whether a new one is better.
	crewLookEvery = 10 * time.Millisecond
	// crewMeasureOver is long enough for the kernel's counters, which have steps of 10 ms.
	crewMeasureOver = 200 * time.Millisecond
	// crewWaitMax bounds the wait for workers that load slowly. The leader takes an attempt for hung 30 s after its timeout.
	crewWaitMax = 5 * time.Second
	// computingPart is the least part of the processors that workers use if they compute: a quarter. The node needs much of the rest.
	computingPart = 4
)

// crews lets a run wait for a busy worker where a new one would add no throughput, but only memory. That concerns machines
// with fewer processors than exec.BaseSlotsMin. It is safe for concurrent use.
type crews struct {
	processors int
	pool       *pool
	read       func([]*worker) usage // tests replace the machine

	mu    sync.Mutex
	byKey map[workerKey]*crew // only keys with runs
}

// crew is the runs of one key, and the workers that they have used.
type crew struct {
	key     workerKey
	running int
	waiting []chan struct{} // the longest waiting run first; closed when it may run
	workers []*worker
	usage   usage // the last reading; zero if none is of these workers
}

// usage is a reading of the processors.
type usage struct {
	at      time.Time
	machine machine.Processors
	workers time.Duration
}

// load is how long a worker took to load its first function, and when that ended.
type load struct {
	took  time.Duration
	ended time.Time
}

func newCrews(processors int, pool *pool) *crews {
	return &crews{processors: processors, pool: pool, read: readUsage, byKey: map[workerKey]*crew{}}
}

func readUsage(workers []*worker) usage {
	u := usage{at: time.Now(), machine: machine.ReadProcessors(os.DirFS("/"))}
	for _, w := range workers {
		select {
		case <-w.proc.forked:
			_, used, _ := statOf(w.proc.pid)
			u.workers += used
		default:
		}
	}
	return u
}

// mayWait excludes the runs of schedules, which should be on time.
func mayWait(spec *wire.RunSpec) bool {
	return spec.Start == wire.StartInTurn && !spec.Fresh && spec.Source.Kind != "trigger"
}

// join returns when a run should take an idle worker or start one, or when ctx ends. The caller calls leave after it has
// released the worker.
func (s *crews) join(ctx context.Context, key workerKey, mayWait bool) *crew {
	s.mu.Lock()
	defer s.mu.Unlock()

	c := s.byKey[key]
	if c == nil {
		c = &crew{key: key}
		s.byKey[key] = c
	}

	if c.running+len(c.waiting) >= exec.BaseSlotsMin { // the user has asked for more slots, or long runs have added them
		c.admit(len(c.waiting))
	}
	if mayWait && c.running < exec.BaseSlotsMin && (len(c.waiting) > 0 || s.vacancies(c) <= 0) {
		s.wait(ctx, c)
	} else {
		c.running++
	}
	return c
}

// use notes the worker of a run.
func (s *crews) use(c *crew, w *worker) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if !slices.Contains(c.workers, w) {
		c.workers = slices.DeleteFunc(c.workers, func(old *worker) bool { return old.proc.hasEnded() })
		c.workers = append(c.workers, w)
		c.usage = usage{}
	}
}

func (s *crews) leave(c *crew) {
	s.mu.Lock()
	defer s.mu.Unlock()

	c.running--
	if len(c.waiting) > 0 {
		c.admit(s.vacancies(c))
	}
	if c.running == 0 {
		delete(s.byKey, c.key)
	}
}

// The callers of the following methods hold the lock.

// vacancies is how many more runs find an idle worker, or a processor without one.
func (s *crews) vacancies(c *crew) int {
	return max(s.processors, s.pool.census.count(c.key)) - c.running
}

// wait returns when the run counts as running. It releases the lock meanwhile.
func (s *crews) wait(ctx context.Context, c *crew) {
	since := time.Now()
	turn := make(chan struct{})
	c.waiting = append(c.waiting, turn)

	look := time.NewTicker(crewLookEvery)
	defer look.Stop()

	for slices.Contains(c.waiting, turn) {
		if now := time.Now(); ctx.Err() != nil || c.isOverdue(since, now) || s.needsMore(c, now) {
			c.admit(len(c.waiting))
			return
		}

		s.mu.Unlock()
		select {
		case <-turn:
		case <-look.C:
		case <-ctx.Done():
		}
		s.mu.Lock()
	}
}

// needsMore says that the processors have had time to spare, or that the workers have mostly waited.
func (s *crews) needsMore(c *crew, now time.Time) bool {
	before := c.usage
	if now.Sub(before.at) < crewMeasureOver {
		return false
	}

	c.usage = s.read(c.workers)
	if before.at.IsZero() {
		return false
	}

	available := c.usage.at.Sub(before.at) * time.Duration(s.processors)
	return !c.usage.machine.SaturatedSince(before.machine) || c.usage.workers-before.workers < available/computingPart
}

// isOverdue says that a run has waited for loaded workers as long as a new one takes to load.
func (c *crew) isOverdue(since, now time.Time) bool {
	if now.Sub(since) >= crewWaitMax {
		return true
	}
	return slices.ContainsFunc(c.workers, func(w *worker) bool {
		first := w.firstLoad.Load()
		return first != nil && min(now.Sub(since), now.Sub(first.ended)) >= first.took
	})
}

// admit lets up to n waiting runs continue.
func (c *crew) admit(n int) {
	for ; n > 0 && len(c.waiting) > 0; n-- {
		close(c.waiting[0])
		c.waiting = c.waiting[1:]
		c.running++
	}
}
