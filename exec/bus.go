package exec

import (
	"context"

	"github.com/nats-io/nats.go"
)

// Bus is what an Executor needs of its connection. New takes a NATS connection; the simulation
// passes its own Bus to NewOn. All methods are safe for concurrent use.
type Bus interface {
	// Publish sends without waiting.
	Publish(subject string, data []byte) error
	// PublishMsg is Publish for a message with a header, or with a subject for the answer.
	PublishMsg(msg *nats.Msg) error
	// Listen puts the messages of a subject into a channel. If several subjects share a channel,
	// it holds all messages in the order in which they arrived. Answers go to a message's Reply.
	Listen(subject string, into chan *nats.Msg) (stop func(), err error)
	// IsConnected says whether Publish sends at once. Otherwise it buffers.
	IsConnected() bool
	// StatusChanged returns a channel that gets a value each time the connection enters one of
	// the states. RemoveStatusListener closes the channel.
	StatusChanged(states ...nats.Status) chan nats.Status
	RemoveStatusListener(listener chan nats.Status)
	// FlushWithContext returns when the server has received all published messages.
	FlushWithContext(ctx context.Context) error
}

// natsBus is a NATS connection.
type natsBus struct{ *nats.Conn }

// Listen implements Bus.
func (b natsBus) Listen(subject string, into chan *nats.Msg) (func(), error) {
	sub, err := b.ChanSubscribe(subject, into)
	if err != nil {
		return nil, err
	}
	return func() { _ = sub.Unsubscribe() }, nil // it fails only on a closed connection
}
