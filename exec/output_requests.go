package exec

import (
	"context"
	"encoding/json/v2"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

// outputWaitsMax bounds the requests for output that wait for a change. A node sends one for each attempt with followers.
const outputWaitsMax = 4096

// heldOutputs lists the outputs that an incarnation holds, and answers the nodes' requests for them. It is safe for
// concurrent use.
type heldOutputs struct {
	conn   *connection
	stream *logStream
	life   *lifecycle.Life

	unsaved    chan struct{} // gets a value when an output has changes that no checkpoint has
	removed    chan struct{} // gets a value when an output was dropped
	waits      chan struct{} // has a value for each request that waits
	endedBytes atomic.Int64  // see endedBytesMax

	mu   sync.Mutex // taken after the lock of an output
	byID map[wire.Attempt]*heldOutput
}

func newHeldOutputs(conn *connection, stream *logStream, life *lifecycle.Life) *heldOutputs {
	return &heldOutputs{
		conn: conn, stream: stream, life: life, byID: map[wire.Attempt]*heldOutput{},
		unsaved: make(chan struct{}, 1), removed: make(chan struct{}, 1), waits: make(chan struct{}, outputWaitsMax),
	}
}

// outputOf returns the output of an attempt that begins.
func (a *heldOutputs) outputOf(r *wire.Run) *output {
	o := newOutput(r.OutputLimit)
	o.held = &heldOutput{all: a, id: wire.Attempt{Run: r.Run, Attempt: r.Attempt}, ended: make(chan struct{}), out: o}
	return o
}

func (a *heldOutputs) add(h *heldOutput) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.byID[h.id] = h
}

func (a *heldOutputs) remove(h *heldOutput) {
	a.stream.noteEndedOutput()

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byID[h.id] == h { // after a restore, the same attempt may have begun again
		delete(a.byID, h.id)
	}
	signal(a.removed)
}

func (a *heldOutputs) find(id wire.Attempt) *heldOutput {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.byID[id]
}

func (a *heldOutputs) list() []*heldOutput {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Collect(maps.Values(a.byID))
}

// serve answers requests until ctx ends. It has its own goroutine, so that readers of output delay no run.
func (a *heldOutputs) serve(ctx context.Context) {
	for {
		select {
		case msg := <-a.conn.outputRequests:
			a.handle(msg)
		case <-ctx.Done():
			return
		}
	}
}

func (a *heldOutputs) handle(msg *nats.Msg) {
	var request wire.OutputRequest
	if msg.Reply == "" || json.Unmarshal(msg.Data, &request) != nil {
		return
	}
	if !request.Wait {
		a.answer(msg, request)
		return
	}

	select {
	case a.waits <- struct{}{}:
	default:
		return // the node reads again when its request times out
	}
	a.life.Go(func(ctx context.Context) {
		a.awaitChange(ctx, request)
		<-a.waits
		a.answer(msg, request)
	})
}

// awaitChange looks at the output every liveEvery, so that a follower gets several lines at once.
func (a *heldOutputs) awaitChange(ctx context.Context, request wire.OutputRequest) {
	for range wire.OutputWaitMax / liveEvery {
		if !sleep(ctx, liveEvery) {
			return
		}

		var version uint64
		if h := a.find(request.Attempt); h != nil {
			version = h.currentVersion()
		}
		if version != request.Version {
			return
		}
	}
}

func (a *heldOutputs) answer(msg *nats.Msg, request wire.OutputRequest) {
	if !request.Lines {
		request.After = math.MaxInt
	}

	held := wire.HeldOutput{Attempt: request.Attempt}
	if h := a.find(request.Attempt); h != nil {
		held, _ = h.read(request.After)
	}
	a.conn.publish(msg.Reply, encodeOutput(held))
}

// flush is for an executor that stops. It waits until the log stream has the outputs that are being stored, at most for max.
// Then it publishes all lines that are left, such as those of a report that no leader has stored.
func (a *heldOutputs) flush(ctx context.Context, max time.Duration) (allStored bool) {
	ctx, cancel := context.WithTimeout(ctx, max)
	defer cancel()
	for a.endedBytes.Load() > 0 && ctx.Err() == nil && a.conn.bus.IsConnected() {
		select {
		case <-a.removed:
		case <-ctx.Done():
		}
	}

	left := a.list()
	if a.endedBytes.Load() > 0 {
		a.conn.log.Warn("this executor stops before the output of ended runs is stored, so some of it may be lost", "runs", len(left))
	}
	for _, h := range left {
		h.abandon()
	}
	return len(left) == 0
}
