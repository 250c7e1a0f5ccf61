package leader

import (
	"context"
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// Bus carries heartbeats.
type Bus interface {
	Publish(subject string, body []byte) error
	// Subscribe calls handle for each message, in order, from one goroutine. It also
	// delivers what this bus publishes.
	Subscribe(subject string, handle func(subject string, body []byte)) (stop func(), err error)
}

// Agreement is what the members agree on: a membership.Cluster.
type Agreement interface {
	State() membership.State
	// Transfer makes another member the leader.
	Transfer(ctx context.Context, to string) error
	// Peers asks all members whether they run. Members that are still starting answer, too. It takes up to a second.
	Peers(ctx context.Context) []membership.Peer
}

// Scheduler is a scheduler.Scheduler.
type Scheduler interface {
	Lead(ctx context.Context)
	HandOver(ctx context.Context) (resume func(), err error)
	// LeaderProcess is the process that decides, or did before it ended; "" if there never was one.
	LeaderProcess() string
	// Done is closed when the scheduler has ended. After that it learns of no other leader.
	Done() <-chan struct{}
}

// Config configures a Keeper. All fields but Isolated and SecretKeys are required.
type Config struct {
	// Node is the name of this node, Process the id of its process.
	Node, Process string
	Bus           Bus
	Agreement     Agreement
	Scheduler     Scheduler
	// Prefix is the first word of the heartbeats' subject.
	Prefix string
	// Beat is the interval between two heartbeats.
	Beat time.Duration
	// ClockOffsetMax is how far a node's clock may be from the median of three or more. If it is
	// further away, the node does not lead.
	ClockOffsetMax time.Duration
	// Ready returns why this node should not lead, or nil if it may.
	Ready func() error
	// Isolated reports whether this node is cut off from its cluster on the Bus. Defaults to never.
	Isolated func() bool
	// SecretKeys returns the ids of this node's keys, and of those that it needs, with "" for any key. Defaults to none.
	SecretKeys func() (own, needed []string)
	// Condition is sent to the other nodes with each heartbeat.
	Condition func() Condition
	// HoldClaims is called with true when this node must not start runs that are due, because
	// its clock is wrong or unchecked. It is called with false when the node may start them again.
	HoldClaims func(hold bool)
	// Clock tells the time of day.
	Clock  func() time.Time
	Logger *slog.Logger
}

const (
	// leaderPoll is how often a node looks who decides.
	leaderPoll = 10 * time.Millisecond
	// gapBeats is how many beats this node's own heartbeats may be missing. After that, the
	// silence of other nodes no longer means that they are dead.
	gapBeats = 3
)

// timeout is how long a node may be silent before it counts as dead.
func (c Config) timeout() time.Duration { return c.Beat * (clock.NodeSilence / clock.NodeHeartbeat) }
