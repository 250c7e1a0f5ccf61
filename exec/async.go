package exec

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/exec/sys/machine"
	"github.com/belfryhq/belfry/exec/wire"
)

// An async attempt has RunSpec.RunsPerWorker. It takes no slot, and starts at once: node/scheduler/async.go keeps the bounds.

const (
	// extraAsyncWorkers is how many workers such attempts may have beyond one for each base slot. They serve further
	// functions and users, and the separated runs of a lost worker.
	extraAsyncWorkers = 32
	// asyncWorkerBytes is the free memory for which an executor offers one such worker.
	asyncWorkerBytes = 128 << 20
)

func isAsync(r *wire.Run) bool { return r.RunsPerWorker > 0 }

// asyncWorkers is wire.Async.Workers. The number falls as these workers take memory, but never below the base slots.
func asyncWorkers(base int, memory machine.MemoryUse) int {
	free := memory.Available - memory.Total/reservedPart
	return min(max(base, slotsIn(free, asyncWorkerBytes)), base+extraAsyncWorkers)
}

// runAsync executes an async attempt, without a series.
func (s *slots) runAsync(ctx context.Context, a *attempt) {
	began := time.Now()
	alone := &series{slots: s}

	callbacks := alone.begin(ctx, a)
	callbacks.Series = nil
	alone.end(s.runtime.Run(ctx, &a.run.RunSpec, callbacks), began)
}
