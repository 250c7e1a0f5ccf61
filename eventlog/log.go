package eventlog

import (
	"context"
	"errors"
	"fmt"
)

// Message is a stored commit.
type Message struct {
	Seq  uint64 // of the stream, from 1
	Node string // the node that wrote it
	ID   string // the commit's
	Body []byte
}

// Info describes a stream.
type Info struct {
	FirstSeq uint64 // 1 until old events are purged; LastSeq+1 for an empty stream
	LastSeq  uint64
	Messages uint64
	Deleted  uint64 // holes
	Bytes    uint64
	Replicas int
	Heard    int    // replicas from which the leader has heard lately, itself included
	Current  int    // those of them that are not far behind
	Leader   string // the leading server, "" without a cluster
}

// Majority says whether the leader hears more than half of the replicas. Else its answer may be old.
func (i Info) Majority() bool { return 2*i.Heard > i.Replicas }

// Outcomes of an append that is not acknowledged, and of reads.
var (
	// ErrOccupied: the commit was rejected, as the stream has gone on. The message after the expected one may be this
	// very commit, whose acknowledgement was lost.
	ErrOccupied = errors.New("another message holds this place in the event stream")
	// ErrUnknown: the commit may be stored, now or later. Repeat the same append.
	ErrUnknown = errors.New("the outcome of the append is unknown")
	// ErrNotFound: no such message.
	ErrNotFound = errors.New("no such message")
	// ErrDamaged: the stream is gone, shorter than remembered, or has holes.
	ErrDamaged = errors.New("the event stream is damaged")
)

// Log is the event stream. Its implementations are eventlog/jetstream and, for simulation, testing/memlog. Both
// pass testing/conformance. All methods are safe for concurrent use.
type Log interface {
	// Append tries once to store a commit of a node as the message that follows sequence after, which must be the
	// stream's last one; 0 is that of an empty stream. It returns ErrOccupied or, for every other failure, ErrUnknown. No
	// other commit may have the same id: an implementation may take a second one for a copy.
	Append(ctx context.Context, node string, after uint64, id string, body []byte) error
	// Get reads one message. The error is ErrNotFound if there is none at seq. The body is read-only.
	Get(ctx context.Context, seq uint64) (Message, error)
	// Info asks the stream's leader for its state.
	Info(ctx context.Context) (Info, error)
	// Follow delivers every message from seq on, in order and without gaps, also those stored later. It
	// calls deliver in the caller's goroutine. It returns the error of deliver, the cause of ctx, ErrDamaged
	// if a message is missing, or ErrNotFound if the message at seq was purged.
	Follow(ctx context.Context, seq uint64, deliver func(Message) error) error
}

// Check returns ErrDamaged if the stream has holes, or ends before a sequence that was once stored. A server drops
// messages that it cannot read, and logs nothing.
func (i Info) Check(remembered uint64) error {
	switch {
	case i.LastSeq < remembered:
		return damaged("it ends at sequence %d, but %d was acknowledged: restore its files or a backup", i.LastSeq, remembered)
	case i.Deleted > 0 || i.Messages != i.LastSeq+1-i.FirstSeq:
		return damaged("it has holes: %d messages stand for sequences %d to %d: restore its files or a backup", i.Messages, i.FirstSeq, i.LastSeq)
	}
	return nil
}

// damaged makes an error that is ErrDamaged and says what is wrong.
func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}
