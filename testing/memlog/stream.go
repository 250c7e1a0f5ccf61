package memlog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
)

// stream holds the messages.
type stream struct {
	mu sync.Mutex
	// messages by sequence, the first at index 0. A message with Seq 0 was dropped.
	messages []eventlog.Message
	holes    uint64 // dropped messages
	purged   uint64 // how many of the first messages are gone
	bytes    uint64
	// grown is closed and replaced when anything changes.
	grown chan struct{}
}

func newStream() *stream { return &stream{grown: make(chan struct{})} }

// append stores a commit if the stream ends at the expected sequence.
func (s *stream) append(node string, after uint64, id string, body []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch last := uint64(len(s.messages)); {
	case last > after:
		return eventlog.ErrOccupied
	case last < after:
		return fmt.Errorf("%w: the stream ends at sequence %d, before the expected %d", eventlog.ErrUnknown, last, after)
	}
	s.messages = append(s.messages, eventlog.Message{Seq: after + 1, Node: node, ID: id, Body: bytes.Clone(body)})
	s.bytes += uint64(len(body))
	s.changed()
	return nil
}

// changed wakes the followers. The lock is held.
func (s *stream) changed() {
	close(s.grown)
	s.grown = make(chan struct{})
}

// get returns the message at seq, and false if there is none.
func (s *stream) get(seq uint64) (eventlog.Message, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.at(seq)
}

// at is get with the lock held.
func (s *stream) at(seq uint64) (eventlog.Message, bool) {
	if seq == 0 || seq > uint64(len(s.messages)) || s.messages[seq-1].Seq == 0 {
		return eventlog.Message{}, false
	}
	return s.messages[seq-1], true
}

func (s *stream) info() eventlog.Info {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := uint64(len(s.messages))
	return eventlog.Info{FirstSeq: s.purged + 1, LastSeq: n, Messages: n - s.purged - s.holes, Deleted: s.holes, Bytes: s.bytes, Replicas: 1, Heard: 1}
}

// wait returns the message at seq. If it is not stored yet, it returns a channel that is closed at the next change. It
// returns ErrDamaged if the message was dropped, or if the stream ends before the sequence delivered.
func (s *stream) wait(seq, delivered uint64) (eventlog.Message, <-chan struct{}, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := uint64(len(s.messages))
	if last < delivered {
		return eventlog.Message{}, nil, fmt.Errorf("%w: it ends at sequence %d, but %d was delivered", eventlog.ErrDamaged, last, delivered)
	}
	if seq <= s.purged {
		return eventlog.Message{}, nil, fmt.Errorf("%w: sequence %d was purged", eventlog.ErrNotFound, seq)
	}
	if seq > last {
		return eventlog.Message{}, s.grown, nil
	}
	m, ok := s.at(seq)
	if !ok {
		return m, nil, fmt.Errorf("%w: sequence %d cannot be read", eventlog.ErrDamaged, seq)
	}
	return m, nil, nil
}

// Truncate removes all messages after seq, as a server does if it cannot read them after a restart.
func (l *Log) Truncate(seq uint64) {
	s := l.stream
	s.mu.Lock()
	defer s.mu.Unlock()
	for uint64(len(s.messages)) > seq {
		i := len(s.messages) - 1
		s.remove(uint64(i) + 1)
		if s.messages[i].Seq == 0 {
			s.holes--
		}
		s.messages = s.messages[:i]
	}
	s.changed()
}

// Purge removes the messages before a sequence.
func (l *Log) Purge(_ context.Context, before uint64) error {
	s := l.stream
	s.mu.Lock()
	defer s.mu.Unlock()
	if before > max(uint64(len(s.messages)), 1) {
		return errors.New("a purge must leave the last message")
	}
	for s.purged+1 < before {
		s.remove(s.purged + 1)
		s.purged, s.holes = s.purged+1, s.holes-1
	}
	s.changed()
	return nil
}

// Drop makes the message at seq unreadable, as a flipped bit does.
func (l *Log) Drop(seq uint64) {
	s := l.stream
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(seq)
	s.changed()
}

// remove drops a message, if it is there. The lock is held.
func (s *stream) remove(seq uint64) {
	m, ok := s.at(seq)
	if !ok {
		return
	}
	s.bytes -= uint64(len(m.Body))
	s.holes++
	s.messages[seq-1] = eventlog.Message{}
}
