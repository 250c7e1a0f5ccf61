package prepared

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// lockEvery is how often a start looks whether a preparation has ended.
const lockEvery = 100 * time.Millisecond

// Adoption hands a prepared store to a node that starts.
type Adoption struct {
	// StateDir has the node's store, which must be closed.
	StateDir string
	// Waits is called once if the start waits for a preparation.
	Waits func()
	// Replacing is called before the node's store is replaced. After an error that store stays.
	Replacing func() error
	Logger    *slog.Logger
}

// Run puts the prepared store of this release in the place of another release's, and deletes all prepared ones. The caller
// must still check that the store is a prefix of its log. After an error the node can rebuild its store as usual.
func (a Adoption) Run(ctx context.Context) error {
	if found, err := folders(a.StateDir); len(found) == 0 {
		return err
	}

	own := ownFolder(a.StateDir)
	_, missing := os.Stat(own)
	isCurrent := store.OnDisk(a.StateDir).IsCurrent()
	switch {
	case isCurrent && missing != nil:
		return nil // an ordinary restart keeps what is prepared for the next release
	case isCurrent || missing != nil:
		return Discard(a.StateDir)
	}

	unlock, err := a.waitForLock(ctx)
	if err != nil {
		return err
	}
	defer unlock()

	err = a.replace(store.OnDisk(own))
	return errors.Join(err, removeExcept(a.StateDir, ""))
}

// waitForLock waits for a preparation, which ends sooner than a rebuild would.
func (a Adoption) waitForLock(ctx context.Context) (unlock func(), err error) {
	waits := false
	err = clock.Until(ctx, lockEvery, func() (bool, error) {
		var failed error
		unlock, failed = lock(a.StateDir)
		if !errors.Is(failed, ErrRunning) {
			return true, failed
		}

		if !waits {
			waits = true
			a.Waits()
		}
		return false, nil
	})
	return unlock, err
}

func (a Adoption) replace(prepared store.Dir) error {
	seq, err := a.check(prepared)
	if err != nil {
		return err
	}
	if err := a.Replacing(); err != nil {
		return err
	}
	if err := store.OnDisk(a.StateDir).ReplaceWith(prepared); err != nil {
		return err
	}

	a.Logger.Info("the node continues with the prepared store", "seq", seq)
	return nil
}

// check returns the last sequence of a prepared store that is usable.
func (a Adoption) check(prepared store.Dir) (uint64, error) {
	prepared.ReadOnly = true
	opened, err := prepared.Open(a.Logger, func() {})
	if err != nil {
		return 0, fmt.Errorf("open %s: %w", prepared.Path, err)
	}
	defer opened.Close()

	state, err := projection.Open(opened.Rows())
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", prepared.Path, err)
	}

	// An incomplete state lacks what was before its first message, even if this log has that.
	if state.Seq() == 0 || !state.Complete() {
		return 0, errors.New("the preparation was interrupted too early")
	}
	return state.Seq(), nil
}
