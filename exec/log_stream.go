package exec

import (
	"context"
	"encoding/json/v2"
	"errors"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// chunkWindow is how many chunks of an executor may be unacknowledged. The others wait in the executor, so a checkpoint
	// follows at most so many fsyncs.
	chunkWindow = 16
	// A message is sent again after twice the latency of the last acknowledgement, within these bounds. So a message that only
	// waits for a slow disk is not. Each further try waits twice as long.
	ackTimeoutMin = 4 * time.Second
	ackTimeoutMax = 32 * time.Second
	// The pause after the log stream has refused a message, as during an election, doubles between these.
	refusedPauseMin = time.Second
	refusedPauseMax = 4 * time.Second
)

// logStream stores messages in the log stream. The acknowledgements arrive on a subject of the executor's own, since its
// permissions may not include an inbox. It is safe for concurrent use.
type logStream struct {
	conn        *connection
	incarnation string
	window      chan struct{} // has a value for each unacknowledged chunk
	backlog     chan struct{} // has a value for each chunk of an ended attempt that is next for the window, or in it

	// sending is held for each publication. A message whose ctx ends under this lock is sent no more.
	sending sync.Mutex

	mu      sync.Mutex
	number  uint64                 // of the last message
	settled uint64                 // the value of number at the last settle
	ended   bool                   // an output has ended since then
	waiting map[string]chan uint64 // by the subject of the answer; gets the message's sequence, or 0 for a refusal

	latency     time.Duration // of the last acknowledgement
	chunkStored time.Time     // when the last chunk was acknowledged
}

func newLogStream(conn *connection, incarnation string) *logStream {
	return &logStream{
		conn: conn, incarnation: incarnation,
		window: make(chan struct{}, chunkWindow), backlog: make(chan struct{}, chunkWindow), waiting: map[string]chan uint64{},
	}
}

// storeChunk is store for a message that waits for its turn in the window. ended is closed when its attempt ends.
func (s *logStream) storeChunk(ctx context.Context, subject string, data []byte, ended <-chan struct{}) error {
	leave, err := s.enterWindow(ctx, ended)
	if err != nil {
		return err
	}
	defer leave()

	if _, err := s.store(ctx, subject, data, false); err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.chunkStored = time.Now()
	return nil
}

// enterWindow waits for a place in the window. The chunks of ended attempts first queue for the backlog's places. So the chunk
// of a running attempt waits behind at most chunkWindow of them, however long the backlog is.
func (s *logStream) enterWindow(ctx context.Context, ended <-chan struct{}) (leave func(), err error) {
	select {
	case s.window <- struct{}{}:
		return func() { <-s.window }, nil
	case <-ended:
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	select {
	case s.backlog <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	select {
	case s.window <- struct{}{}:
		return func() {
			<-s.window
			<-s.backlog
		}, nil
	case <-ctx.Done():
		<-s.backlog
		return nil, ctx.Err()
	}
}

// sinceChunkStored is very long before the first chunk.
func (s *logStream) sinceChunkStored() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Since(s.chunkStored)
}

// settle records that the log stream has stored all messages so far. It does nothing while one is unacknowledged.
func (s *logStream) settle() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) == 0 {
		s.settled = s.number
		s.ended = false
	}
}

func (s *logStream) noteEndedOutput() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
}

// isSettled says that the executor has sent no lines of an ended attempt since the last settle.
func (s *logStream) isSettled() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.settled == s.number || !s.ended
}

// store repeats a message until the log stream has it, maybe twice, and returns its sequence. With replace, it removes the
// earlier messages of its subject. The only error is that of ctx.
func (s *logStream) store(ctx context.Context, subject string, data []byte, replace bool) (uint64, error) {
	msg := &nats.Msg{Subject: subject, Data: data}
	if replace {
		msg.Header = replacing()
	}

	answers := s.expectAnswer(msg)
	defer s.forget(msg)

	sent := time.Now()
	timeout := ackTimeoutMin
	pause := refusedPauseMin
	for ctx.Err() == nil {
		seq, err := s.try(ctx, msg, answers, timeout)
		switch {
		case err == nil:
			s.noteLatency(time.Since(sent))
			return seq, nil
		case errors.Is(err, nats.ErrMaxPayload):
			s.conn.log.Warn("output is lost, as NATS refuses its size: set max_payload to at least 1 MB", "subject", subject)
			return 0, nil
		case errors.Is(err, nats.ErrTimeout):
			timeout = min(2*timeout, ackTimeoutMax)
		default:
			s.conn.log.Debug("output was not stored: trying again", "subject", subject, "error", err)
			sleep(ctx, pause)
			pause = min(2*pause, refusedPauseMax)
			sent = time.Now()
		}
	}
	return 0, ctx.Err()
}

// replacing returns the header of a message that removes the earlier messages of its subject.
func replacing() nats.Header { return nats.Header{jetstream.MsgRollup: {jetstream.MsgRollupSubject}} }

var errRefused = errors.New("the log stream has refused it, or has no leader")

func (s *logStream) try(ctx context.Context, msg *nats.Msg, answers <-chan uint64, timeout time.Duration) (uint64, error) {
	if !s.conn.bus.IsConnected() { // each try would take room in the connection's buffer
		return 0, nats.ErrDisconnected
	}
	if err := s.publish(ctx, msg); err != nil {
		return 0, err
	}

	sent := time.Now()
	for left := timeout; left > 0; left = s.usualTimeout() - time.Since(sent) { // the latency grows while a queue builds up
		select {
		case seq := <-answers:
			if seq == 0 {
				return 0, errRefused
			}
			return seq, nil
		case <-time.After(left):
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return 0, nats.ErrTimeout
}

func (s *logStream) publish(ctx context.Context, msg *nats.Msg) error {
	s.sending.Lock()
	defer s.sending.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	return s.conn.bus.PublishMsg(msg)
}

func (s *logStream) noteLatency(latency time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.latency = latency
}

// usualTimeout is the timeout that the last acknowledgement suggests.
func (s *logStream) usualTimeout() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return min(2*s.latency, ackTimeoutMax)
}

// expectAnswer gives a message its subject for answers.
func (s *logStream) expectAnswer(msg *nats.Msg) <-chan uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.number++
	msg.Reply = s.conn.prefix.ExecSubject(s.conn.name, wire.VerbLogged+"."+s.incarnation+"."+strconv.FormatUint(s.number, 10))

	answers := make(chan uint64, 1)
	s.waiting[msg.Reply] = answers
	return answers
}

func (s *logStream) forget(msg *nats.Msg) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.waiting, msg.Reply)
}

// onAnswer takes an acknowledgement, a refusal, or the server's empty message that no stream listens.
func (s *logStream) onAnswer(msg *nats.Msg) {
	var ack jetstream.PubAck
	_ = json.Unmarshal(msg.Data, &ack) // only an acknowledgement has a sequence

	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case s.waiting[msg.Subject] <- ack.Sequence:
	default: // the sender has given up, or has an answer already
	}
}
