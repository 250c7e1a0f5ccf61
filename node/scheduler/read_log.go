package scheduler

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/storage/store"
)

// readLog builds the state from the store and the rest of the log. It refuses a stream
// that is shorter than remembered, has holes, or belongs to another Belfry.
func (f *follower) readLog(ctx context.Context) error {
	begun := time.Now()
	info, err := f.wholeInfo(ctx, f.cfg.LowWater)
	if err != nil {
		return err
	}
	l := f.newLoader(nil)
	if err = l.load(ctx, info.FirstSeq, info.LastSeq); err == nil {
		err = f.checkStreamID(l.state)
	}
	if err != nil {
		l.close()
		return err
	}
	f.cfg.Logger.InfoContext(logging.State(storeTopic), "this node has read the event log", "from", l.from, "seq", l.state.Seq(), "took", time.Since(begun).Round(time.Millisecond))
	f.decider.clock.start(ctx, l.state)
	f.decider.mu.Lock()
	defer f.decider.mu.Unlock()
	f.decider.replace(l.loadedState)
	f.barrier.advance(l.state.Seq())
	return nil
}

func (f *follower) newLoader(open *store.Store) *loader {
	return &loader{cfg: f.cfg, stats: f.stats, fold: f.decider.fold, storeFailed: f.loop.hurry, loadedState: loadedState{store: open}}
}

// wholeInfo returns the stream's state if the stream is complete, at least up to the remembered
// sequence. It asks again while the servers elect a leader, and while it is not certain that a
// leader's copy is damaged. A single node asks once.
func (f *follower) wholeInfo(ctx context.Context, remembered uint64) (info eventlog.Info, err error) {
	var damage eventlog.DamageCheck
	var last error
	err = clock.Until(ctx, followAgainAfter, func() (bool, error) {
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

// reload reads the log again, beside the loop, and replaces a stale state. It waits until the committer has returned its
// commit, and the saver its checkpoint. The loop takes nothing meanwhile.
func (f *follower) reload() {
	d := f.decider
	if d.commits.sending != nil || f.saver.writing || f.reloading {
		return
	}
	if d.store.Err() == nil {
		f.cfg.Logger.Info("the last commits of this node were not stored: it reads the event log again, and callers repeat their requests", "commits", len(d.commits.open))
	}
	f.reloading = true
	f.stats.rebuilding.Store(d.store.Err() != nil)
	d.state.Detach()
	least, l := max(f.received, d.commits.folded), f.newLoader(d.store)
	f.loop.life.Go(func(ctx context.Context) {
		err := clock.Until(ctx, followAgainAfter, func() (bool, error) {
			info, err := f.cfg.Log.Info(ctx)
			if err == nil {
				err = l.load(ctx, info.FirstSeq, max(info.LastSeq, least))
			}
			if errors.Is(err, eventlog.ErrDamaged) {
				return true, err
			}
			return err == nil, nil
		})
		if err == nil {
			err = f.checkStreamID(l.state)
		}
		replaced := make(chan struct{})
		if err == nil {
			f.loop.ack(func() { f.reloaded(l.loadedState); close(replaced) })
		} else if ctx.Err() == nil {
			f.loop.fail(err)
		}
		if f.loop.wait(context.WithoutCancel(ctx), replaced) != nil {
			l.close() // the loop has ended without it
		}
	})
}

// reloaded replaces the stale state by the one that reload has read from the log.
func (f *follower) reloaded(next loadedState) {
	f.reloading = false
	f.cfg.Logger.InfoContext(logging.State(storeTopic), "this node has read the event log", "seq", next.state.Seq())
	f.decider.replace(next)
	f.barrier.advance(next.state.Seq())
	f.decider.watchers.notifyAll()
	f.usersChanged()
	f.followLeader()
}
