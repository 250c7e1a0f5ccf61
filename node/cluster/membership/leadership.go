package membership

import (
	"context"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/clock"
)

const (
	// retryPause is the pause between two tries of a step that needs a leader.
	retryPause = 50 * time.Millisecond
	// leaderPoll is how often WaitLeader checks.
	leaderPoll = 5 * time.Millisecond
)

// leadership has a context for each term in which this node leads.
type leadership struct {
	life *lifecycle.Life
	raft *raftNode

	mu      sync.Mutex
	term    context.Context //nolint:containedctx // ends with the term; nil while another node leads
	end     context.CancelFunc
	changed chan struct{} // closed, and replaced, at each change
}

func newLeadership(life *lifecycle.Life, raft *raftNode) *leadership {
	return &leadership{life: life, raft: raft, changed: make(chan struct{})}
}

// watch follows what Raft announces, until ctx ends.
func (l *leadership) watch(ctx context.Context) {
	for {
		select {
		case leads := <-l.raft.running.Load().LeaderCh():
			l.set(leads)
		case <-l.raft.stateChanged:
			// Raft announces the loss only after it has stored the new term and its vote. On a slow disk that takes
			// seconds, in which this node would take the event log back from the next leader.
			if !l.raft.isLeader() {
				l.set(false)
			}
		case <-l.raft.blocked.found:
			l.set(false)
			l.raft.replace()
		case <-ctx.Done():
			return
		}
	}
}

// set notes whether this node leads, as Raft announced it. If it is elected twice in a row, the
// first term ends and a second one begins.
func (l *leadership) set(leads bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.term != nil {
		l.end()
		l.term = nil
	}
	if leads {
		l.term, l.end = context.WithCancel(l.life.Context())
	}
	close(l.changed)
	l.changed = make(chan struct{})
}

// await returns the present term or the next one, or nil if ctx ends first.
func (l *leadership) await(ctx context.Context) context.Context {
	for ctx.Err() == nil {
		l.mu.Lock()
		term, changed := l.term, l.changed
		l.mu.Unlock()
		if term != nil && term.Err() == nil {
			return term
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return nil
}

// Lead runs work once in each term in which this node leads, as soon as State holds everything
// that was agreed before the term. The context of work ends with the term. The work of the next
// term begins only after this one has returned. A leader may learn late that it was replaced, so
// work must do no harm if another leader works at the same time.
//
// Lead returns when ctx ends or the Cluster stops, and work has returned.
func (c *Cluster) Lead(ctx context.Context, work func(context.Context)) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer context.AfterFunc(c.life.Context(), stop)()
	for term := c.leading.await(ctx); term != nil; term = c.leading.await(ctx) {
		working, end := context.WithCancel(ctx)
		context.AfterFunc(term, end)
		if clock.Until(working, retryPause, func() (bool, error) { return c.raft.barrier(working) == nil, nil }) == nil {
			work(working)
		}
		select {
		case <-term.Done():
		case <-ctx.Done():
		}
		end()
	}
}

// Leader returns the name of the leader as far as this node knows, or "".
func (c *Cluster) Leader() string {
	name, _ := c.raft.leader()
	return name
}

// IsLeader tells whether this node leads, as far as it knows.
func (c *Cluster) IsLeader() bool { return c.raft.isLeader() }

// WaitLeader returns when there is a leader and State has this start of the node. State then also
// has the present addresses of all members that started before. If this node leads, State is
// current. The error is the cause of ctx if that ends first, ErrStopped after Stop, or that of
// Expulsion if the cluster refuses this node.
func (c *Cluster) WaitLeader(ctx context.Context) error {
	ctx, cancel := c.WhileMember(ctx)
	defer cancel()
	return clock.Until(ctx, leaderPoll, func() (bool, error) {
		if c.State().Members[c.cfg.Name].Start != c.cfg.Self.Start {
			return false, nil
		}
		leader := c.Leader()
		return leader != "" && leader != c.cfg.Name || c.IsLeader() && c.raft.barrier(ctx) == nil, nil
	})
}

// WhileMember returns a context that ends with ctx, when the Cluster stops, or when the cluster
// refuses this node.
func (c *Cluster) WhileMember(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stopped := context.AfterFunc(c.life.Context(), func() { cancel(ErrStopped) })
	expelled := context.AfterFunc(c.registration.member.Context(), func() { cancel(c.Expulsion()) })
	return ctx, func() {
		stopped()
		expelled()
		cancel(nil)
	}
}

// Expelled is closed when the cluster refuses this node. A node without a connection to the others
// learns it when it reaches them again.
func (c *Cluster) Expelled() <-chan struct{} { return c.registration.member.Done() }

// Expulsion returns why the cluster refuses this node, or nil if it does not. The error is
// ErrRefused, or ErrMixed if all nodes that answer run a release that cannot work with this one.
// After ErrMixed this node is still a member.
func (c *Cluster) Expulsion() error { return c.registration.member.Err() }

// Transfer makes the named member the leader, or any other member for "". It works on the
// leader only. If the named member leads already, it does nothing. It also succeeds if this node
// loses its lead meanwhile for another reason, so look who leads afterwards.
func (c *Cluster) Transfer(ctx context.Context, to string) error { return c.raft.transfer(ctx, to) }
