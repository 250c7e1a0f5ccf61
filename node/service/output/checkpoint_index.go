package output

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const (
	// indexAgeMax is how long a node keeps an index. It spans several pages of a search.
	indexAgeMax = 10 * time.Second
	// indexedBytesMax bounds the messages in all indexes of a node. Each read fetches those that do not fit.
	indexedBytesMax = 64 << 20
)

// checkpointIndexes keeps the checkpoints that were just read, since a search reads them for each lost attempt of an executor.
// It is safe for concurrent use.
type checkpointIndexes struct {
	bytes atomic.Int64

	mu        sync.Mutex
	bySubject map[string]*checkpointIndex
}

// checkpointIndex has the oldest checkpoints of an incarnation, by attempt.
type checkpointIndex struct {
	all    *checkpointIndexes
	locked chan struct{} // guards the fields below; readers wait for it only until their deadline

	entries     checkpointEntries
	first, last uint64 // the sequences of its messages; 0 without any
	bytes       int64
	expired     bool
}

// lock returns the index of a subject, which the caller must unlock.
func (a *checkpointIndexes) lock(ctx context.Context, subject string) (*checkpointIndex, error) {
	index := a.findOrMake(subject)
	select {
	case index.locked <- struct{}{}:
		return index, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (a *checkpointIndexes) findOrMake(subject string) *checkpointIndex {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.bySubject[subject] == nil {
		a.bySubject[subject] = &checkpointIndex{all: a, locked: make(chan struct{}, 1), entries: checkpointEntries{}}
		time.AfterFunc(indexAgeMax, func() { a.expire(subject) })
	}
	return a.bySubject[subject]
}

func (a *checkpointIndexes) expire(subject string) {
	a.mu.Lock()
	index := a.bySubject[subject]
	delete(a.bySubject, subject)
	a.mu.Unlock()

	index.locked <- struct{}{}
	defer index.unlock()
	index.clear()
	index.expired = true // a reader may still wait for it
}

func (x *checkpointIndex) unlock() { <-x.locked }

// add takes the message that follows the last one, and reports whether there was room for it.
func (x *checkpointIndex) add(m *jetstream.RawStreamMsg, entries checkpointEntries) bool {
	size := int64(len(m.Data))
	total := x.all.bytes.Add(size)
	if total > indexedBytesMax || x.expired {
		x.all.bytes.Add(-size)
		return false
	}

	for id, list := range entries {
		x.entries[id] = append(x.entries[id], list...)
	}
	if x.first == 0 {
		x.first = m.Sequence
	}
	x.last = m.Sequence
	x.bytes += size
	return true
}

func (x *checkpointIndex) clear() {
	x.all.bytes.Add(-x.bytes)
	clear(x.entries)
	x.first = 0
	x.last = 0
	x.bytes = 0
}
