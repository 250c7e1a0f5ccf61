package store

import (
	"cmp"
	"runtime/debug"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// This file folds many messages of the log into a store, for a state that nothing else uses meanwhile.

const (
	// defaultRows and saveBytes bound a checkpoint as in a serving node.
	defaultRows = 4000
	saveBytes   = 4 << 20
	// A replay's checkpoints are larger by bulkScale, since no request waits for them. A job that begins and ends within one
	// is written once, and never read. That takes up to 300 MB more, so it needs a limit of the heap above bulkHeapMin.
	bulkScale   = 4
	bulkHeapMin = 512 << 20
)

// ReplayConfig says how a Replay folds.
type ReplayConfig struct {
	// Fold folds one message into the state.
	Fold func(*projection.State, eventlog.Message) ([]eventlog.Event, error)
	// SaveRows is after how many used rows a serving node saves them. Defaults to 4,000.
	SaveRows int
}

// Replay writes each checkpoint while it folds the messages of the next one. One goroutine uses it.
type Replay struct {
	cfg   ReplayConfig
	full  projection.Load // of a checkpoint
	state *projection.State
	store *Store

	writing *projection.Checkpoint // the store is writing it; nil between two writes
	written chan error
	saved   uint64
}

// NewReplay returns a Replay that continues a state of a store. Call Finish before anything else uses either.
func NewReplay(state *projection.State, to *Store, cfg ReplayConfig) *Replay {
	scale := 1
	if debug.SetMemoryLimit(-1) > bulkHeapMin { // -1 only reads the limit
		scale = bulkScale
	}
	full := projection.Load{Rows: scale * cmp.Or(cfg.SaveRows, defaultRows), Bytes: scale * saveBytes}

	to.SetBulk(true)
	return &Replay{cfg: cfg, full: full, state: state, store: to, written: make(chan error, 1)}
}

// Take folds the next message. The error is a *projection.StoreError if the store has failed.
func (r *Replay) Take(m eventlog.Message) (err error) {
	defer projection.Recover(&err)

	if _, err := r.cfg.Fold(r.state, m); err != nil {
		return err
	}
	if load := r.state.Unsaved(); load.Rows < r.full.Rows && load.Bytes < r.full.Bytes {
		return nil
	}
	if err := r.wait(); err != nil {
		return err
	}

	next := r.state.Checkpoint(r.state.Seq(), r.state.LastCommit)
	r.writing = next
	go func() {
		_, err := r.store.Save(next)
		r.written <- err
	}()
	return nil
}

// Finish ends the replay, and returns the sequence of its last checkpoint; 0 if there was none. Later messages are only
// in the state.
func (r *Replay) Finish() (saved uint64, err error) {
	err = r.wait()
	r.store.SetBulk(false)
	return r.saved, err
}

// wait waits for the checkpoint that is being written.
func (r *Replay) wait() error {
	done := r.writing
	if done == nil {
		return nil
	}

	r.writing = nil
	if err := <-r.written; err != nil {
		return &projection.StoreError{Err: err}
	}

	done.Evict()
	r.saved = done.Seq
	return nil
}
