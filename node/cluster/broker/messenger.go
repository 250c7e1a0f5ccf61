package broker

import (
	"context"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
)

// Messenger sends and receives the messages of nodes and executors on a connection. The scheduler and the
// coordinator use NATS only through it.
type Messenger struct{ Conn *nats.Conn }

// pendingReportsMax is how many bytes of reports may wait to be read. Further ones are dropped, and executors
// send them again after a while.
const pendingReportsMax = 256 << 20

// Publish sends a message.
func (m Messenger) Publish(subject string, body []byte) error { return m.Conn.Publish(subject, body) }

// Track returns a function that publishes messages with ids above 0. Until stop, it calls undelivered for each one that the
// server has passed to no subscriber and no other server. A message without such a call may still be lost.
func (m Messenger) Track(undelivered func(id uint64)) (publish func(subject string, body []byte, id uint64) error, stop func(), err error) {
	const statusNoResponders = "503"
	inbox := m.Conn.NewInbox() + "." // as for a request, so it needs no further permission

	stop, err = m.Listen(inbox+"*", func(reply *nats.Msg) {
		id, _ := strconv.ParseUint(strings.TrimPrefix(reply.Subject, inbox), 10, 64)
		if id > 0 && reply.Header.Get("Status") == statusNoResponders {
			undelivered(id)
		}
	})
	publish = func(subject string, body []byte, id uint64) error {
		return m.Conn.PublishRequest(subject, inbox+strconv.FormatUint(id, 10), body)
	}
	return publish, stop, err
}

// Request sends a message and returns the reply.
func (m Messenger) Request(ctx context.Context, subject string, body []byte) ([]byte, error) {
	reply, err := m.Conn.RequestWithContext(ctx, subject, body)
	if err != nil {
		return nil, err
	}
	return reply.Data, nil
}

// Subscribe calls handle for each message until stop is called.
func (m Messenger) Subscribe(subject string, handle func(subject string, body []byte)) (stop func(), err error) {
	return m.Listen(subject, func(msg *nats.Msg) { handle(msg.Subject, msg.Data) })
}

// Listen is like Subscribe, but handle also gets the headers and the reply subject.
func (m Messenger) Listen(subject string, handle func(*nats.Msg)) (stop func(), err error) {
	sub, err := m.Conn.Subscribe(subject, handle)
	if err != nil {
		return nil, err
	}
	if err := sub.SetPendingLimits(-1, pendingReportsMax); err != nil {
		return nil, err
	}
	return func() { _ = sub.Unsubscribe() }, m.Conn.Flush()
}
