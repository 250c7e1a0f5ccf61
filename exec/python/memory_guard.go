package python

import (
	"maps"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"

	measure "github.com/belfryhq/belfry/exec/internal/resources"
)

const (
	// Memory is short below a sixteenth of the total, within these bounds. That leaves time to measure the runs twice.
	shortPart     = 16
	shortBytesMin = 64 << 20
	shortBytesMax = 512 << 20
	// harmlessGrowthBytes is about what a small run needs. It may have that much, however short memory is.
	harmlessGrowthBytes = 8 << 20
	// fillersMax is how many processes the guard expects to fill memory at full speed. More would cost too many looks.
	fillersMax = 4
	// guardLookMin bounds the pause between two looks at the free memory.
	guardLookMin = 5 * time.Millisecond
)

// memoryGuard stops the largest run before the machine or the cgroup runs out of memory. The kernel would kill a single
// process without a reason that the run could report, or on Kubernetes the whole container.
//
// Little free memory is not enough, since a machine may work like that for months. The guard waits until half of the rest
// is gone too, and stops a run only if the runs have taken most of that half.
type memoryGuard struct {
	read      func() measure.Memory
	evictIdle func()
	woken     chan struct{} // gets a value when a run begins
	closed    chan struct{}
	close     func()

	shortage *shortage // nil while there is enough memory; belongs to watch

	mu   sync.Mutex
	busy map[*worker]bool
}

// shortage is a measurement from a time at which memory was short, in bytes.
type shortage struct{ free, ofRuns int64 }

func startMemoryGuard(evictIdle func()) *memoryGuard {
	closed := make(chan struct{})
	g := &memoryGuard{
		read:      func() measure.Memory { return measure.ReadMemory(os.DirFS("/")) },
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
		if within(min(max(untilHalf, guardLookMin), lookMax), g.closed) {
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

func (g *memoryGuard) look(memory measure.Memory) {
	free := memory.Headroom
	if free >= min(max(memory.Total/shortPart, shortBytesMin), shortBytesMax) {
		g.shortage = nil
		return
	}

	before := g.shortage
	if before != nil && before.free/2 <= free && free <= 2*before.free {
		return // measuring the runs walks all their pages
	}

	g.evictIdle()
	largest, ofLargest, ofRuns := g.measureRuns()
	g.shortage = &shortage{free: free, ofRuns: ofRuns}
	if before == nil || free > before.free {
		return
	}

	if ofRuns-before.ofRuns > max((before.free-free)/2, harmlessGrowthBytes) {
		largest.watchdog.kill(errorMemory, memoryShortText(ofLargest, memory.Total))
	}
}

// measureRuns counts each shared page once. largest is nil only if ofAll is 0.
func (g *memoryGuard) measureRuns() (largest *worker, ofLargest, ofAll int64) {
	for _, w := range g.busyWorkers() {
		bytes := treeOf(w.proc.id(), 0).proportional()
		ofAll += bytes
		if bytes > ofLargest {
			largest = w
			ofLargest = bytes
		}
	}
	return largest, ofLargest, ofAll
}
