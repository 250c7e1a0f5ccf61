package python

import (
	"maps"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"

	measure "github.com/belfryhq/belfry/exec/sys/machine"
)

const (
	// Memory is short below a sixteenth of the total, within these bounds.
	shortPart     = 16
	shortBytesMin = 64 << 20
	shortBytesMax = 512 << 20
	// watchBytes is the free memory below which the guard measures the runs, even if memory is not short yet.
	watchBytes = 256 << 20
	// stopTime is how long a busy machine may take to notice a run, kill it and free its memory.
	stopTime = 40 * time.Millisecond
	// stopBytesMax bounds the memory that is held back for that time, since a run that grows fast may still fit.
	stopBytesMax = 96 << 20
	// harmlessGrowthBytes is about what a small run needs. It may have that much, however short memory is.
	harmlessGrowthBytes = 8 << 20
	// fillersMax is how many processes the guard expects to fill memory at full speed. More would cost too many looks.
	fillersMax = 4
	// guardLookMin and guardLookMax bound the pause between two looks at the free memory.
	guardLookMin = 5 * time.Millisecond
	guardLookMax = 2 * time.Second
)

// memoryGuard stops the largest run before the machine or the cgroup runs out of memory. The kernel would kill a single
// process without a reason that the run could report, or on Kubernetes the whole container.
//
// Little free memory is not enough, since a machine may work like that for months. The guard waits until half of the rest
// is gone too, and stops a run only if the runs have taken most of that half. It acts earlier if the rest would not
// last for stopTime.
type memoryGuard struct {
	read      func() measure.MemoryUse
	now       func() time.Time
	evictIdle func()
	woken     chan struct{} // gets a value when a run begins
	closed    chan struct{}
	close     func()

	shortage *shortage // nil while there is enough memory; belongs to watch

	mu   sync.Mutex
	busy map[*worker]bool
}

// shortage is a measurement from a time at which memory was short, or nearly so.
type shortage struct {
	at           time.Time
	free, ofRuns int64 // bytes
}

// urgent reports whether the free memory would be gone within stopTime, at the rate since this measurement.
func (s *shortage) urgent(free int64, now time.Time) bool {
	lost := s.free - free
	if free >= stopBytesMax || lost <= 2*harmlessGrowthBytes {
		return false
	}

	secondsLeft := now.Sub(s.at).Seconds() * float64(free) / float64(lost)
	return secondsLeft < stopTime.Seconds()
}

func startMemoryGuard(evictIdle func()) *memoryGuard {
	closed := make(chan struct{})
	g := &memoryGuard{
		read:      func() measure.MemoryUse { return measure.ReadMemory(os.DirFS("/")) },
		now:       time.Now,
		evictIdle: evictIdle,
		woken:     make(chan struct{}, 1),
		closed:    closed,
		close:     sync.OnceFunc(func() { close(closed) }),
		busy:      map[*worker]bool{},
	}

	go g.watch()
	return g
}

func (g *memoryGuard) runBegins(w *worker) {
	g.mu.Lock()
	g.busy[w] = true
	g.mu.Unlock()

	select {
	case g.woken <- struct{}{}:
	default:
	}
}

func (g *memoryGuard) runEnds(w *worker) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.busy, w)
}

func (g *memoryGuard) busyWorkers() []*worker {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Collect(maps.Keys(g.busy))
}

func (g *memoryGuard) watch() {
	bytesPerMS := growthPerMS * int64(min(runtime.GOMAXPROCS(0), fillersMax))

	for g.awaitRun() {
		memory := g.read()
		g.look(memory)

		untilHalf := milliseconds(memory.Headroom / 2 / bytesPerMS)
		if within(min(max(untilHalf, guardLookMin), guardLookMax), g.closed) {
			return
		}
	}
}

// awaitRun returns false if the guard is closed first.
func (g *memoryGuard) awaitRun() bool {
	if len(g.busyWorkers()) > 0 {
		return true
	}

	select {
	case <-g.woken:
		return true
	case <-g.closed:
		return false
	}
}

func (g *memoryGuard) look(memory measure.MemoryUse) {
	now := g.now()
	free := memory.Headroom
	short := min(max(memory.Total/shortPart, shortBytesMin), shortBytesMax)
	if free >= max(short, watchBytes) {
		g.shortage = nil
		return
	}

	before := g.shortage
	isFirst := before == nil || free > 2*before.free
	becameShort := free < short && (isFirst || before.free >= short)
	halved := !isFirst && free < before.free/2
	urgent := !isFirst && before.urgent(free, now)

	if becameShort || halved || urgent {
		g.evictIdle()
	} else if !isFirst {
		return
	}

	runs := g.busyWorkers()
	largest, ofLargest, ofRuns := measureRuns(runs)
	g.shortage = &shortage{at: now, free: free, ofRuns: ofRuns}

	runsOut := urgent || halved && free < short/2
	if runsOut && ofRuns-before.ofRuns > max((before.free-free)/2, harmlessGrowthBytes) {
		largest.watchdog.kill(errorMemory, memoryShortText(ofLargest, memory.Total, len(runs)))
	}
}

// memoryOf counts each shared page once. Only a worker with subprocesses needs the slow walk over its pages for that.
func memoryOf(worker int) int64 {
	tree := treeOf(worker, 0)
	if len(tree.members) > 1 {
		return tree.proportional()
	}
	return max(tree.largest-inheritedBy(worker), 0)
}

// measureRuns returns a nil worker only if ofAll is 0.
func measureRuns(runs []*worker) (largest *worker, ofLargest, ofAll int64) {
	for _, w := range runs {
		bytes := memoryOf(w.proc.id())
		ofAll += bytes
		if bytes > ofLargest {
			largest = w
			ofLargest = bytes
		}
	}
	return largest, ofLargest, ofAll
}
