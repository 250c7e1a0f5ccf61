package exec

import (
	"context"
	"sync/atomic"
)

// erasures keeps the lines of erased runs from reaching the log stream after its purge. The leader purges when each executor
// has confirmed the erasure: see wire.Heartbeat.Erased.
type erasures struct {
	outputs     *heldOutputs
	checkpoints *checkpoints
	confirm     func(mark uint64)

	mark    atomic.Uint64 // of the last erasure that the leader has named
	changed chan struct{} // gets a value when mark has changed
}

// hear drops the outputs of ended attempts if the erasure is new. Leaders of 0.6.0 name none.
func (e *erasures) hear(mark uint64) {
	if mark == 0 || mark == e.mark.Load() {
		return
	}

	for _, h := range e.outputs.list() {
		h.dropIfEnded()
	}

	e.mark.Store(mark)
	signal(e.changed)
}

// run confirms each erasure when none of the dropped lines is on its way, until ctx ends.
func (e *erasures) run(ctx context.Context) {
	for {
		select {
		case <-e.changed:
		case <-ctx.Done():
			return
		}

		mark := e.mark.Load()
		if e.checkpoints.barrier(ctx) == nil {
			e.confirm(mark)
		}
	}
}

func (h *heldOutput) dropIfEnded() {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	if h.out.closed {
		h.drop()
	}
}
