package isolation

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/leader"
)

const (
	// pingBeats is how long the other NATS servers have to answer. With the 6 beats after which a heartbeat is overdue, a
	// node notices its isolation within 3 s.
	pingBeats = 4
	// externalBeats is how long a node may miss its own heartbeats on an external NATS. Its connection has that long to
	// find another server.
	externalBeats = 12
	// raftBeats is how long a node may know no leader of Raft before that is a problem.
	raftBeats = int(clock.FailoverMax / clock.NodeHeartbeat)

	logTopic = "isolation"
)

var (
	errNoQuorum = errors.New("this node reaches no majority of the nodes, so it may be the isolated one: ask the others for their status, and check the network")
	errNoNATS   = errors.New("this node gets no messages from the external NATS, so it may be the isolated one: check that NATS runs, and the network")
)

// Server is the embedded NATS server: a *broker.Broker.
type Server interface {
	RemoteClients() ([]broker.RemoteClient, error)
	Disconnect(id uint64)
}

// View is what a node knows of its cluster at one moment.
type View struct {
	// Voters are the members that have a vote.
	Voters []string
	// Heartbeats is empty until the node sends its own.
	Heartbeats leader.Status
	// Leader decides, as far as this node has read the log. RaftLeader is "" while Raft knows none.
	Leader, RaftLeader string
}

// Config configures a Watcher.
type Config struct {
	// Node is the name of this node.
	Node  string
	State *State
	View  func() View
	// Server and Ping are nil with an external NATS. Ping is broker.Peers.Ping.
	Server Server
	Ping   func(ctx context.Context, answered func(name string) (enough bool)) error
	// Beat is the interval between two heartbeats.
	Beat   time.Duration
	Logger *slog.Logger
}

// Watcher keeps a State current, and sends clients away while the node is isolated.
type Watcher struct {
	cfg Config

	eviction *lifecycle.Life // nil while the node is not isolated
	logged   bool            // the log says that it is
	// These count beats and not time, so a suspended process does not blame the network.
	withoutOwn, withoutRaft int
}

// NewWatcher returns a Watcher that does nothing before Run.
func NewWatcher(cfg Config) *Watcher { return &Watcher{cfg: cfg} }

// Run watches until ctx ends. The node is not isolated afterwards: one that stops needs its executors' results.
func (w *Watcher) Run(ctx context.Context) {
	defer w.rejoin()

	for clock.Sleep(ctx, w.cfg.Beat) {
		w.runOnce(ctx)
	}
}

func (w *Watcher) runOnce(ctx context.Context) {
	view := w.cfg.View()
	w.cfg.State.problem.Store(new(w.findProblem(view)))

	cause := w.findCause(ctx, view)
	switch {
	case ctx.Err() != nil:
	case cause != nil:
		w.isolate(cause)
	default:
		w.rejoin()
	}

	if len(view.Heartbeats.Nodes) > 0 && ctx.Err() == nil { // a start logs what it waits for
		w.logChange(cause)
	}
}

func (w *Watcher) logChange(cause error) {
	switch {
	case cause != nil && !w.logged:
		w.cfg.Logger.WarnContext(logging.Alarm(logTopic), "this node sends executors and callers to other nodes, as it is cut off from its cluster", "cause", cause)
	case cause == nil && w.logged:
		w.cfg.Logger.InfoContext(logging.State(logTopic), "this node reaches its cluster again")
	}
	w.logged = cause != nil
}

// isolate begins to send clients away, unless that has begun.
func (w *Watcher) isolate(cause error) {
	w.cfg.State.cause.Store(&cause)
	if w.eviction != nil {
		return
	}

	w.eviction = lifecycle.New()
	w.eviction.Go(newEvictor(w.cfg).run)
}

func (w *Watcher) rejoin() {
	w.cfg.State.cause.Store(nil)
	if w.eviction != nil {
		w.eviction.Stop()
		w.eviction = nil
	}
}

// findCause returns why the node is isolated, or nil. An election is no reason: the heartbeats of most nodes go on.
func (w *Watcher) findCause(ctx context.Context, view View) error {
	var alive []string
	for _, node := range view.Heartbeats.Nodes {
		if node.Alive {
			alive = append(alive, node.Name)
		}
	}

	w.withoutOwn++
	if len(view.Heartbeats.Nodes) == 0 || slices.Contains(alive, w.cfg.Node) {
		w.withoutOwn = 0
	}

	switch {
	case slices.Contains(view.Heartbeats.Unreachable, view.Leader):
		return fmt.Errorf("this node cannot reach the leader, node %s, although other nodes do: check the network between the two", view.Leader)
	case w.cfg.Ping == nil && w.withoutOwn > externalBeats:
		return errNoNATS
	case w.cfg.Ping == nil, isMajority(alive, view.Voters), w.reachesMajority(ctx, view.Voters):
		return nil
	}
	return errNoQuorum
}

// reachesMajority asks the NATS servers. A member that starts or stops sends no heartbeats, but its server stores events.
func (w *Watcher) reachesMajority(ctx context.Context, voters []string) bool {
	ctx, cancel := context.WithTimeout(ctx, pingBeats*w.cfg.Beat)
	defer cancel()

	var answered []string
	err := w.cfg.Ping(ctx, func(name string) bool {
		answered = append(answered, name)
		return isMajority(answered, voters)
	})
	if err != nil && !slices.Contains(answered, w.cfg.Node) { // this process stood still, so the silence proves nothing
		return !w.cfg.State.Isolated()
	}
	return err == nil
}

func isMajority(names, voters []string) bool {
	votes := 0
	for _, voter := range voters {
		if slices.Contains(names, voter) {
			votes++
		}
	}
	return votes > len(voters)/2
}

// findProblem returns State.Problem. The other members show it after the name of this node.
func (w *Watcher) findProblem(view View) string {
	var alive []string
	for _, node := range view.Heartbeats.Nodes {
		if node.Alive && !node.Leaving {
			alive = append(alive, node.Name)
		}
	}

	w.withoutRaft++
	if view.RaftLeader != "" || !isMajority(alive, view.Voters) {
		w.withoutRaft = 0
	}

	switch unreachable := view.Heartbeats.Unreachable; {
	case len(unreachable) > 0:
		return fmt.Sprintf("it cannot reach %s, although other nodes do: check the network between them", strings.Join(unreachable, ", "))
	case w.withoutRaft > raftBeats:
		return "it reaches no leader of Raft, although most nodes run: check the network between their --raft-addr"
	}
	return ""
}
