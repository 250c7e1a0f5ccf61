package store

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/belfryhq/belfry/projection"
)

// flushEvents is after how many events the rows go to the disk at the latest. A start folds as many in a fifth of a second.
const flushEvents = 20_000

// pebbleStore implements Store, which documents the exported methods.
type pebbleStore struct {
	dir         Dir
	logger      *slog.Logger
	db          *pebble.DB
	compactions *compactions
	opened      atomic.Bool
	stalled     atomic.Bool // pebble takes no more rows until the disk has taken some
	finder      finder
	batch       batch
	unflushed   int           // events
	full        chan struct{} // takes a value while the disk is full

	onFailure func()
	failure   atomic.Pointer[error]
	failed    chan struct{} // closed with the first failure

	mu     sync.Mutex
	closed bool
	users  sync.WaitGroup // pebble panics if it is used after its Close
}

func (s *pebbleStore) Fail(err error) {
	if s.failure.CompareAndSwap(nil, &err) {
		close(s.failed)
		s.onFailure()
	}
}

func (s *pebbleStore) Err() error {
	if err := s.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// use keeps the store open until users.Done.
func (s *pebbleStore) use() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return ErrClosed
	}
	s.users.Add(1)
	return nil
}

func (s *pebbleStore) Save(c *projection.Checkpoint) (uint64, error) {
	if err := s.Err(); err != nil {
		return 0, err
	}
	if err := s.use(); err != nil {
		return 0, err
	}
	saved := make(chan uint64, 1)
	go func() { // pebble cannot give up a write that waits
		defer s.users.Done()
		saved <- s.save(c)
	}()
	select {
	case hash := <-saved:
		return hash, s.Err()
	case <-s.failed:
		return 0, s.Err()
	}
}

func (s *pebbleStore) save(c *projection.Checkpoint) uint64 {
	hash, err := c.Write(&s.batch)
	if err == nil {
		err = s.batch.apply(s.db)
		s.finder.reset()
		s.compactions.saved()
	}
	if s.unflushed += c.Load.Events; err == nil && s.unflushed >= flushEvents {
		s.unflushed = 0
		_, err = s.db.AsyncFlush()
	}
	if err != nil {
		s.Fail(err)
	}
	return hash
}

func (s *pebbleStore) SetBulk(on bool) { s.compactions.setBulk(on) }

func (s *pebbleStore) Close() {
	s.mu.Lock()
	again := s.closed
	s.closed = true
	s.mu.Unlock()
	if again {
		return
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.users.Wait()
		s.finder.reset()
		if flushed, err := s.db.AsyncFlush(); err == nil {
			select {
			case <-flushed:
			case <-s.failed:
			}
		}
		_ = s.db.Close() // the next Open finds out what the disk has
	}()
	for {
		select {
		case <-done:
			return
		case <-s.full:
			return
		case <-time.After(roomEvery):
			if s.Err() != nil && s.stalled.Load() { // a Save waits for a disk that has failed
				return
			}
		}
	}
}
