package prepared

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

const (
	// triesMax is how often a read or a build is tried. The running node may compress, prune or delete a file at any moment.
	triesMax = 3
	// retryPause is the pause between two tries.
	retryPause = 100 * time.Millisecond
)

// ErrNotNeeded says that the node's store is of this release already.
var ErrNotNeeded = errors.New("nothing to prepare")

// errOtherLog says that the prepared store is no prefix of the log.
var errOtherLog = errors.New("the event log was pruned or replaced")

// Config is what Build works with.
type Config struct {
	// StateDir has the node's store, and StreamDir the files of its event stream.
	StateDir, StreamDir string
	// DiskSize is disk.Size.
	DiskSize func(dir string) (total, free int64, err error)
	// Progress is called after each file of the log.
	Progress func(clock.Progress)
	Logger   *slog.Logger
}

// builder has the lock.
type builder struct {
	Config
	dir store.Dir
}

// Build folds the log into the prepared store, and returns its last sequence. It continues an earlier preparation if it can.
// The error may be ErrNotNeeded or ErrRunning. After an interruption the store stays; any other failure deletes it.
func Build(ctx context.Context, cfg Config) (seq uint64, err error) {
	if err := os.MkdirAll(cfg.StateDir, 0o700); err != nil {
		return 0, err
	}
	unlock, err := lock(cfg.StateDir)
	if err != nil {
		return 0, err
	}
	defer unlock()

	if isCurrent(ctx, cfg.StateDir) {
		return 0, ErrNotNeeded
	}

	b := &builder{Config: cfg, dir: store.OnDisk(ownFolder(cfg.StateDir))}
	seq, err = b.build(ctx)
	if err != nil && ctx.Err() == nil {
		return 0, errors.Join(err, remove(b.dir.Path))
	}
	return seq, err
}

// isCurrent is store.Dir.IsCurrent for a store that may be in use.
func isCurrent(ctx context.Context, stateDir string) bool {
	for try := 1; !store.OnDisk(stateDir).IsCurrent(); try++ {
		if try == triesMax || !clock.Sleep(ctx, retryPause) {
			return false
		}
	}
	return true
}

// build continues the prepared store, or else begins again.
func (b *builder) build(ctx context.Context) (uint64, error) {
	if err := removeExcept(b.StateDir, b.dir.Path); err != nil {
		return 0, err
	}

	for try := 1; ; try++ {
		if err := b.checkSpace(b.missingBytes()); err != nil {
			return 0, err
		}

		seq, err := b.continueStore(ctx)
		_, damaged := errors.AsType[*projection.StoreError](err)
		if try == triesMax || !damaged && !errors.Is(err, errOtherLog) {
			return seq, err
		}

		b.Logger.Warn("the prepared store cannot be continued: beginning again", "error", err)
		if err := b.dir.Remove(); err != nil {
			return 0, err
		}
	}
}

// continueStore folds the rest of the log into the prepared store.
func (b *builder) continueStore(ctx context.Context) (uint64, error) {
	opened, err := b.dir.Open(b.Logger, func() {})
	if err != nil {
		return 0, &projection.StoreError{Err: err}
	}
	defer opened.Close()

	state, err := projection.Open(opened.Rows())
	if err != nil {
		return 0, &projection.StoreError{Err: err}
	}
	if err := b.catchUp(ctx, state, opened); err != nil {
		return 0, err
	}

	// Pebble keeps deleted rows, and the node's erasure has not reached this store.
	if state.History().Erased > 0 {
		if err := opened.Rewrite(ctx); err != nil {
			return 0, err
		}
		if err := b.catchUp(ctx, state, opened); err != nil {
			return 0, err
		}
	}

	opened.Close()
	return state.Seq(), opened.Err()
}

// catchUp folds up to the end of the newest file. The start folds what the node appends during that last file.
func (b *builder) catchUp(ctx context.Context, state *projection.State, to *store.Store) error {
	folding := store.NewReplay(state, to, store.ReplayConfig{Fold: fold})
	err := b.foldFiles(ctx, state, folding)

	if _, failed := folding.Finish(); failed != nil || err != nil {
		return cmp.Or(err, failed)
	}
	_, err = to.SaveAll(state)
	return err
}

func (b *builder) foldFiles(ctx context.Context, state *projection.State, folding *store.Replay) error {
	begun := time.Now()
	for files := uint64(1); ; files++ {
		batch, err := b.read(ctx, state)
		if err != nil {
			return err
		}
		if err := b.checkSpace(0); err != nil {
			return err
		}

		for _, stored := range batch.Messages {
			if err := context.Cause(ctx); err != nil {
				return err
			}
			if err := folding.Take(b.message(stored)); err != nil {
				return err
			}
		}

		if batch.Later == 0 {
			return nil
		}
		b.Progress(clock.ProgressAfter(time.Since(begun), files, files+uint64(batch.Later)))
	}
}

// fold refuses a log that breaks a rule. A node must find that itself, since it then stops its claims.
func fold(state *projection.State, m eventlog.Message) ([]eventlog.Event, error) {
	events, objection, err := state.Fold(m)
	if err != nil {
		return nil, fmt.Errorf("message %d: %w", m.Seq, err)
	}
	if objection != nil {
		return nil, fmt.Errorf("the event log breaks a rule (%w): run belfry audit verify, and report what it says", objection)
	}
	return events, nil
}

// read returns the next messages for a state.
func (b *builder) read(ctx context.Context, state *projection.State) (blocks.Batch, error) {
	for try := 1; ; try++ {
		batch, err := b.readOnce(state)
		if err == nil || try == triesMax || !clock.Sleep(ctx, retryPause) {
			return batch, err
		}
	}
}

func (b *builder) readOnce(state *projection.State) (blocks.Batch, error) {
	if state.Seq() == 0 {
		return blocks.ReadBatch(b.StreamDir, 0)
	}

	batch, err := blocks.ReadBatch(b.StreamDir, state.Seq()+1)
	if err != nil && !errors.Is(err, blocks.ErrPurged) {
		return batch, err
	}

	// This comes second, so that it also notices files that were replaced during the preparation.
	last, err := blocks.ReadBatch(b.StreamDir, state.Seq())
	if err != nil && !errors.Is(err, blocks.ErrPurged) {
		return batch, err
	}
	if len(last.Messages) == 0 || b.message(last.Messages[0]).ID != state.LastCommit {
		return batch, errOtherLog
	}
	return batch, nil
}

// message is a commit as eventlog/jetstream delivers it.
func (b *builder) message(stored blocks.Stored) eventlog.Message {
	header, _ := nats.DecodeHeadersMsg(stored.Header) // without an id, the start refuses the store
	node := stored.Subject[bytes.LastIndexByte(stored.Subject, '.')+1:]
	return eventlog.Message{Seq: stored.Seq, Node: string(node), ID: header.Get(nats.MsgIdHdr), Body: stored.Body}
}
