package protocol

import "context"

// Paths besides those of the operations.
const (
	SessionPath = "/api/session"
	BackupPath  = "/api/backup"
)

const (
	// HeaderUser names the calling user.
	HeaderUser = "Belfry-User"
	// HeaderPrefix is the prefix that a request expects. In the response of SessionPath, it is that of the node.
	HeaderPrefix = "Belfry-Prefix"
	// HeaderNoRetry with the value "true" says that the caller retries, so the node makes only one attempt.
	HeaderNoRetry = "Belfry-No-Retry"
	// HeaderToken is the id of the caller's narrowed token. The web server sends it over NATS, and a node to the leader.
	HeaderToken = "Belfry-Token"
)

// Backup is the request of BackupPath. The response has frames, and its result is an api.SavedStream.
type Backup struct {
	Stream string `json:"stream"` // api.BackupEvents or api.BackupOutput
}

type noRetryKey struct{}

// WithNoRetry makes the Go client send each request only once. The web server sets it for HeaderNoRetry.
func WithNoRetry(ctx context.Context) context.Context {
	return context.WithValue(ctx, noRetryKey{}, true)
}

// NoRetry reports whether ctx comes from WithNoRetry.
func NoRetry(ctx context.Context) bool {
	return ctx.Value(noRetryKey{}) != nil
}

type tokenKey struct{}

// WithToken makes the Go client send HeaderToken over NATS.
func WithToken(ctx context.Context, id string) context.Context {
	return context.WithValue(ctx, tokenKey{}, id)
}

// Token returns the id that WithToken has set, or "".
func Token(ctx context.Context) string {
	id, _ := ctx.Value(tokenKey{}).(string)
	return id
}
