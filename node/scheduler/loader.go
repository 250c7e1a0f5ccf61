package scheduler

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// storeTopic joins the lines that begin and end a build of the store. Without it, the log folds the end of a second build.
const storeTopic = "building the store"

// memoryAdvice is for a node that cannot write its store.
const memoryAdvice = "the node keeps all items in memory: give the folder state room, the right to write and no other database, and start the node again"

// CheckStore is an error while the node keeps its whole state in memory.
func (s *Scheduler) CheckStore() error {
	if s.stats.inMemory.Load() {
		return errors.New("the store cannot be written, so " + memoryAdvice)
	}
	return nil
}

// loadedState is a state with its store.
type loadedState struct {
	state *projection.State
	store *store.Store
	saved uint64 // the store has everything up to here
}

// loader makes a state of the store and the rest of the log. If the store cannot be used, it builds another one.
type loader struct {
	loadedState
	cfg         *Config
	stats       *Stats
	fold        func(*projection.State, eventlog.Message) ([]eventlog.Event, error)
	storeFailed func() // for the stores that it opens
	first       uint64 // of the log
	from        uint64 // where the fold began
}

// load folds the log up to a sequence. The error is one of the log; after it, load can go on.
func (l *loader) load(ctx context.Context, first, last uint64) error {
	l.first = first
	err := l.loadAnyhow(ctx, last)
	if errors.Is(err, eventlog.ErrNotFound) {
		if info, failed := l.cfg.Log.Info(ctx); failed == nil && info.FirstSeq > first { // it was purged meanwhile
			return l.load(ctx, info.FirstSeq, max(last, info.LastSeq))
		}
	}
	if err == nil && first > 1 && (!l.state.Complete() || first > l.state.History().Cleared) {
		return fmt.Errorf("%w: it begins at sequence %d, and retention has not pruned the events before that: restore its files or a backup", eventlog.ErrDamaged, first)
	}
	return err
}

// errBehindCut says that a state cannot be continued.
var errBehindCut = errors.New("history was pruned after its last message")

// loadAnyhow tries the store, then an empty one, and then memory.
func (l *loader) loadAnyhow(ctx context.Context, last uint64) error {
	err := l.loadFrom(ctx, l.cfg.Store, last)
	if unusable(err) && !store.DiskFull(err) {
		if errors.Is(err, projection.ErrOtherForm) {
			l.cfg.Logger.Info("another release wrote the store: reading the whole event log instead, once")
		} else if errors.Is(err, errBehindCut) {
			l.cfg.Logger.Info("history was cut while this node was behind: reading the whole event log")
		} else {
			l.cfg.Logger.Warn("the store cannot be used: reading the whole event log instead", "error", err)
		}
		l.close()
		if err = asUnusable(l.cfg.Store.Remove()); err == nil {
			err = l.loadFrom(ctx, l.cfg.Store, last)
		}
	}
	if unusable(err) {
		logging.CannotWrite(l.cfg.Logger, "dir", l.cfg.Store.Path, "error", err, "do", memoryAdvice)
		l.stats.inMemory.Store(true)
		l.close()
		err = l.loadFrom(ctx, store.InMemory(), last)
	}
	return err
}

func unusable(err error) bool {
	_, is := errors.AsType[*projection.StoreError](err)
	return is
}

func asUnusable(err error) error {
	if err == nil || unusable(err) {
		return err
	}
	return &projection.StoreError{Err: err}
}

// close closes the store, and forgets the state.
func (l *loader) close() {
	if l.store != nil {
		l.store.Close()
	}
	l.loadedState = loadedState{}
}

// loadFrom is load with the open store, or else that of a directory. If the error is a StoreError, the store is unusable.
func (l *loader) loadFrom(ctx context.Context, dir store.Dir, last uint64) (err error) {
	if l.store == nil {
		if l.store, err = dir.Open(l.cfg.Logger, l.storeFailed); err != nil {
			return asUnusable(err)
		}
	}
	if err := l.store.Err(); err != nil {
		return asUnusable(err)
	}
	if l.state == nil {
		state, err := projection.Open(l.store.Rows())
		if err != nil {
			return asUnusable(err)
		}
		if err := l.checkHistory(ctx, state, last); err != nil {
			return err
		}
		if state.Seq() == 0 && last > 1 {
			l.cfg.Logger.InfoContext(logging.State(storeTopic), "the store is empty: building it from the event log", "messages", last+1-l.first)
		}
		l.state, l.saved, l.from = state, state.Seq(), max(state.Seq(), l.first-1)
	}
	return l.foldTo(ctx, last)
}

// checkHistory makes sure that the log has the last commit of a stored state. The stream's id does not suffice: a copy of a
// data directory has the same id, but other commits since the copy was started.
func (l *loader) checkHistory(ctx context.Context, state *projection.State, last uint64) error {
	seq := state.Seq()
	if seq == 0 {
		return nil
	}
	if seq < l.first {
		return asUnusable(errBehindCut)
	}
	if seq > last {
		return asUnusable(fmt.Errorf("it has message %d, and the event log ends at %d", seq, last))
	}
	var m eventlog.Message
	err := clock.Until(ctx, followAgainAfter, func() (done bool, err error) { // a change of the stream's leader must not cost the store
		if m, err = l.cfg.Log.Get(ctx, seq); err == nil || l.cfg.Alone || errors.Is(err, eventlog.ErrDamaged) {
			return true, err
		}
		info, _ := l.cfg.Log.Info(ctx) // without an answer, Get is repeated
		return info.FirstSeq > seq, nil
	})
	if err == nil && m.Seq == 0 {
		return eventlog.ErrNotFound
	}
	if err == nil && (m.ID != state.LastCommit || m.ID == "") {
		return asUnusable(fmt.Errorf("it is of another copy of this directory, with another message %d", seq))
	}
	return err
}

// errFolded ends a Follow at the last message that is wanted.
var errFolded = errors.New("folded")

// foldTo folds the stored messages into the state, up to a sequence.
func (l *loader) foldTo(ctx context.Context, last uint64) error {
	if l.state.Seq() >= last {
		return nil
	}
	if seq := l.state.Seq(); seq != 0 && seq+1 < l.first {
		return asUnusable(errBehindCut)
	}

	folding := store.NewReplay(l.state, l.store, store.ReplayConfig{Fold: l.fold, SaveRows: l.cfg.SaveRows})
	meter := l.newMeter(last)
	defer l.cfg.Progress("")

	var unread error
	err := l.cfg.Log.Follow(ctx, max(l.state.Seq()+1, l.first), func(m eventlog.Message) error {
		unread = folding.Take(m)
		if unread != nil || m.Seq >= last {
			return errFolded
		}
		meter.count(ctx, m)
		return nil
	})
	if errors.Is(err, errFolded) {
		err = unread
	}

	saved, failed := folding.Finish()
	l.saved = max(l.saved, saved)
	err = cmp.Or(failed, err)
	if err != nil || unsaved(l.cfg, l.state) == 0 {
		return err
	}

	// The rest of a replay's checkpoint would be too much for one turn of the loop.
	l.saved = l.state.Seq()
	_, err = l.store.SaveAll(l.state)
	return asUnusable(err)
}
