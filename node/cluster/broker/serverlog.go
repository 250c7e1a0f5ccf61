package broker

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/belfryhq/belfry/exec/sys/logging"
)

// serverLog is the server's logger. It writes all lines of the server at Debug. For warnings and errors
// it also logs a message that tells the operator what they mean.
type serverLog struct {
	logger *slog.Logger
	dir    string // of the streams
	debug  bool
	// forbidden counts a subject that a client may not use.
	forbidden func()

	mu    sync.Mutex
	fatal error // the first fatal line: the server logs it instead of returning an error
}

func newServerLog(ctx context.Context, logger *slog.Logger, dir string) *serverLog {
	return &serverLog{logger: logger, dir: dir, forbidden: func() {}, debug: logger.Enabled(ctx, slog.LevelDebug)}
}

func (l *serverLog) detail(format string, args []any) {
	if l.debug {
		l.logger.Debug("embedded NATS server", "text", fmt.Sprintf(format, args...))
	}
}

func (l *serverLog) Tracef(format string, args ...any)  { l.detail(format, args) }
func (l *serverLog) Debugf(format string, args ...any)  { l.detail(format, args) }
func (l *serverLog) Noticef(format string, args ...any) { l.detail(format, args) }

func (l *serverLog) Warnf(format string, args ...any) {
	l.detail(format, args)
	l.translate(fmt.Sprintf(format, args...), false)
}

func (l *serverLog) Errorf(format string, args ...any) {
	l.detail(format, args)
	l.translate(fmt.Sprintf(format, args...), true)
}

// Fatalf keeps the line and the error in it, so that Start can return them.
func (l *serverLog) Fatalf(format string, args ...any) {
	fatal := fatalError{text: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		if cause, ok := arg.(error); ok {
			fatal.cause = cause
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fatal == nil {
		l.fatal = fatal
	}
}

// fatalError is a line of the server, and the error in it.
type fatalError struct {
	text  string
	cause error
}

func (e fatalError) Error() string { return e.text }
func (e fatalError) Unwrap() error { return e.cause }

// Fatal returns the first fatal line, or nil.
func (l *serverLog) Fatal() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fatal
}

// translation is the message that tells an operator what some lines of the server mean.
type translation struct {
	message string // "" if another part of Belfry reports the problem, or the server recovers by itself
	level   slog.Level
	parts   []string // the translation is for lines that contain one of them
}

const (
	noPublish   = "refused a message: the NATS client may not publish on this subject"
	noSubscribe = "refused a subscription: the NATS client may not read this subject"
)

// translations are tried in this order. The server's lines have no codes, so a new release may change the
// text of one. serverLog then logs the line itself.
func translations() []translation {
	return []translation{
		{noPublish, slog.LevelWarn, []string{"Publish Violation"}},
		{noSubscribe, slog.LevelWarn, []string{"Subscription Violation"}},
		{"the NATS server of another node cannot be verified: give all nodes the same cluster.key, and restart them", slog.LevelWarn, []string{"TLS route handshake error: tls:", "TLS route handshake error: remote error"}},
		{"", slog.LevelWarn, []string{"TLS handshake error: EOF", "TLS handshake error: read tcp"}}, // the health check of a load balancer
		{"a NATS client has not completed TLS: it needs TLS, and the node's certificate or its fingerprint", slog.LevelWarn, []string{"TLS handshake error"}},
		{"", slog.LevelWarn, []string{"authentication error"}}, // the gate knows the reason
		{"disconnected a NATS client: it does not speak the NATS protocol", slog.LevelWarn, []string{"parser ERROR", "Parser Error", "maximum control line exceeded"}},
		{"disconnected a NATS client: its message is longer than 1 MB", slog.LevelWarn, []string{"maximum payload exceeded", "Maximum Payload"}},
		{"refused a NATS client: there are too many connections or subscriptions", slog.LevelWarn, []string{"maximum subscriptions exceeded", "maximum connections exceeded"}},
		{"a stream on disk cannot be read: stop the node and restore the directory from a backup", slog.LevelError, []string{"Error recreating stream", "metafile"}},
		{"this node's copy of a stream differs from the others, so it is copied from them again", slog.LevelWarn, []string{"Resetting stream cluster state"}},
		{"a NATS port cannot accept connections at the moment: raise the limit of open files if that goes on", slog.LevelError, []string{"Accept Error"}},
		// The node logs the members that do not answer.
		{"", slog.LevelWarn, []string{"connect to route", " - rid:", "read error", "our server was removed from the cluster"}},
	}
}

// writeErrors are parts of lines that mean that the server cannot write to the disk.
var writeErrors = []string{"will be DISABLED", "resource limits exceeded", "no space left on device", "ritical write error", "permission denied", "failed to store a msg"}

func (l *serverLog) translate(line string, isError bool) {
	log := l.logger
	from, rest, _ := strings.Cut(line, " - ")
	route := strings.HasPrefix(rest, "rid:")
	if route || strings.HasPrefix(rest, "cid:") {
		log = log.With("from", from)
	}
	if route && strings.Contains(line, "authentication error") {
		log.Warn("refused a connection to the cluster port: only nodes of this cluster may connect there")
		return
	}
	contains := func(part string) bool { return strings.Contains(line, part) }
	if slices.ContainsFunc(writeErrors, contains) {
		logging.CannotWrite(log, "dir", l.dir, "error", strings.TrimSpace(line[strings.LastIndex(line, ": ")+1:]))
		return
	}
	for _, t := range translations() {
		if !slices.ContainsFunc(t.parts, contains) {
			continue
		}
		var args []any
		switch {
		case t.message == "":
			return
		case t.message == noPublish, t.message == noSubscribe:
			_, after, _ := strings.Cut(line, `Subject "`)
			subject, _, _ := strings.Cut(after, `"`)
			args = []any{"subject", subject}
			l.forbidden()
		case !strings.HasPrefix(rest, "cid:"):
			args = []any{"error", line}
		}
		log.Log(context.Background(), t.level, t.message, args...) //nolint:sloglint // the table has constants
		return
	}
	if isError {
		log.Warn("the embedded NATS server reports an error", "error", line)
	}
}
