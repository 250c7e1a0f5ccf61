package scheduler

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/retry"
	"github.com/belfryhq/belfry/projection"
)

// readLog builds the state from the last snapshot and the rest of the log. It refuses a stream
// that is shorter than remembered, has holes, or belongs to another Belfry.
func (f *follower) readLog(ctx context.Context) error {
	begun := time.Now()
	state := loadSnapshot(f.cfg)
	remembered := f.cfg.LowWater
	if !f.cfg.DropNewerSnapshot {
		remembered = max(remembered, state.Highest())
	}
	info, err := f.wholeInfo(ctx, remembered)
	if err != nil {
		return err
	}
	state = checkHistory(ctx, f.cfg, state)
	from := state.Seq()
	if err := f.foldTo(ctx, state, info.LastSeq); err != nil {
		return err
	}
	f.cfg.Logger.Info("this node has read the event log", "from", from, "seq", state.Seq(), "took", time.Since(begun).Round(time.Millisecond))
	if err := f.checkStreamID(state); err != nil {
		return err
	}
	f.decider.clock.start(ctx, state)
	f.decider.mu.Lock()
	defer f.decider.mu.Unlock()
	f.decider.replace(state)
	f.barrier.advance(state.Seq())
	return nil
}

// wholeInfo returns the stream's state if the stream is complete, at least up to the remembered
// sequence. It asks again while the servers elect a leader, and while it is not certain that a
// leader's copy is damaged. A single node asks once.
func (f *follower) wholeInfo(ctx context.Context, remembered uint64) (info eventlog.Info, err error) {
	var damage eventlog.DamageCheck
	var last error
	err = retry.Until(ctx, followAgainAfter, func() (bool, error) {
		before := last
		if info, last = f.cfg.Log.Info(ctx); last == nil {
			last = damage.Confirm(info.Check(remembered), info.Replicas, time.Now())
		}
		if last == nil || f.cfg.Alone || errors.Is(last, eventlog.ErrDamaged) {
			return true, last
		}
		if before == nil {
			f.cfg.Logger.Warn("the event log does not answer yet, or looks incomplete: trying again", "error", last)
		}
		return false, nil
	})
	if err != nil {
		err = fmt.Errorf("ask for the event stream's state: %w", cmp.Or(last, err))
	}
	return info, err
}

// errFolded ends a Follow at the last message that is wanted.
var errFolded = errors.New("folded")

// foldTo folds the stored messages into a state, up to a sequence.
func (f *follower) foldTo(ctx context.Context, state *projection.State, last uint64) error {
	next := state.Seq() + 1
	if next > last {
		return nil
	}
	err := f.cfg.Log.Follow(ctx, next, func(m eventlog.Message) error {
		if _, err := f.decider.fold(state, m); err != nil {
			return err
		}
		if m.Seq >= last {
			return errFolded
		}
		return nil
	})
	if errors.Is(err, errFolded) {
		return nil
	}
	return err
}

// reload reads the log again, beside the loop, and replaces a stale state. It waits until the
// committer has returned its commit. The loop takes nothing meanwhile.
func (f *follower) reload() {
	d := f.decider
	if d.commits.sending != nil || f.reloading {
		return
	}
	f.cfg.Logger.Info("the last commits of this node were not stored: it reads the event log again, and callers repeat their requests", "commits", len(d.commits.open))
	f.reloading = true
	f.snapshots.abandon()
	least := max(f.received, d.commits.folded)
	f.loop.life.Go(func(ctx context.Context) {
		state := checkHistory(ctx, f.cfg, loadSnapshot(f.cfg))
		err := retry.Until(ctx, followAgainAfter, func() (bool, error) {
			info, err := f.cfg.Log.Info(ctx)
			if err == nil {
				err = f.foldTo(ctx, state, max(info.LastSeq, least))
			}
			if errors.Is(err, eventlog.ErrDamaged) {
				return true, err
			}
			return err == nil, nil
		})
		if ctx.Err() == nil {
			f.loop.acked <- func() { f.reloaded(state, err) }
		}
	})
}

// reloaded replaces the stale state by the one that reload has read from the log.
func (f *follower) reloaded(state *projection.State, err error) {
	f.reloading = false
	if err == nil {
		err = f.checkStreamID(state)
	}
	if err != nil {
		f.loop.fail(err)
		return
	}
	f.decider.replace(state)
	f.barrier.advance(state.Seq())
	f.decider.watchers.notifyAll()
	f.usersChanged()
	f.followLeader()
}
