package scheduler

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
)

// committer appends commits to the log, one after the other, and the elections of this node: see elect.
type committer struct {
	cfg      *Config
	stats    *Stats
	loop     *loop
	decider  *decider
	follower *follower
	sealed   chan sealed // has room for one, and one is sent at a time
}

// sealed is a commit, and the message that it must follow: the last one that this process has folded.
type sealed struct {
	c     *commit
	after uint64
}

// send hands the next commit over if the committer is idle. The loop calls it.
func (w *committer) send() {
	if w.decider.isStale() {
		return
	}
	if c := w.decider.commits.next(time.Now()); c != nil {
		w.decider.digest()
		w.sealed <- sealed{c, w.decider.commits.folded}
	}
}

// run stores one commit at a time.
func (w *committer) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case m := <-w.sealed:
			c, body, begun := m.c, m.c.closed, time.Now()
			err := w.store(ctx, m.after, c.id, body)
			switch {
			case errors.Is(err, errTaken) && !w.cfg.Alone:
				w.loop.ack(func() { w.decider.lost(c) })
			case errors.Is(err, errTaken):
				w.loop.fail(fmt.Errorf("%w (%w)", ErrFenced, err))
				return
			case err != nil:
				return // ctx ended
			default:
				took := time.Since(begun)
				w.loop.ack(func() { w.follower.stored(c, took) })
				w.feed(m.after+1, c.events, body)
			}
		}
	}
}

// feed hands a stored commit to Config.Feed.
func (w *committer) feed(seq uint64, events []eventlog.Event, body []byte) {
	if w.cfg.Feed != nil {
		w.cfg.Feed(seq, events, body)
	}
}

// errTaken says that another message has the place of a commit in the stream.
var errTaken = errors.New("another message holds the commit's place")

const (
	// unknownAfter is how long a commit may take before the node is not ready: an orderly change of
	// the stream's leader takes less.
	unknownAfter = time.Second
	// storeWarnAfter is how long a commit may take before the log says so: the servers
	// need some seconds to elect another leader.
	storeWarnAfter = 5 * time.Second
	// topicStore is what the log calls the storing of commits.
	topicStore = "store"
)

// store appends a commit after a message, and repeats the append until its outcome is known: it is
// stored, or another message has its place (errTaken). An unknown outcome is not a failure.
func (w *committer) store(ctx context.Context, after uint64, id string, body []byte) error {
	begun, warned := time.Now(), false
	err := clock.Backoff(ctx, 10*time.Millisecond, appendBackoffMax, func() (bool, error) {
		err := w.cfg.Log.Append(ctx, w.cfg.Node, after, id, body)
		if errors.Is(err, eventlog.ErrOccupied) {
			err = w.findCopy(ctx, after+1, id)
		}
		if err == nil || errors.Is(err, errTaken) {
			return true, err
		}
		if time.Since(begun) > unknownAfter {
			w.stats.unknownSince.CompareAndSwap(0, time.Now().UnixMilli())
		}
		if time.Since(begun) > storeWarnAfter {
			warned = true
			w.cfg.Logger.WarnContext(logging.Alarm(topicStore), "changes cannot be stored, and wait: the event log does not confirm them", "error", err)
		}
		return false, nil
	})
	w.stats.unknownSince.Store(0)
	if warned && ctx.Err() == nil {
		w.cfg.Logger.InfoContext(logging.State(topicStore), "the event log answers again")
	}
	if err != nil {
		return err
	}
	w.stats.Commits.Add(1)
	w.stats.CommitBytes.Add(uint64(len(body)))
	if w.cfg.Acknowledged != nil {
		w.cfg.Acknowledged(after + 1)
	}
	return nil
}

// findCopy looks at the message in the place of a commit. It is this very commit if an
// acknowledgement was lost; else the error is errTaken.
func (w *committer) findCopy(ctx context.Context, seq uint64, id string) error {
	m, err := w.cfg.Log.Get(ctx, seq)
	switch {
	case err != nil:
		return fmt.Errorf("look at message %d: %w", seq, err)
	case m.ID == id:
		return nil
	}
	return fmt.Errorf("%w: message %d", errTaken, seq)
}
