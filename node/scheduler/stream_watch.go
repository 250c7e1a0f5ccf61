package scheduler

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/clock"
)

// streamWatch notices that the stream is damaged, or that another process writes to the stream of a single node.
type streamWatch struct {
	cfg     *Config
	stats   *Stats
	loop    *loop
	decider *decider

	damage      eventlog.DamageCheck // whether the stream has holes
	reportedSeq uint64               // the last sequence that the server reported
}

// run checks once a second whether the stream is complete, and, on a single node, whether
// another process writes to it.
func (w *streamWatch) run(ctx context.Context) {
	for clock.Sleep(ctx, w.cfg.Housekeeping) {
		asked := time.Now()
		info, err := w.cfg.Log.Info(ctx)
		switch {
		case err == nil:
			w.stats.logAnswered.Store(asked.UnixMilli())
			w.loop.post(func() { w.check(info, asked) })
		case errors.Is(err, eventlog.ErrDamaged):
			w.loop.fail(err)
			return
		default: // store warns of it
			w.cfg.Logger.Debug("the event log does not answer", "error", err)
		}
	}
}

// check compares what the server says with what this node stored. The answer is older than
// this turn, so it may lack the newest commits. It can be ahead of a single node by one commit at most:
// the one that is being stored.
func (w *streamWatch) check(info eventlog.Info, asked time.Time) {
	damage := w.damage.Confirm(info.Check(0), info.Replicas, asked)
	folded := w.decider.commits.folded
	ours := folded
	if w.decider.commits.sending != nil {
		ours++
	}
	switch {
	case errors.Is(damage, eventlog.ErrUnconfirmed):
		w.cfg.Logger.Warn("a server's copy of the event log looks incomplete: looking again", "error", damage)
	case damage != nil:
		w.loop.fail(damage)
	case !w.cfg.Alone: // other nodes write as well, and a leader that was cut off has old data
	case info.LastSeq < w.reportedSeq:
		w.loop.fail(info.Check(w.reportedSeq))
	case info.LastSeq > ours:
		w.loop.fail(fmt.Errorf("%w: the stream ends at %d, this process's last message is %d", ErrFenced, info.LastSeq, folded))
	}
	w.reportedSeq = info.LastSeq
	w.stats.Messages.Store(info.Messages)
	w.stats.Bytes.Store(info.Bytes)
	w.stats.Replicas.Store(int64(info.Replicas))
}
