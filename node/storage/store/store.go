package store

import (
	"context"
	"errors"

	"github.com/belfryhq/belfry/projection"
)

// ErrClosed is the error of each use of a store after Close.
var ErrClosed = errors.New("the store is closed")

// Store is an open store. It is safe for concurrent use, with one Save at a time.
type Store struct {
	engine engine
}

// engine hides pebbleStore from the packages that import this one. Each of them would compile pebble's generic types again.
type engine interface {
	Rows() projection.Reader
	View(f func(*projection.Snapshot) error) error
	Save(c *projection.Checkpoint) (uint64, error)
	SetBulk(on bool)
	Rewrite(ctx context.Context) error
	Fail(err error)
	Err() error
	Close()
}

// Rows reads the newest rows. Each read sees all checkpoints whose Save has returned.
func (s *Store) Rows() projection.Reader { return s.engine.Rows() }

// View calls f with the rows of this moment. A failed read ends f, and is the error.
func (s *Store) View(f func(*projection.Snapshot) error) (err error) { return s.engine.View(f) }

// Save applies a checkpoint at once, and returns the hash of the state. The rows reach the disk later. If the disk is
// full and so is the memory of the store, the store fails.
func (s *Store) Save(c *projection.Checkpoint) (uint64, error) { return s.engine.Save(c) }

// SaveAll saves a state that has only stored commits, and lets its rows leave memory. Only the state's writer may call it.
func (s *Store) SaveAll(state *projection.State) (hash uint64, err error) {
	c := state.Checkpoint(state.Seq(), state.LastCommit)
	if hash, err = s.Save(c); err == nil {
		c.Evict()
	}
	return hash, err
}

// SetBulk begins or ends a bulk load. Meanwhile the store compacts seldom, so it writes less and scans more slowly.
// End it before you call Rewrite.
func (s *Store) SetBulk(on bool) { s.engine.SetBulk(on) }

// Rewrite returns when no file has a row, or the key of a row, that was deleted or replaced before the call. It writes the
// whole store again, while Save and readers continue. After an error it may be called again.
func (s *Store) Rewrite(ctx context.Context) error { return s.engine.Rewrite(ctx) }

// Fail notes that the store cannot be trusted. The first error counts.
func (s *Store) Fail(err error) { s.engine.Fail(err) }

// Err is why the store has failed, or nil.
func (s *Store) Err() error { return s.engine.Err() }

// Close waits for all readers, and writes the last rows to the disk. It gives up if the disk is full or broken: the log has everything.
func (s *Store) Close() { s.engine.Close() }
