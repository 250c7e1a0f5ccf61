package python

import (
	"time"

	measure "github.com/belfryhq/belfry/exec/sys/machine"
)

// FakeFreeMemory puts the runtime on a machine of 1 GiB. Call it before the first run.
func (r *Runtime) FakeFreeMemory(free func() int64) {
	r.memory.read = func() measure.MemoryUse { return measure.MemoryUse{Total: 1 << 30, Headroom: free()} }
}

// ForgetWorkers ends all workers of an idle runtime, so that it is like a new one.
func (r *Runtime) ForgetWorkers() {
	r.loops.reload()
	r.loops.living.Wait()
	r.pool.evict()
	r.pool.exiting.Wait()
	r.pool.census = newCensus()
}

// FakeMemoryClock lets the given time pass between two looks at the free memory. Call it before the first run.
func (r *Runtime) FakeMemoryClock(step time.Duration) {
	var now time.Time
	r.memory.now = func() time.Time {
		now = now.Add(step)
		return now
	}
}

// ErrTimeout makes a run time out, as the cause for which its context ends.
var ErrTimeout = errTimeout

// WithProcessors returns c for a machine with so many processors.
func (c Config) WithProcessors(n int) Config {
	c.processors = n
	return c
}

// RetireStandby acts as if Config.IdleFor had passed without runs beyond the slots.
func (a *App) RetireStandby() { a.workers.retireStandby() }

var LacksConnections = lacksConnections
