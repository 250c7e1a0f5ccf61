package sim

import (
	"context"
	"encoding/binary"
	"errors"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

// network carries messages between simulated processes. Some are lost, late, or arrive twice. A receiver gets its
// messages in the order in which they were sent, as over one connection.
type network struct {
	planted  *plantedFaults
	silences *silences
	latency  delay // of each message

	mu      sync.Mutex
	subs    map[*subscription]struct{}
	replies int
}

// subscription receives the messages whose subject matches a pattern.
type subscription struct {
	to      *endpoint
	pattern []string
	queue   chan delivery
	quit    chan struct{}
}

type delivery struct {
	msg  *nats.Msg
	from *condition
	at   time.Time
}

// queueMax is how many messages can wait for a receiver. Further ones are lost, as with a slow consumer of NATS.
const queueMax = 10_000

// endpoint is one process's connection to the network. It is a scheduler.Bus, a
// service.Nodes and an exec.Bus.
type endpoint struct {
	net       *network
	condition *condition
}

func (n *network) endpoint(c *condition) *endpoint { return &endpoint{n, c} }

// Publish implements scheduler.Bus and exec.Bus.
func (e *endpoint) Publish(subject string, body []byte) error {
	e.publish(&nats.Msg{Subject: subject, Data: body})
	return nil
}

// Track does what broker.Messenger.Track does. A report may be late or lost.
func (e *endpoint) Track(undelivered func(uint64)) (func(string, []byte, uint64) error, func(), error) {
	inbox := e.net.newInbox()
	stop := e.subscribe(inbox, func(m *nats.Msg) { undelivered(binary.BigEndian.Uint64(m.Data)) })

	publish := func(subject string, body []byte, id uint64) error {
		if !e.net.hasSubscriber(subject) {
			return e.Publish(inbox, binary.BigEndian.AppendUint64(nil, id))
		}
		return e.Publish(subject, body)
	}
	return publish, stop, nil
}

func (e *endpoint) publish(m *nats.Msg) {
	if e.condition.delayOutput(func() { e.carry(m) }) {
		return // it is sent when the process is resumed
	}
	e.carry(m)
}

// carry delivers a message to its subscribers.
func (e *endpoint) carry(m *nats.Msg) {
	if e.condition.isCutOff() {
		return
	}
	n := e.net
	if n.planted.message != nil {
		m = n.planted.message(m)
	}
	tokens := strings.Split(m.Subject, ".")
	n.mu.Lock()
	defer n.mu.Unlock()
	for s := range n.subs {
		if !matches(s.pattern, tokens) || s.to.condition.isCutOff() {
			continue
		}
		copies := s.to.condition.random.copies()
		if m.Reply != "" && tokens[1] == "node" { // NATS delivers a request at most once
			copies = min(copies, 1)
		}
		for range copies {
			select {
			case s.queue <- delivery{m, e.condition, time.Now().Add(s.to.condition.random.delay() + n.latency.get())}:
			default:
			}
		}
	}
}

func matches(pattern, tokens []string) bool {
	for i, p := range pattern {
		switch {
		case p == ">":
			return len(tokens) > i
		case i >= len(tokens), p != "*" && p != tokens[i]:
			return false
		}
	}
	return len(pattern) == len(tokens)
}

// subscribe delivers messages one at a time, until stop is called.
func (e *endpoint) subscribe(subject string, deliver func(*nats.Msg)) (stop func()) {
	s := &subscription{to: e, pattern: strings.Split(subject, "."), queue: make(chan delivery, queueMax), quit: make(chan struct{})}
	e.net.mu.Lock()
	e.net.subs[s] = struct{}{}
	e.net.mu.Unlock()
	go s.run(deliver)
	return sync.OnceFunc(func() {
		e.net.mu.Lock()
		delete(e.net.subs, s)
		e.net.mu.Unlock()
		close(s.quit)
	})
}

func (s *subscription) run(deliver func(*nats.Msg)) {
	for {
		select {
		case <-s.quit:
			return
		case d := <-s.queue:
			if !s.wait(time.Until(d.at)) || !s.to.condition.waitResumed(s.quit) {
				return
			}
			s.to.net.silences.noteDelivery(d.msg.Subject, d.from, s.to.condition)
			deliver(d.msg)
		}
	}
}

func (s *subscription) wait(d time.Duration) bool {
	if d <= 0 {
		return true
	}
	select {
	case <-s.quit:
		return false
	case <-time.After(d):
		return true
	}
}

// Subscribe implements scheduler.Bus.
func (e *endpoint) Subscribe(subject string, handle func(string, []byte)) (func(), error) {
	return e.subscribe(subject, func(m *nats.Msg) { handle(m.Subject, m.Data) }), nil
}

// Request implements scheduler.Bus.
func (e *endpoint) Request(ctx context.Context, subject string, body []byte) ([]byte, error) {
	answer, err := e.RequestMsgWithContext(ctx, &nats.Msg{Subject: subject, Data: body})
	if err != nil {
		return nil, err
	}
	return answer.Data, nil
}

// RequestMsgWithContext implements service.Nodes.
func (e *endpoint) RequestMsgWithContext(ctx context.Context, m *nats.Msg) (*nats.Msg, error) {
	if !e.condition.isCutOff() && !e.net.hasSubscriber(m.Subject) {
		return nil, nats.ErrNoResponders
	}
	request := *m
	return e.request(ctx, &request)
}

// PublishMsg implements service.Nodes and exec.Bus.
func (e *endpoint) PublishMsg(m *nats.Msg) error {
	e.publish(m)
	return nil
}

// ListenMsg is service.Config.Listen.
func (e *endpoint) ListenMsg(subject string, handle func(*nats.Msg)) (func(), error) {
	return e.subscribe(subject, handle), nil
}

// hasSubscriber reports whether somebody receives messages with a subject.
func (n *network) hasSubscriber(subject string) bool {
	tokens := strings.Split(subject, ".")
	n.mu.Lock()
	defer n.mu.Unlock()
	for s := range n.subs {
		if matches(s.pattern, tokens) {
			return true
		}
	}
	return false
}

func (n *network) newInbox() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.replies++
	return "reply." + strconv.Itoa(n.replies)
}

func (e *endpoint) request(ctx context.Context, m *nats.Msg) (*nats.Msg, error) {
	reply := e.net.newInbox()
	answer := make(chan *nats.Msg, 2)
	stop := e.subscribe(reply, func(m *nats.Msg) {
		select {
		case answer <- m:
		default:
		}
	})
	defer stop()
	m.Reply = reply
	e.publish(m)
	select {
	case a := <-answer:
		return a, nil
	case <-ctx.Done():
		return nil, errors.Join(errors.New("no answer arrived"), ctx.Err())
	}
}

// Listen implements exec.Bus.
func (e *endpoint) Listen(subject string, into chan *nats.Msg) (func(), error) {
	return e.subscribe(subject, func(m *nats.Msg) {
		select {
		case into <- m:
		default: // the channel is full: a slow consumer
		}
	}), nil
}

// IsConnected implements exec.Bus.
func (e *endpoint) IsConnected() bool { return !e.condition.isCutOff() }

// StatusChanged implements exec.Bus. It never reports a change, so the executor repeats lost messages only by its
// timers.
func (e *endpoint) StatusChanged(...nats.Status) chan nats.Status { return make(chan nats.Status) }

// RemoveStatusListener implements exec.Bus.
func (e *endpoint) RemoveStatusListener(l chan nats.Status) { close(l) }

// FlushWithContext implements exec.Bus.
func (e *endpoint) FlushWithContext(context.Context) error { return nil }
