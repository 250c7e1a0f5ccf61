package exec

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/wire"
)

// connection holds the subscriptions of an executor, and sends its messages. Errors of sending are only logged, because
// reports, heartbeats and questions are repeated anyway. It is safe for concurrent use.
type connection struct {
	bus    Bus
	log    *slog.Logger
	prefix wire.Prefix
	name   string // of the executor

	inbox    chan *nats.Msg   // all messages, in the order of arrival
	restored chan nats.Status // gets a value each time the connection is back
	unlisten []func()

	outputRequests chan *nats.Msg // apart from inbox, so that readers cannot crowd out runs
}

// connect subscribes to the executor's messages. It returns once the server has the subscriptions.
func connect(ctx context.Context, cfg Config, bus Bus, incarnation string, log *slog.Logger) (*connection, error) {
	c := &connection{
		bus: bus, log: log, prefix: cfg.Prefix, name: cfg.Name,
		inbox: make(chan *nats.Msg, inboxMax), restored: bus.StatusChanged(nats.CONNECTED),
		outputRequests: make(chan *nats.Msg, inboxMax),
	}
	for _, listener := range []struct {
		subject string
		into    chan *nats.Msg
	}{
		// One channel for the leader's messages keeps the order in which they arrive.
		{c.prefix.RunSubject(cfg.Pool, c.name), c.inbox},
		{c.prefix.ExecSubject(c.name, ">"), c.inbox},
		{c.prefix.OutputSubject(c.name, incarnation), c.outputRequests},
	} {
		stop, err := bus.Listen(listener.subject, listener.into)
		if err != nil {
			c.close()
			return nil, fmt.Errorf("exec: cannot subscribe %s: %w", listener.subject, err)
		}
		c.unlisten = append(c.unlisten, stop)
	}
	if err := c.flush(ctx); err != nil {
		c.close()
		return nil, fmt.Errorf("exec: NATS does not answer: see that it is up: %w", err)
	}
	return c, nil
}

// close ends the subscriptions. The executor can still send messages.
func (c *connection) close() {
	for _, stop := range c.unlisten {
		stop()
	}
	c.bus.RemoveStatusListener(c.restored)
}

// flush waits until the server has received everything that was sent.
func (c *connection) flush(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, flushMax)
	defer cancel()
	return c.bus.FlushWithContext(ctx)
}

// publish sends a message without waiting.
func (c *connection) publish(subject string, data []byte) {
	if err := c.bus.Publish(subject, data); err != nil {
		c.log.Debug("not published", "subject", subject, "error", err)
	}
}

func (c *connection) sendReports(all ...report) {
	for _, r := range all {
		c.publish(c.prefix.ReportSubject(c.name, r.partition), r.data)
	}
}

// brief packs a heartbeat, and leaves out its tasks. Every node would decode thousands of names each second.
func brief(h wire.Heartbeat) *wire.Heartbeat {
	if h.App != nil {
		h.App = new(*h.App)
		h.App.Tasks = nil
		h.App.Definitions = nil
	}

	h.Pack()
	return &h
}

func (c *connection) sendHeartbeat(h *wire.Heartbeat) {
	data, err := json.Marshal(brief(*h))
	if err != nil {
		c.log.Error("a heartbeat could not be sent: trying again", "error", err)
		return
	}
	if c.bus.IsConnected() { // a buffered heartbeat would be outdated when it arrives
		c.publish(c.prefix.HeartbeatSubject(c.name), data)
	}
}

// answer publishes the answer to a request.
func (c *connection) answer(msg *nats.Msg, v any) {
	data, err := json.Marshal(v)
	if err == nil {
		err = c.bus.Publish(msg.Reply, data)
	}
	if err != nil {
		c.log.Debug("an answer was not sent", "subject", msg.Subject, "error", err)
	}
}
