package scheduler

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/projection"
)

// follower folds the messages of the stream into the state, and does what waits for them.
type follower struct {
	cfg        *Config
	stats      *Stats
	loop       *loop
	decider    *decider
	attempts   *attempts
	dispatcher *dispatcher
	barrier    *barrier
	saver      *saver

	received  uint64 // the last message that the stream brought: a reload reads at least to here
	reloading bool   // the log is being read again, since the state is stale
}

// run brings every message of the stream to the loop.
func (f *follower) run(ctx context.Context) {
	from := f.stats.LastSeq.Load() + 1
	_ = clock.Until(ctx, followAgainAfter, func() (bool, error) { // it ends with ctx
		err := f.cfg.Log.Follow(ctx, from, func(m eventlog.Message) error {
			select {
			case f.loop.stream <- func() { f.followed(m) }:
				from = m.Seq + 1
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
		switch {
		case ctx.Err() != nil:
		case errors.Is(err, eventlog.ErrDamaged):
			f.loop.fail(err)
		case errors.Is(err, eventlog.ErrNotFound):
			f.missed(ctx, from)
			from = max(from, f.stats.LastSeq.Load()+1)
		default:
			f.cfg.Logger.Warn("the event log cannot be followed: trying again", "from", from, "error", err)
		}
		return false, nil
	})
}

// missed has the store built anew, since a cut has purged a message that this node has not folded.
func (f *follower) missed(ctx context.Context, seq uint64) {
	rebuild := func() {
		if f.decider.commits.folded < seq {
			f.decider.store.Fail(errBehindCut)
		}
	}
	select {
	case f.loop.stream <- rebuild:
	case <-ctx.Done():
	}
}

// take brings one message to the loop, and returns when it is folded.
func (f *follower) take(ctx context.Context, m eventlog.Message) error {
	if err := f.loop.run(ctx, func() { f.followed(m) }); err != nil {
		return err
	}
	return f.loop.err()
}

// takeNext takes the message that came before the election of a single node, which follows no stream: its former
// process had sent it.
func (f *follower) takeNext(ctx context.Context) error {
	m, err := f.cfg.Log.Get(ctx, f.stats.LastSeq.Load()+1)
	if err != nil {
		return err
	}
	return f.take(ctx, m)
}

// followed takes the next message of the stream. They come in order and without gaps.
func (f *follower) followed(m eventlog.Message) {
	f.received = max(f.received, m.Seq)
	d := f.decider
	switch {
	case d.stale, m.Seq <= d.commits.folded:
	case d.commits.sending != nil && d.commits.sending.id == m.ID:
		f.stored(d.commits.sending, 0) // the acknowledgement comes later, or never
	case len(d.commits.open) > 0:
		d.stale = true // another node was elected
	default:
		f.fold(m)
	}
}

// fold folds a message that this process did not decide.
func (f *follower) fold(m eventlog.Message) {
	d := f.decider
	before := d.state.Cluster().Leader
	d.cutForAudit()
	events, err := d.fold(d.state, m)
	if err == nil {
		err = f.checkStreamID(d.state)
	}
	if err != nil {
		f.loop.fail(err)
		return
	}
	f.advance(m.Seq, m.ID, events)
	d.applied(events)
	if d.state.Cluster().Leader != before {
		f.followLeader()
	}
}

// stored does what waited for a commit of this process: replies, runs and notifications go out.
func (f *follower) stored(c *commit, took time.Duration) {
	d := f.decider
	if c != d.commits.sending {
		return // the stream brought it earlier
	}
	d.commits.stored(took)
	if f.cfg.Stored != nil {
		f.cfg.Stored(d.state, c.events, time.Since(c.sealed))
	}

	f.advance(c.seq, c.id, c.events) // first, so that LastSeq includes the commit when its caller has the reply
	close(c.done)
	f.attempts.stored(c)
}

// advance notes that everything up to a message is folded, and does what waited for that.
func (f *follower) advance(seq uint64, commit string, events []eventlog.Event) {
	f.decider.advance(seq, commit)
	f.barrier.advance(seq)
	f.decider.watchers.notify(events)
	for n := range events {
		if events[n].Entity == eventlog.EntityUser {
			f.usersChanged()
		}
	}
}

func (f *follower) usersChanged() {
	if f.cfg.UsersChanged != nil {
		f.cfg.UsersChanged()
	}
}

// followLeader begins to decide, or ends it, after an election.
func (f *follower) followLeader() {
	if err := f.decider.leadership.follow(f.decider.state.Cluster().Leader); err != nil {
		f.loop.fail(err)
	}
	f.dispatcher.restart()
}

// checkStreamID returns ErrForeign if another Belfry made the stream. An empty one has no name yet.
func (f *follower) checkStreamID(state *projection.State) error {
	if found := state.Cluster().Stream; found != "" && found != f.cfg.Stream {
		return fmt.Errorf("%w: %w: it is stream %s, not %s, which this node knows: if new nodes have adopted it, retire this one; otherwise put the right files back", eventlog.ErrDamaged, ErrForeign, found, f.cfg.Stream)
	}
	return nil
}
