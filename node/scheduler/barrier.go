package scheduler

import (
	"context"
	"sync"
)

// barrier makes reads current. It asks the stream's leader for the last sequence, and waits until
// this node has folded it. Reads that come at the same time share one question. It is safe for
// concurrent use.
type barrier struct {
	cfg  *Config
	loop *loop

	mu      sync.Mutex
	seq     uint64 // everything up to here is folded
	waiting []waitingFor
	asking  bool
	next    *question // for the reads that came after the last question was sent
}

// waitingFor is a reader that waits for a sequence.
type waitingFor struct {
	seq  uint64
	done chan struct{}
}

// question asks for the last sequence, for all readers that came before it was sent.
type question struct {
	done chan struct{} // closed when seq or err is set
	seq  uint64
	err  error
}

// advance notes that everything up to seq is in the state.
func (b *barrier) advance(seq uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.seq = max(b.seq, seq)
	still := b.waiting[:0]
	for _, w := range b.waiting {
		if w.seq <= seq {
			close(w.done)
		} else {
			still = append(still, w)
		}
	}
	b.waiting = still
}

// reached is closed when everything up to seq is in the state. Readers of one sequence share a channel, so those that give
// up on an idle log leave nothing behind.
func (b *barrier) reached(seq uint64) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, w := range b.waiting {
		if w.seq == seq {
			return w.done
		}
	}

	done := make(chan struct{})
	if seq <= b.seq {
		close(done)
	} else {
		b.waiting = append(b.waiting, waitingFor{seq, done})
	}
	return done
}

// catchUp returns when this node has folded everything that was stored before the call. A single
// node always has.
func (b *barrier) catchUp(ctx context.Context) error {
	if b.cfg.Alone {
		return nil
	}
	q := b.ask()
	if err := b.loop.wait(ctx, q.done); err != nil {
		return err
	}
	if q.err != nil {
		return q.err
	}
	return b.loop.wait(ctx, b.reached(q.seq))
}

// ask joins the next question. If none is being answered, it is sent at once.
func (b *barrier) ask() *question {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next == nil {
		b.next = &question{done: make(chan struct{})}
	}
	q := b.next
	if !b.asking {
		b.asking = true
		b.loop.life.Go(b.answer)
	}
	return q
}

// answer sends questions while there are any.
func (b *barrier) answer(ctx context.Context) {
	for {
		b.mu.Lock()
		q := b.next
		b.next = nil
		b.asking = q != nil
		b.mu.Unlock()
		if q == nil {
			return
		}
		q.seq, q.err = b.lastSeq(ctx)
		close(q.done)
	}
}

// lastSeq asks for the last sequence of the stream. The readers share the answer, so no reader's context may end it.
func (b *barrier) lastSeq(ctx context.Context) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, infoMax)
	defer cancel()
	info, err := b.cfg.Log.Info(ctx)
	return info.LastSeq, err
}
