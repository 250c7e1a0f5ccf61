// Package scheduler follows the event log. On the leader it also decides commands, stores what it decides, and gives runs
// to executors.
//
// One goroutine, the loop, decides everything in memory. The state is ahead of the log by the open
// commits, so whatever leaves the package (a reply, a run, an acknowledgement) waits until the commits
// that it rests on are stored.
//
//	Do, reports, timers ──▶ loop: decide a command, apply its events ──▶ the open commit gathers them
//	                         ▲                                              │ one at a time
//	   replies, runs,        │                                              ▼
//	   acknowledgements ◀── stored ◀── committer: append, and repeat until the outcome is known
//
// # Where to read
//
// New (scheduler.go) puts the parts together, and Start has them run.
//
// A create comes in by Scheduler.Do (part.go). The loop takes it in its next turn (turn.go), decides it (request.go)
// and sends the commit to the committer (committer.go). Do returns when the commit is stored (follow.go).
//
// A due item is found by the loop's timer (turn.go) and moves to the pool of its function (pools.go). The
// dispatcher claims it for an executor (dispatcher.go), and the attempt is sent when the claim is stored (attempt.go).
// The executor's report ends the attempt (report.go).
//
// # Types
//
// Each type owns its data, and uses only types above it in this list. The parts of the decider do not know it: they get the
// state as an argument.
//
//	loop         the queues of functions for the loop, and the lives of all goroutines
//	barrier      how far this node has folded the stream, for reads that must be current
//	decider      the state with its lock: it decides commands and applies events
//	  commits      the open commits, in their order
//	  checkpoints  changes of the state on their way into the store
//	  fair.Queue   the jobs that are due, and whose turn it is
//	  runWatchers  callers that wait for events of a run
//	  clockWatch   whether the clock is behind the log
//	  leadership   whether this process was elected, and whether it hands over
//	requests     what callers ask for, and which errors they get
//	executors    the executors that live, and messages to them
//	attempts     the open attempts: how they are sent, canceled and ended
//	dispatcher   which executor gets a job, which attempts it has, and whether it is lost
//	hashes       comparisons of the state with that of other nodes
//	historian    seals, marks and cuts the log
//	saver        writes checkpoints to the store
//	loader       makes a state of the store and the rest of the log
//	meter        reports how far the loader has come
//	follower     reads the log, and does what waits for a message to be stored
//	streamWatch  whether the stream is damaged
//	committer    appends commits and elections
//	turns        what the loop does in a turn
//	inbound      messages from executors and other nodes
//	Scheduler    what other packages call
//
// # Several nodes
//
// Each node folds every message of the stream (follow.go), so it answers reads and can lead at once. One node leads: its
// election is a message of the stream, and from there on it decides (leader.go).
//
// Each append expects the last message of the stream to be the one that this process folded last. So a former leader
// stores nothing after the election of the next one. It then follows that one; if it had open commits, it first reads the
// log again (read_log.go). No lease and no clock is part of this.
//
// An answer that stores nothing is confirmed instead: the node catches up with the stream, and looks whether it still
// leads (request.go).
//
// # Start and stop
//
// Two lives end one after the other. With the first one, no more work comes in, and the loop takes its last turn. The
// committer has the second one, since that turn stores what is open.
//
// # Concurrency
//
// Exported methods are safe for concurrent use. The loop alone writes the state, under a lock that
// readers share.
package scheduler
