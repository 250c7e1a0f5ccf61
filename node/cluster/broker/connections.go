package broker

import (
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/sys/logging"
)

const (
	// reconnectBytesMax is how much a connection buffers while it reconnects.
	reconnectBytesMax = 32 << 20
	flushTimeout      = time.Second
)

// connections has the open connections of a Broker or an External. Each reconnects until it is closed,
// and logs its errors. A subscription that may buffer more than 64 MiB needs SetPendingLimits.
type connections struct{ open sync.Map } // of *nats.Conn

func (c *connections) connect(url, name, inbox string, log *slog.Logger, options ...nats.Option) (*nats.Conn, error) {
	nc, err := nats.Connect(url, append(options,
		nats.Name(name),
		nats.CustomInboxPrefix(inbox),
		nats.MaxReconnects(-1),
		nats.ReconnectBufSize(reconnectBytesMax),
		nats.ErrorHandler(func(_ *nats.Conn, sub *nats.Subscription, err error) { logError(log, sub, err) }),
		nats.DisconnectErrHandler(func(nc *nats.Conn, err error) {
			if err != nil && !nc.IsClosed() {
				log.WarnContext(logging.Alarm("NATS "+name), "the connection to NATS was lost: trying again", "conn", name, "error", err)
			}
		}),
		nats.ReconnectHandler(func(nc *nats.Conn) {
			log.InfoContext(logging.State("NATS "+name), "the connection to NATS is back", "conn", name, "server", credential.ShownAddresses(nc.ConnectedUrl()))
		}),
		nats.ClosedHandler(func(nc *nats.Conn) { c.open.Delete(nc) }),
	)...)
	if err == nil {
		c.open.Store(nc, nil)
	}
	return nc, err
}

// reconnectAll makes all connections connect again, after the server has read what was sent on them.
func (c *connections) reconnectAll() {
	for nc := range c.open.Range {
		_ = nc.(*nats.Conn).FlushTimeout(flushTimeout) // fails if the connection is lost; it reconnects anyway
		_ = nc.(*nats.Conn).ForceReconnect()           // a closed connection stays closed
	}
}

// closeAll closes all connections.
func (c *connections) closeAll() {
	for nc := range c.open.Range {
		nc.(*nats.Conn).Close()
	}
}

// logError logs an error that occurred outside a call.
func logError(log *slog.Logger, sub *nats.Subscription, err error) {
	if sub != nil {
		log = log.With("subject", sub.Subject)
	}
	if errors.Is(err, nats.ErrSlowConsumer) {
		log.Warn("this node was too busy and dropped messages: their senders will repeat them")
		return
	}
	log.Warn("NATS reports an error on a connection of this node: see its log", "error", err)
}
