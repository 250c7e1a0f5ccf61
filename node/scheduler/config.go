package scheduler

import (
	"context"
	"log/slog"
	"math"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// Bus carries messages to and from executors and other nodes: a NATS connection, or a simulation.
type Bus interface {
	Publish(subject string, body []byte) error
	Request(ctx context.Context, subject string, body []byte) ([]byte, error)
	// Subscribe calls handle for each message, in order, from one goroutine.
	Subscribe(subject string, handle func(subject string, body []byte)) (stop func(), err error)
}

// Config is what a Scheduler works with.
type Config struct {
	// Node is the name of this node.
	Node string
	// Process names this process; a new one for each start.
	Process string
	// Version of the program, for the log.
	Version string
	// Log is the event stream.
	Log eventlog.Log
	// Alone says that no other node writes to the stream. Then it is not followed, a message
	// of another writer is damage, and the node decides from its start on.
	Alone bool
	// Stream is the id that the stream must have. If the stream is empty and LowWater is 0, its
	// first message gets this id.
	Stream string
	// LowWater is a sequence that the stream is known to have reached.
	LowWater uint64
	// EventLevel returns the highest level of events that all members read, and the members that keep it from rising. The loop
	// calls it for each command, so it must be fast. Defaults to eventlog.Schema.
	EventLevel func() (level int, old []string)
	// Acknowledged is called with each sequence that the log has acknowledged, before the scheduler
	// acts on it. It is called from several goroutines, and must be fast. It may be nil.
	Acknowledged func(seq uint64)
	// LastAcknowledged is the last sequence that the former process of a single node has passed to Acknowledged. That process
	// has sent no run of a later commit. Defaults to 0: unknown.
	LastAcknowledged uint64
	// Feed is called with each commit that this node has stored. It is called from several goroutines and
	// must not block. It may keep the events and their JSON, which are read-only. It may be nil.
	Feed func(seq uint64, events []eventlog.Event, body []byte)
	// Stored is called with the events of each commit that this node has stored, in order, with
	// the state and how long the log took. The loop calls it: it must be fast, and keep nothing
	// of its arguments. It may be nil.
	Stored func(state *projection.State, events []eventlog.Event, took time.Duration)
	// UsersChanged is called after the state has got stored events of users, whichever node decided them. The loop calls it:
	// it must not block. It may be nil.
	UsersChanged func()
	Bus          Bus
	// Prefix of the subjects on it. Defaults to wire.DefaultPrefix.
	Prefix wire.Prefix
	// Store is where the state is kept. Defaults to memory.
	Store store.Dir
	// SaveRows is after how many used rows they go to the store. Defaults to 4,000: the loop copies them in a few milliseconds.
	SaveRows int
	// Progress is called every few seconds while the scheduler builds its store, with a text such as "40%, about 2m0s left",
	// and at the end with "". Defaults to doing nothing.
	Progress func(text string)
	// Purge removes the messages before a sequence from the stream. After an error it is called again. If it is nil, a cut
	// leaves them there.
	Purge func(ctx context.Context, before uint64) error
	// CutGrace is how much history each cut leaves. Defaults to projection.RequestMemory.
	CutGrace time.Duration
	// PadBytes is how much padding fills the stream's last file before a mark. Defaults to none.
	PadBytes int
	// Room returns how many bytes a sweep may write while the disk is full. It must be fast. Defaults to no limit.
	Room func() int64
	// Doubt returns the highest projection.State.Doubt of the other members, and whose it is. It must be fast. Defaults to 0.
	Doubt func() (seq uint64, node string)
	// Isolated reports whether this node is cut off from its cluster. It sends its executors away then, so their silence
	// proves nothing. It must be fast. Defaults to never.
	Isolated func() bool
	// LoadsApp reports whether this node still imports its own application. It must be fast. Defaults to never.
	LoadsApp func() bool
	// Roster is what the last start has given to SaveRoster. It may be empty.
	Roster []byte
	// SaveRoster stores the versions of tasks that the executors have. It is called outside the loop. Defaults to doing nothing.
	SaveRoster func(content []byte) error
	// AuditEvery is after how many messages nodes compare their states. Defaults to 4,096.
	AuditEvery uint64
	// Housekeeping is how often the scheduler looks for lost executors, jumps of the clock and
	// damage of the stream. Defaults to 1 s. It also bounds the delay after the machine has slept, since timers count
	// only the time in which it is awake.
	Housekeeping time.Duration
	// HeartbeatEvery is the interval of executors' heartbeats. An executor is lost after five missed ones, if a request to
	// it on the Bus fails with nats.ErrNoResponders. Defaults to wire.HeartbeatEvery.
	HeartbeatEvery time.Duration
	// ExecutorTimeout is the silence after which any other executor is lost. Defaults to 60 heartbeats.
	ExecutorTimeout time.Duration
	// MayHideExecutors reports whether a NATS server is out of reach and may still run. Then nats.ErrNoResponders proves
	// nothing. It is called outside the loop, and may take a second. Defaults to never.
	MayHideExecutors func(context.Context) bool
	// Clock tells the time of day by which things are due. Defaults to time.Now.
	Clock func() time.Time
	// Zones finds the time zones of triggers. Defaults to the database of the machine.
	Zones command.Zones
	// Site is the address of the web page, such as http://127.0.0.1:8420. Rules see links to it.
	Site string
	// SecretsKey decrypts stored secrets. Defaults to no key.
	SecretsKey *secretkey.Ring
	// Files stores or reads a chunk of a file for an attempt, outside of the loop. After unavailable or timeout, the executor
	// asks again. If it is nil, runs have no files.
	Files func(context.Context, command.RunningAttempt, wire.FileRequest) (wire.FileResult, error)
	// Enqueue carries out a request of the Python client for an attempt, outside of the loop, and returns the response.
	// After unavailable or timeout, the executor asks again. If it is nil, the client uses HTTP.
	Enqueue func(context.Context, command.RunningAttempt, wire.Item) ([]byte, error)
	// Logger defaults to slog.Default.
	Logger *slog.Logger
}

// WithDefaults fills absent fields.
func (c Config) WithDefaults() Config {
	if c.Store.FS == nil {
		c.Store = store.InMemory()
	}
	if c.SaveRows == 0 {
		c.SaveRows = 4000
	}
	if c.Progress == nil {
		c.Progress = func(string) {}
	}
	if c.CutGrace == 0 {
		c.CutGrace = projection.RequestMemory
	}
	if c.Room == nil {
		c.Room = func() int64 { return math.MaxInt64 }
	}
	if c.Doubt == nil {
		c.Doubt = func() (uint64, string) { return 0, "" }
	}
	if c.Isolated == nil {
		c.Isolated = func() bool { return false }
	}
	if c.LoadsApp == nil {
		c.LoadsApp = func() bool { return false }
	}
	if c.SaveRoster == nil {
		c.SaveRoster = func([]byte) error { return nil }
	}
	if c.AuditEvery == 0 {
		c.AuditEvery = 4096
	}
	if c.Housekeeping == 0 {
		c.Housekeeping = time.Second
	}
	if c.HeartbeatEvery == 0 {
		c.HeartbeatEvery = wire.HeartbeatEvery
	}
	if c.ExecutorTimeout == 0 {
		c.ExecutorTimeout = c.scaled(clock.ExecutorTimeout)
	}
	if c.MayHideExecutors == nil {
		c.MayHideExecutors = func(context.Context) bool { return false }
	}
	if c.EventLevel == nil {
		c.EventLevel = func() (int, []string) { return eventlog.Schema(), nil }
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.Zones == nil {
		c.Zones = new(zone.Database).Load
	}
	if c.SecretsKey == nil {
		c.SecretsKey = new(secretkey.Ring)
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	return c
}

// audits says whether the nodes compare their states at a sequence.
func (c Config) audits(seq uint64) bool { return !c.Alone && seq != 0 && seq%c.AuditEvery == 0 }

// scaled returns one of the executors' timers for this HeartbeatEvery.
func (c Config) scaled(timer time.Duration) time.Duration {
	return timer / clock.ExecutorHeartbeat * c.HeartbeatEvery
}

// lateAfter is the silence after which an executor gets no new runs.
func (c Config) lateAfter() time.Duration { return c.scaled(clock.ExecutorLate) }

// lostAfter is the silence after which an executor no longer counts as alive. It may keep its runs: see silence.go.
func (c Config) lostAfter() time.Duration { return c.scaled(clock.ExecutorGone) }

// Limits, each with its reason.
const (
	// inboxLength is how many requests may wait for the loop: some milliseconds of work.
	inboxLength = 4096
	// ackedLength lets the committer, the saver and a reload go on without waiting for the loop.
	ackedLength = 5
	// streamLength is how many messages of the stream may wait for the loop. Folding one takes
	// about as long as reading one.
	streamLength = 64
	// turnMax is how many requests and messages one turn of the loop handles before it looks at
	// what is due.
	turnMax = 512
	// turnStepsMax is how much work a turn begins for requests, for what is due, and for claims, in steps of expressions:
	// some tens of milliseconds for each. A command that has begun goes on to its end.
	turnStepsMax = 150_000
	// eventSteps is about how many such steps an event takes. So a turn has room for 1,000 messages that each replace an item.
	eventSteps = 40
	// duePortion is how many due jobs a turn loads from the store: about a microsecond each.
	duePortion = 5000
	// takePortion is how many due jobs a turn moves to the queue. It is more than a turn loads, so that claims get their turn.
	takePortion = 4 * duePortion
	// loadWaitMax is how long claims wait for due jobs that are still in the store.
	loadWaitMax = 100 * time.Millisecond
	// slowTurn is the length from which a turn is logged and counted.
	slowTurn = time.Second
	// openBytesMax is how many bytes of open commits there may be, while the log is slow, before
	// the loop takes no more.
	openBytesMax = 8 * eventlog.CommitBytesMax
	// gatherMax bounds how long a commit waits for more requests: about an fsync, which it saves.
	gatherMax = time.Millisecond
	// yieldFor is the pause between two commits of a leader whose context has ended. The next leader appends its election
	// in such a pause, so it is longer than an append takes.
	yieldFor = 100 * time.Millisecond
	// resultsMax is how long a commit gathers results for which no caller waits. With 500 runs a second or more, they join the
	// next claim and need no commit of their own.
	resultsMax = 5 * time.Millisecond
	// retainedResultsMax replaces resultsMax if a crash of this process would lose none of the results. It serves from 10 runs
	// a second.
	retainedResultsMax = 100 * time.Millisecond
	// appendBackoffMax bounds the pause between two tries of an append: it may come on top of the
	// election of a leader.
	appendBackoffMax = 250 * time.Millisecond
	// stopAppendMax is how long Stop waits for the last commits.
	stopAppendMax = 2 * time.Second
	// infoMax is how long the stream may take to tell its last sequence.
	infoMax = 2 * time.Second
	// followAgainAfter is the pause before the stream is read again after an error.
	followAgainAfter = 100 * time.Millisecond
	// resendAfter is after how many heartbeats that do not list it an attempt is sent again.
	resendAfter = 2
)
