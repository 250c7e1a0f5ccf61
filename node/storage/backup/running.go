package backup

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go"
)

// runningTimeout bounds the wait for a node that sends a backup. It passes only if another subscriber has the subject.
const runningTimeout = 2 * time.Second

// ErrRunning says that a node sends the events or the files of a backup.
var ErrRunning = errors.New("a backup is running")

func runningSubject(prefix string) string { return prefix + ".backup.running" }

// announce has CheckIdle fail on all nodes, until end is called or the connection is lost.
func announce(nc *nats.Conn, prefix string) (end func(), err error) {
	sub, err := nc.Subscribe(runningSubject(prefix), func(m *nats.Msg) { _ = m.Respond(nil) })
	return func() { _ = sub.Unsubscribe() }, err // both fail only when the connection is closed
}

// CheckIdle returns ErrRunning while a purge would take events or files away from a backup. A purge of events that passes
// it all the same makes the backup fail.
func CheckIdle(ctx context.Context, nc *nats.Conn, prefix string) error {
	asking, cancel := context.WithTimeout(ctx, runningTimeout)
	defer cancel()
	if _, err := nc.RequestWithContext(asking, runningSubject(prefix), nil); err == nil {
		return ErrRunning
	}
	return ctx.Err()
}
