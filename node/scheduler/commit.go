package scheduler

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// commit is decided work on its way into the log.
type commit struct {
	// seq is its place in the stream. With one writer it is known in advance: any other message there discards the commit.
	seq      uint64
	id       string // Nats-Msg-Id
	size     int    // bytes, at most
	requests int    // of callers that wait for it
	begun    time.Time
	sealed   time.Time
	// urgent says that it has more than results, or one for which a caller waits. awaited says that an answer depends on
	// it; any goroutine sets that.
	urgent  bool
	awaited atomic.Bool
	// retained counts the results that may wait longer: see attempts.mayLinger.
	retained int

	events  []eventlog.Event
	encoded []eventlog.Encoded
	prev    []uint64
	padding int               // spaces at its end
	closed  []byte            // its body, once the state has digested it
	first   map[entity]uint64 // prev of the entity's next event in this commit

	// What the dispatcher does when the commit is stored.
	claimed []*attempt // it sends them to their executors
	ended   []*attempt // it forgets them
	reports []storedReport

	stored bool          // set before done is closed
	done   chan struct{} // closed when the outcome is known
}

func newCommit(id string) *commit {
	return &commit{id: id, begun: time.Now(), first: map[entity]uint64{}, done: make(chan struct{})}
}

// entity is a record whose events are linked by prev. The id alone is not enough: a user and a node
// may have the same name.
type entity struct {
	kind eventlog.Entity
	id   string
}

// add takes an event, and sets its Prev. Before is where the entity's last event is.
func (c *commit) add(e *eventlog.Event, encoded eventlog.Encoded, before uint64) {
	of := entity{e.Entity, e.Subject}
	first, again := c.first[of]
	if !again {
		first = before
		c.first[of] = first
	}
	if e.Former == 0 {
		e.Prev = first
	}
	switch e.Data.(type) {
	case *eventlog.Completed, *eventlog.Failed:
	default:
		c.urgent = true
	}
	c.events = append(c.events, *e)
	c.encoded = append(c.encoded, encoded)
	c.prev = append(c.prev, first)
	if e.Former != 0 {
		c.first[of] = 0 // prev links the events of one life
	}
	c.padding += eventlog.Padding(e)
	c.size += encoded.Size() + eventlog.Padding(e)
}

// resultsWait is how long a commit with only results waits for the next claim or request, to save an fsync.
func (c *commit) resultsWait() time.Duration {
	if c.retained == len(c.events) {
		return retainedResultsMax
	}
	return resultsMax
}

// body is the commit as it is stored.
func (c *commit) body() []byte {
	body := eventlog.AppendCommit(make([]byte, 0, c.size+2), c.encoded, c.prev)
	return append(body, bytes.Repeat([]byte{' '}, c.padding)...)
}

var (
	// errNotStored: another node was elected while commits were open, or a defect damaged the state. None of the
	// commits is stored.
	errNotStored = errors.New("the commit was not stored: another node decides")
	// errPartlyStored: the same, but the first of several commits are stored.
	errPartlyStored = errors.New("some of the commits were not stored: another node decides")
)

// neverStored says that some commits will never be stored, so the state that a
// reader saw is gone.
func neverStored(err error) bool {
	return errors.Is(err, errNotStored) || errors.Is(err, errPartlyStored)
}

// OpenCommits are the commits that were not yet stored when an answer was made. The answer depends
// on them, so it is sent only when they are stored.
type OpenCommits struct {
	open []*commit
	own  int // the place of the first one that may hold events of the request itself
}

// hasAny reports whether one of the sequences is that of an open commit.
func (o OpenCommits) hasAny(seqs []uint64) bool {
	return slices.ContainsFunc(o.open, func(c *commit) bool { return slices.Contains(seqs, c.seq) })
}

// wait returns nil when all are stored. errNotStored and errPartlyStored are final, and concern the request's own commits;
// after any other error the outcome is unknown.
func (o OpenCommits) wait(ctx context.Context, l *loop) error {
	if len(o.open) == 0 {
		return nil
	}
	last := o.open[len(o.open)-1]
	if !last.awaited.Swap(true) {
		l.hurry()
	}
	if err := l.wait(ctx, last.done); err != nil {
		return err
	}
	switch { // commits are stored in order
	case last.stored:
		return nil
	case o.own == len(o.open) || !o.open[o.own].stored:
		return errNotStored
	}
	return errPartlyStored
}
