package python

import (
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// growthPerMS is about how fast a process can fill memory, in bytes. The next look comes before it could pass its limit.
	growthPerMS = 2 << 20
	// lookMin and lookMax bound the pause between two looks at a busy worker.
	lookMin = 10 * time.Millisecond
	lookMax = 250 * time.Millisecond
	// lookIdle is the pause for an idle worker, in which only background threads work.
	lookIdle = 5 * time.Second
)

// watchdog kills a worker if one of its processes exceeds memory_limit, or their number exceeds process_limit. Control groups
// would need rights that most executors do not have, and the kernel's limits count other things: reserved memory, and all
// processes of a user.
type watchdog struct {
	proc      *process
	memory    int64 // 0: no limit
	processes int   // 0: no limit, or the kernel enforces it

	busy     atomic.Bool
	woken    chan struct{}              // gets a value when a run begins
	exceeded atomic.Pointer[wire.Error] // set before the kill
}

// startWatchdog watches a process until it has ended.
func startWatchdog(proc *process, memory int64, processes int) *watchdog {
	d := &watchdog{proc: proc, memory: memory, processes: processes, woken: make(chan struct{}, 1)}
	if memory > 0 || processes > 0 {
		go d.watch()
	}
	return d
}

func (d *watchdog) runBegins() {
	d.busy.Store(true)
	select {
	case d.woken <- struct{}{}:
	default:
	}
}

func (d *watchdog) runEnds() { d.busy.Store(false) }

func (d *watchdog) watch() {
	pause := d.pauseAt(0)
	for d.wait(pause) {
		began := time.Now()
		used, threads := d.measure()

		switch {
		case d.processes > 0 && threads > d.processes:
			d.kill(errorProcesses, processLimitText(d.processes))
		case d.tooMuch(used):
			d.kill(errorMemory, memoryLimitText(d.memory))
		}

		// Large process pools take long to measure.
		pause = max(d.pauseAt(used), min(10*time.Since(began), lookMax))
	}
}

// limitMemory enforces a limit until end is called, in a worker whose runs have different ones. 0 means no limit.
func (d *watchdog) limitMemory(limit int64) (end func()) {
	if limit == 0 {
		return func() {}
	}

	over := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for left := limit; !within(pauseWith(left), over); {
			left = limit + inheritedBy(d.proc.id()) - treeOf(d.proc.id(), 0).largest
			if left < 0 {
				d.kill(errorMemory, memoryLimitText(limit))
				return
			}
		}
	})

	return func() {
		close(over)
		watching.Wait()
	}
}

// measure returns the memory of the largest process. What a worker inherits from its parent does not count against the limit.
func (d *watchdog) measure() (bytes int64, threads int) {
	tree := treeOf(d.proc.id(), d.processes)
	if d.tooMuch(tree.largest) {
		return tree.largest - inheritedBy(d.proc.id()), tree.threads
	}
	return tree.largest, tree.threads
}

func (d *watchdog) tooMuch(bytes int64) bool { return d.memory > 0 && bytes > d.memory }

// wait returns when the next look is due. It returns false once the process has ended.
func (d *watchdog) wait(pause time.Duration) bool {
	if !d.busy.Load() {
		select {
		case <-d.woken:
		case <-d.proc.ended:
		case <-time.After(lookIdle):
		}
	}
	return !within(pause, d.proc.ended)
}

func (d *watchdog) pauseAt(used int64) time.Duration {
	if d.memory == 0 {
		return lookMax
	}
	return pauseWith(d.memory - used)
}

// pauseWith returns the pause before the next look at a process that may still take so many bytes.
func pauseWith(left int64) time.Duration {
	return min(max(milliseconds(left/growthPerMS), lookMin), lookMax)
}

func (d *watchdog) kill(kind, message string) {
	d.exceeded.CompareAndSwap(nil, &wire.Error{Type: kind, Message: message})
	d.proc.kill()
	_ = syscall.Kill(-d.proc.id(), syscall.SIGKILL) // a fork loop or a growing run is faster than the parent
}
