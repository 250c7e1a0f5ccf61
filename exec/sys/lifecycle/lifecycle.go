// Package lifecycle ends the goroutines of a part of the program together with that part.
//
// Each part that runs goroutines has a Life as a named field. Its own Start returns when the part is ready, and its own Stop
// calls Life.Stop, so that it waits for the goroutines and may be called twice.
package lifecycle

import (
	"context"
	"errors"
	"sync"
)

// ErrStopped is the cause of a life that Stop has ended.
var ErrStopped = errors.New("stopped")

// Life is the life of a part. All methods are safe for concurrent use.
type Life struct {
	ctx context.Context //nolint:containedctx // it is what ends
	end context.CancelCauseFunc

	mu    sync.Mutex // so that no goroutine begins while Stop waits
	tasks sync.WaitGroup
}

// New begins a life. It lasts until End or Stop.
func New() *Life {
	l := new(Life)
	l.ctx, l.end = context.WithCancelCause(context.Background())
	return l
}

// Go runs task on a goroutine. The task must return soon after its context ends, as Stop waits for it. After the end of the
// life, Go does nothing.
func (l *Life) Go(task func(context.Context)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ctx.Err() == nil {
		l.tasks.Go(func() { task(l.ctx) })
	}
}

// Context ends with the life. Its cause is that of the end.
func (l *Life) Context() context.Context { return l.ctx }

// End ends the life and does not wait for its tasks, so a task may call it. Only the first cause counts.
func (l *Life) End(cause error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.end(cause)
}

// Done is closed when the life has ended. Tasks may still be returning.
func (l *Life) Done() <-chan struct{} { return l.ctx.Done() }

// Err returns why the life has ended by itself. It is nil before the end, and after a Stop.
func (l *Life) Err() error {
	if err := context.Cause(l.ctx); !errors.Is(err, ErrStopped) {
		return err
	}
	return nil
}

// Stop ends the life, and returns when all its tasks have returned. It may be called several times.
func (l *Life) Stop() {
	l.End(ErrStopped)
	l.tasks.Wait()
}
