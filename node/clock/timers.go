package clock

import (
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// This file is the table of the timers with which a cluster notices failures.
//
// A short timer takes a pause or a slow disk for a failure, and a long one delays the recovery from a real failure. The
// timers also depend on each other. The test of this package lists the order that they must keep.

// Between nodes. A node scales the heartbeats and Raft's timers with its Config.Idle: see ScaleTimer.
const (
	// NodeHeartbeat is the interval of a node's heartbeats. They also compare the clocks, so a start waits for several.
	NodeHeartbeat = 250 * time.Millisecond
	// NodeSilence is how long a node may be silent before the others show it as down. That starts no election and ends no run.
	NodeSilence = 6 * NodeHeartbeat
	// RaftSilence is how long the leader may be silent before an election. It outlasts the pauses of a busy machine.
	RaftSilence = 2 * time.Second
	// RaftVote is how long that election may take. A vote takes about six fsyncs, so a shorter time elects no leader on a
	// slow disk.
	RaftVote = RaftSilence * 3 / 2
	// RaftElectionMax is the longest time from a leader's death to an election. Raft looks at random intervals of up to twice
	// RaftSilence.
	RaftElectionMax = 3 * RaftSilence

	// StreamElectionMax is the same for the event stream, whose election runs at the same time. nats-server fixes it.
	StreamElectionMax = 9 * time.Second
	// FailoverMax is how long changes wait after the leader's death, on healthy disks. A tied vote adds another election.
	FailoverMax = max(RaftElectionMax, StreamElectionMax) + time.Second

	// RoutePing is how often NATS servers check each other. They disconnect after RoutePingsMax pings without an answer.
	// Until then, a frozen node gets its share of the requests.
	RoutePing     = time.Second
	RoutePingsMax = 2
)

// About slow disks. A node scales all but DiskSlow.
const (
	// DiskProbe is the pause between two fsyncs that measure the disk.
	DiskProbe = 2 * time.Second
	// DiskSlow is the time for an fsync from which a disk is slow. Hard disks and cloud volumes take a tenth of it.
	DiskSlow = 100 * time.Millisecond
	// DiskStalled is how long a single fsync may take before its disk is slow.
	DiskStalled = 30 * time.Second
	// DiskHandover is how long a leader must be much slower than another node before it hands over. If all disks become
	// slow at once, the others have noticed by then.
	DiskHandover = 3 * DiskProbe
	// DiskMemory is how long a node's slowest figure counts against it. So leadership does not follow a disk that is slow
	// now and then.
	DiskMemory = 10 * time.Minute
)

// Between the leader and executors. A node scales all of them.
const (
	// ExecutorHeartbeat is the interval of an executor's heartbeats.
	ExecutorHeartbeat = wire.HeartbeatEvery
	// ExecutorLate is how long an executor may be silent and still get new runs.
	ExecutorLate = 2 * ExecutorHeartbeat
	// ExecutorGone is how long NATS must show that an executor has no connection, before its runs start again. A living
	// executor has reconnected by then.
	ExecutorGone = wire.LostAfter
	// ExecutorTimeout is the default of --executor-timeout: how long an executor that is only silent keeps its runs. It
	// outlasts the pauses of virtual machines. After a power loss, retries start that much later.
	ExecutorTimeout = time.Minute
	// ClientPing is how often a NATS server checks a client. It closes the connection after two pings without an answer.
	ClientPing = 2 * time.Minute
)

// Between callers and nodes.
const (
	// RequestTimeout is how long a node works on a request, or waits for a leader. Most NATS clients give up after 5 s, so they
	// still get a response.
	RequestTimeout = 4 * time.Second
	// ClientRetry is how long a client with several addresses repeats a request. valstorm has the same number.
	ClientRetry = 15 * time.Second
)

// ScaleTimer returns a timer for a node whose Config.Idle is not the default of one second.
func ScaleTimer(timer, idle time.Duration) time.Duration {
	return time.Duration(float64(timer) * idle.Seconds())
}
