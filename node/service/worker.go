package service

import (
	"context"
	"strings"
	"sync"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/service/budget"
)

const (
	// waitingBytesMax bounds the requests that wait for a worker, with callOverhead for each.
	waitingBytesMax = 64 << 20
	callOverhead    = 512
)

// call is a request for a worker.
type call struct {
	caller string // see callerOf
	size   int    // bytes of its message
	do     func()
	refuse func(stopping bool) // instead of do
	memory *budget.Lease       // see charged
}

// callerOf identifies a connection by the subject of its replies. Only the last word differs
// between requests.
func callerOf(reply string) string {
	if last := strings.LastIndexByte(reply, '.'); last > strings.IndexByte(reply, '.') {
		return reply[:last]
	}
	return reply
}

// workers carry out calls, a limited number at a time. While all are busy, calls wait, and callers
// take turns. So a caller with many requests delays another by one call at most.
type workers struct {
	life   *lifecycle.Life
	mu     sync.Mutex
	more   int // workers that may be started
	closed bool
	// idle are the workers without a call. They stay, as a new goroutine would have to grow its stack again.
	idle []chan call
	// turns are the callers with waiting calls, in order. Invariant: empty while a worker is idle or may be started.
	turns   []*waitingCalls
	waiting map[string]*waitingCalls
	bytes   int // of the calls that wait
}

// waitingCalls are the waiting calls of one caller.
type waitingCalls struct {
	calls []call // the oldest first, at least one
	bytes int
}

func newWorkers(life *lifecycle.Life, most int) *workers {
	return &workers{life: life, more: most, waiting: map[string]*waitingCalls{}}
}

// take gives a call to a worker, or queues it. It does not block. If the queue is full, it refuses
// the newest call of the caller with the most bytes in it.
func (w *workers) take(c call) {
	w.mu.Lock()
	switch {
	case w.closed:
		w.mu.Unlock()
		c.refuse(true)
		return
	case len(w.idle) > 0:
		last := len(w.idle) - 1
		w.idle[last] <- c
		w.idle = w.idle[:last]
	case w.more > 0:
		w.more--
		w.life.Go(func(context.Context) { w.work(c) })
	default:
		w.wait(c)
		if w.bytes > waitingBytesMax {
			c = w.tooMuch()
			w.mu.Unlock()
			c.refuse(false)
			return
		}
	}
	w.mu.Unlock()
}

// wait queues a call. The lock is held.
func (w *workers) wait(c call) {
	of := w.waiting[c.caller]
	if of == nil {
		of = &waitingCalls{}
		w.waiting[c.caller] = of
		w.turns = append(w.turns, of)
	}
	of.calls = append(of.calls, c)
	of.bytes += c.size + callOverhead
	w.bytes += c.size + callOverhead
}

// tooMuch removes the newest call of the caller with most bytes. The lock is held.
func (w *workers) tooMuch() call {
	most := w.largestTurn()
	return w.remove(most, len(w.turns[most].calls)-1)
}

// largestTurn returns the position of the caller with most bytes. The lock is held.
func (w *workers) largestTurn() int {
	most := 0
	for n, of := range w.turns {
		if of.bytes > w.turns[most].bytes {
			most = n
		}
	}
	return most
}

// evictFor refuses a queued call, if its caller has more bytes in the queue than the caller of c would have.
func (w *workers) evictFor(c call) (evicted bool) {
	w.mu.Lock()
	own := c.size + callOverhead
	if of := w.waiting[c.caller]; of != nil {
		own += of.bytes
	}
	if len(w.turns) == 0 || w.turns[w.largestTurn()].bytes <= own {
		w.mu.Unlock()
		return false
	}

	newest := w.tooMuch()
	w.mu.Unlock()

	newest.refuse(false)
	return true
}

// remove removes a call from the queue. The lock is held.
func (w *workers) remove(turn, n int) call {
	of := w.turns[turn]
	c := of.calls[n]
	of.calls[n] = call{}
	if n == 0 {
		of.calls = of.calls[1:]
	} else {
		of.calls = of.calls[:n]
	}
	of.bytes -= c.size + callOverhead
	w.bytes -= c.size + callOverhead
	if len(of.calls) == 0 {
		delete(w.waiting, c.caller)
		w.turns = append(w.turns[:turn], w.turns[turn+1:]...)
	}
	return c
}

// work carries out calls until the workers are closed.
func (w *workers) work(c call) {
	inbox := make(chan call, 1)
	for open := true; open; c, open = <-inbox {
		c.do()
		w.next(inbox)
	}
}

// next gives a worker the next call, notes that it is idle, or ends it.
func (w *workers) next(inbox chan call) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		close(inbox)
		return
	}
	if len(w.turns) == 0 {
		w.idle = append(w.idle, inbox)
		return
	}
	of := w.turns[0]
	inbox <- w.remove(0, 0)
	if len(of.calls) > 0 {
		w.turns = append(w.turns[1:], of)
	}
}

// busy says whether any call waits for a worker.
func (w *workers) busy() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.turns) > 0
}

// close refuses waiting and future calls. Workers end after their current call. Call it once.
func (w *workers) close() {
	w.mu.Lock()
	w.closed = true
	turns := w.turns
	for _, inbox := range w.idle {
		close(inbox)
	}
	w.turns, w.waiting, w.bytes, w.idle = nil, nil, 0, nil
	w.mu.Unlock()
	for _, of := range turns {
		for _, c := range of.calls {
			c.refuse(true)
		}
	}
}
