package exec

import (
	"context"
	"sync/atomic"
)

// erasures keeps the lines of erased runs from staying in the log stream. The executor sends no more of them, and tells the
// leader how far its purge must reach: see wire.Heartbeat.Erased.
type erasures struct {
	outputs     *heldOutputs
	checkpoints *checkpoints
	confirm     func(mark, upTo uint64)

	mark      atomic.Uint64 // of the last erasure that the leader has named
	confirmed atomic.Uint64 // follows mark
	changed   chan struct{} // gets a value when mark has changed
}

// hear takes wire.Alive.Erasure. If the erasure is new, it drops the outputs of ended attempts.
func (e *erasures) hear(mark *uint64) {
	if mark == nil {
		return
	}

	if *mark == e.mark.Load() {
		if *mark == e.confirmed.Load() {
			e.outputs.stream.settle() // the next erasure's first purge will remove all output that is stored by now
		}
		return
	}

	if *mark != 0 { // a restore can take the mark back
		e.outputs.dropEnded()
	}

	e.mark.Store(*mark)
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
		upTo, err := e.checkpoints.barrier(ctx)
		if err != nil {
			return
		}

		e.confirm(mark, upTo)
		e.confirmed.Store(mark)
	}
}

// dropEnded lets no chunk pass meanwhile, as each dropped one frees a place in the window.
func (a *heldOutputs) dropEnded() {
	a.stream.sending.Lock()
	defer a.stream.sending.Unlock()

	for _, h := range a.list() {
		h.dropIfEnded()
	}
}

func (h *heldOutput) dropIfEnded() {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	if h.out.closed {
		h.drop()
	}
}
