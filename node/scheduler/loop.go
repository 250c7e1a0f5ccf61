package scheduler

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
)

// loop has the queues of functions that run one after the other, in one goroutine: see turns. They alone change the state.
// Other goroutines hand them over with run and post.
type loop struct {
	inbox   chan func()   // from callers and executors
	stream  chan func()   // for messages of the event stream
	acked   chan func()   // from the committer, the saver and reloads: taken also while the loop takes nothing else
	hurried chan struct{} // wakes the loop when a caller begins to wait for a commit

	// life is that of all goroutines except the committer. After its end the loop only stores what is open.
	life *lifecycle.Life
	// storing is the life of the committer. It ends after the loop's last turn, when nothing is decided any more.
	storing *lifecycle.Life
	failure atomic.Pointer[error] // see fail
}

func newLoop() *loop {
	return &loop{
		inbox: make(chan func(), inboxLength), stream: make(chan func(), streamLength), acked: make(chan func(), ackedLength),
		hurried: make(chan struct{}, 1), life: lifecycle.New(), storing: lifecycle.New(),
	}
}

// fail ends the scheduler by itself. The first error counts, also if it comes while the scheduler stops: a damaged state
// must not be saved.
func (l *loop) fail(err error) {
	l.failure.CompareAndSwap(nil, &err)
	l.life.End(err)
}

// err is why the scheduler has ended by itself; nil otherwise.
func (l *loop) err() error {
	if err := l.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// ack gives the loop f, also while it takes nothing else. After the loop's end f is dropped.
func (l *loop) ack(f func()) {
	select {
	case l.acked <- f:
	case <-l.storing.Context().Done():
	}
}

// hurry wakes the loop, which then sends a commit that gathers results.
func (l *loop) hurry() {
	select {
	case l.hurried <- struct{}{}:
	default:
	}
}

// post puts f into the loop's inbox, and does not wait until it has run. If the inbox is full, it
// waits for room.
func (l *loop) post(f func()) {
	select {
	case l.inbox <- f:
	case <-l.storing.Done():
	}
}

// Why run has no result.
var (
	// errStopping: the function never runs, as the loop has ended.
	errStopping = errors.New("the node is stopping, and did not take the request")
	// errOverloaded: the function never runs, as the loop had no room for it in time.
	errOverloaded = errors.New("the node is overloaded or its log does not answer, and did not take the request")
	// errNoResult: the function may run later.
	errNoResult = errors.New("the node did not finish the request in time")
)

// run returns when f has run. After errStopping and errOverloaded, f never runs. After errNoResult it
// may run later: then the caller must not read what f writes.
func (l *loop) run(ctx context.Context, f func()) error {
	returned := make(chan bool, 1) // false after a panic
	call := func() {
		ok := false
		defer func() { returned <- ok }()
		f()
		ok = true
	}
	select {
	case <-l.storing.Done():
		return errStopping
	default:
	}
	select {
	case l.inbox <- call:
	case <-ctx.Done():
		return errOverloaded
	case <-l.storing.Done():
		return errStopping
	}
	select {
	case ok := <-returned:
		if ok {
			return nil
		}
		return errNotStored // the turn discards the state, with all that f has decided
	case <-ctx.Done():
	case <-l.storing.Done():
	}
	return errNoResult
}

// wait returns when done is closed, or with the reason why it waits no longer.
func (l *loop) wait(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
	case <-ctx.Done():
	case <-l.storing.Done():
	}
	select {
	case <-done: // also in the last moment
		return nil
	default:
		return cmp.Or(ctx.Err(), ErrStopped)
	}
}

// background runs f outside of the loop. Its context ends after limit.
func (l *loop) background(limit time.Duration, f func(context.Context)) {
	l.life.Go(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		f(ctx)
	})
}
