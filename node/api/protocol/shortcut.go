package protocol

import (
	"context"

	"github.com/nats-io/nats.go"
)

// Shortcut passes a request to the service of this process, and returns its reply. It returns nil if the request must go
// through NATS. connection names the caller's own connection. The error is that of ctx.
type Shortcut func(ctx context.Context, connection string, request *nats.Msg) (*nats.Msg, error)

type shortcutKey struct{}

// WithShortcut makes the Go client offer each request to s first. s may be nil.
func WithShortcut(ctx context.Context, s Shortcut) context.Context {
	return context.WithValue(ctx, shortcutKey{}, s)
}

// ShortcutOf returns what WithShortcut has set, or nil.
func ShortcutOf(ctx context.Context) Shortcut {
	s, _ := ctx.Value(shortcutKey{}).(Shortcut)
	return s
}
