package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// lineCounter is an output that calls done when it has the given number of lines.
type lineCounter struct {
	bytes.Buffer
	lines int
	done  func()
}

func (c *lineCounter) Write(b []byte) (int, error) {
	n, err := c.Buffer.Write(b)
	if strings.Count(c.String(), "\n") >= c.lines {
		c.done()
	}
	return n, err
}

// audit tail prints new events until it is interrupted.
func TestAuditTail(t *testing.T) {
	b := startBelfry(t)
	for _, args := range [][]string{
		{"belfry", "audit", "tail", "--entity", "item"},
		{"belfry", "audit", "tail", "--since", "2026-01-01T00:00:00Z", "-o", "json"},
		{"belfry", "audit", "tail", "--after", "4711.00002"},
	} {
		b.takeRequests()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		out, errs := &lineCounter{lines: 3, done: cancel}, &bytes.Buffer{}
		if status := Main(ctx, args, nil, out, errs); status != exitDone || errs.Len() > 0 {
			t.Fatalf("%v: got status %d, standard error %q", args, status, errs)
		}
		lines := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
		if len(lines) != 3 || !strings.Contains(lines[0], "node.opened") || !strings.Contains(lines[2], "item.canceled") {
			t.Errorf("%v: got the lines %q, want three events from node.opened to item.canceled", args, lines)
		}
		if args[3] == "--since" && !jsontext.Value(lines[2]).IsValid() {
			t.Errorf("%q is not JSON", lines[2])
		}
		requests := strings.Join(b.takeRequests(), "\n")
		want := "admin cluster.status {}\nadmin audit.events {\"entity\":\"item\",\"after\":\"120\"}\n"
		switch args[3] {
		case "--since":
			want = "admin audit.events {\"since\":\"2026-01-01T00:00:00Z\"}\n"
		case "--after":
			want = "admin audit.events {\"after\":\"4711.00002\"}\n"
		}
		if !strings.HasPrefix(requests, want) || !strings.Contains(requests, `"after":"5.0"`) {
			t.Errorf("got requests %v, want first %v, then one for the events after the last one", requests, want)
		}
	}
}

// item create fails if the item has not ended after --wait-timeout.
func TestWaitTimeout(t *testing.T) {
	startBelfry(t)
	status, out, errs := run(t, "item", "create", "--name", "stuck", "--in", "0s", "--function", "hello", "--wait-timeout", "10ms")
	if status != exitFailed || out != "" || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, "sci_01KAQ3V9M2Z8Y4T6R1W5X7STCK has not ended within 10ms") {
		t.Errorf("got status %d, output %q, standard error %q, want the item and the timeout", status, out, errs)
	}
}

// If item create --wait is interrupted, it names the item, which goes on.
func TestAnInterruptedWait(t *testing.T) {
	b := startBelfry(t)
	ctx, cancel := context.WithCancel(t.Context())
	b.beforeReply = func(verb string) {
		if verb == "item.get" {
			cancel()
		}
	}
	var out, errs bytes.Buffer
	status := Main(ctx, words("belfry item create --name stuck --in 0s --function hello --wait"), nil, &out, &errs)
	if status != exitFailed || out.Len() > 0 || !strings.Contains(errs.String(), "interrupted: item sci_01KAQ3V9M2Z8Y4T6R1W5X7STCK goes on") {
		t.Errorf("got status %d, output %q, standard error %q, want that the item goes on", status, &out, &errs)
	}
}

// If a request is interrupted, the command says so.
func TestAnInterruptedRequest(t *testing.T) {
	b := startBelfry(t)
	ctx, cancel := context.WithCancel(t.Context())
	b.beforeReply = func(string) { cancel() }
	b.silent = true
	var out, errs bytes.Buffer
	status := Main(ctx, words("belfry item cancel sci_01KAQ3V9M2Z8Y4T6R1W5X7GRT0"), nil, &out, &errs)
	if status != exitFailed || out.Len() > 0 || !strings.HasPrefix(errs.String(), "belfry: interrupted") {
		t.Errorf("got status %d, output %q, standard error %q, want that it was interrupted", status, &out, &errs)
	}
}

// The items of a file are sent in requests that are not too large.
func TestParts(t *testing.T) {
	item := func(size int) jsontext.Value { return jsontext.Value(`"` + strings.Repeat("x", size-2) + `"`) }
	for _, test := range []struct {
		name  string
		items []jsontext.Value
		want  []int // the number of items in each request
	}{
		{"no items", nil, []int{0}},
		{"as many items as a request may have", repeat(item(10), api.ManyMax), []int{1000}},
		{"one item more", repeat(item(10), api.ManyMax+1), []int{1000, 1}},
		{"large items", repeat(item(300<<10), 7), []int{3, 3, 1}},
		{"an item that is larger than a request may be", []jsontext.Value{item(10), item(2 << 20), item(10)}, []int{1, 1, 1}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []int
			var rows []fileItem
			for n, item := range test.items {
				rows = append(rows, fileItem{at: n, item: item})
			}
			for _, part := range parts(rows) {
				got = append(got, len(part))
			}
			if fmt.Sprint(got) != fmt.Sprint(test.want) {
				t.Errorf("the requests have %v items, want %v", got, test.want)
			}
		})
	}
}

// repeat returns a list with a value n times.
func repeat(v jsontext.Value, n int) (all []jsontext.Value) {
	for range n {
		all = append(all, v)
	}
	return all
}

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

// up rejects invalid flags, and names them.
func TestUpRejectsInvalidFlags(t *testing.T) {
	for _, args := range [][]string{{"up", "--slots", "-1"}, {"up", "--http-addr", "8420"}, {"up", "--data", ""}} {
		status, out, errs := run(t, args...)
		if status != exitUsage || out != "" || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, args[1]) {
			t.Errorf("%v: got status %d, output %q, standard error %q, want one line with %s", args, status, out, errs, args[1])
		}
	}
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
		{"an interrupted node stops", fakeServer{}, true, ready, "", exitDone},
		{"a node that cannot start", fakeServer{startErr: broken}, false, "", "belfry: the disk is full: make room and start again\n", exitFailed},
		{"a node whose log a later version wrote", fakeServer{startErr: fmt.Errorf("message 4: %w", eventlog.ErrNewer)}, false, "", "belfry: message 4: use a later one\n", exitUsage},
		{"a node that is interrupted before it is ready", fakeServer{startErr: context.Canceled}, true, "", "", exitDone},
		{"a node that ends by itself", fakeServer{ended: ended, endErr: broken}, false, ready, "belfry: the disk is full: make room and start again\n", exitFailed},
		{"a node that fails to stop", fakeServer{stopErr: broken}, true, ready, "belfry: the disk is full: make room and start again\n", exitFailed},
	} {
		t.Run(test.name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if test.interrupt {
				test.server.onStart = cancel
			}
			var out, errs bytes.Buffer
			term := &terminal{out: &out, errs: &errs}
			status := term.report(serve(ctx, &out, slog.New(slog.DiscardHandler), &test.server, stopTimeout, nil))
			if status != test.status || out.String() != test.out || errs.String() != test.errs {
				t.Errorf("got status %d, output %q, standard error %q, want %d, %q, %q", status, &out, &errs, test.status, test.out, test.errs)
			}
			if test.server.stopped != 1 {
				t.Errorf("the server was stopped %d times, want once", test.server.stopped)
			}
		})
	}
}
