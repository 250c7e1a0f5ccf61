//go:build !windows

package servercmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
)

// fakeServer is a server that ends and fails as a test says.
type fakeServer struct {
	startErr, endErr, stopErr error
	ended                     chan struct{}
	stopped                   int
	onStart                   func()
}

func (s *fakeServer) Start(context.Context) error {
	if s.onStart != nil {
		s.onStart()
	}
	return s.startErr
}
func (s *fakeServer) Ready() string         { return "nats://127.0.0.1:4222 http://127.0.0.1:8420" }
func (s *fakeServer) Reload() error         { return nil }
func (s *fakeServer) Done() <-chan struct{} { return s.ended }
func (s *fakeServer) Err() error            { return s.endErr }
func (s *fakeServer) Stop(ctx context.Context) error {
	s.stopped++
	return errors.Join(s.stopErr, ctx.Err())
}

// up prints when the node is ready, stops it when interrupted, and reports why it failed.
func TestUp(t *testing.T) {
	const ready = "ready nats://127.0.0.1:4222 http://127.0.0.1:8420\n"
	ended := make(chan struct{})
	close(ended)
	broken := errors.New("the disk is full: make room and start again")
	for _, test := range []struct {
		name      string
		server    fakeServer
		interrupt bool
		out, errs string
		status    int
	}{
		{"an interrupted node stops", fakeServer{}, true, ready, "", cmdkit.ExitDone},
		{"a node that cannot start", fakeServer{startErr: broken}, false, "", "belfry: the disk is full: make room and start again\n", cmdkit.ExitFailed},
		{"a node whose log a later version wrote", fakeServer{startErr: fmt.Errorf("message 4: %w", eventlog.ErrNewer)}, false, "", "belfry: message 4: use a later one\n", cmdkit.ExitUsage},
		{"a node that is interrupted before it is ready", fakeServer{startErr: context.Canceled}, true, "", "", cmdkit.ExitDone},
		{"a node that ends by itself", fakeServer{ended: ended, endErr: broken}, false, ready, "belfry: the disk is full: make room and start again\n", cmdkit.ExitFailed},
		{"a node that fails to stop", fakeServer{stopErr: broken}, true, ready, "belfry: the disk is full: make room and start again\n", cmdkit.ExitFailed},
	} {
		t.Run(test.name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if test.interrupt {
				test.server.onStart = cancel
			}
			var out, errs bytes.Buffer
			term := &terminal.Terminal{Out: &out, Errs: &errs}
			status := cmdkit.Report(term, serve(ctx, &out, slog.New(slog.DiscardHandler), &test.server, StopTimeout, nil, &notifier{}))
			if status != test.status || out.String() != test.out || errs.String() != test.errs {
				t.Errorf("got status %d, output %q, standard error %q, want %d, %q, %q", status, &out, &errs, test.status, test.out, test.errs)
			}
			if test.server.stopped != 1 {
				t.Errorf("the server was stopped %d times, want once", test.server.stopped)
			}
		})
	}
}
