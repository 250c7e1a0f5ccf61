package cli

import (
	"bytes"
	"context"
	"encoding/json/jsontext"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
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
		if status := Main(ctx, args, nil, out, errs); status != cmdkit.ExitDone || errs.Len() > 0 {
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
		want := "admin cluster.status {}\nadmin audit.events {\"entity\":\"item\",\"after\":\"120\",\"wait\":\"5s\"}\n"
		switch args[3] {
		case "--since":
			want = "admin audit.events {\"since\":\"2026-01-01T00:00:00Z\",\"wait\":\"5s\"}\n"
		case "--after":
			want = "admin audit.events {\"after\":\"4711.00002\",\"wait\":\"5s\"}\n"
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
	if status != cmdkit.ExitFailed || out != "" || strings.Count(errs, "\n") != 1 || !strings.Contains(errs, "sci_01KAQ3V9M2Z8Y4T6R1W5X7STCK has not ended within 10ms") {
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
	if status != cmdkit.ExitFailed || out.Len() > 0 || !strings.Contains(errs.String(), "interrupted: item sci_01KAQ3V9M2Z8Y4T6R1W5X7STCK continues") {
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
	if status != cmdkit.ExitFailed || out.Len() > 0 || !strings.HasPrefix(errs.String(), "belfry: interrupted") {
		t.Errorf("got status %d, output %q, standard error %q, want that it was interrupted", status, &out, &errs)
	}
}

// Without the id, a user would start the work a second time.
func TestARefusedWaitNamesTheRun(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(verb string, _ []byte) string {
		if verb == "function.run" {
			return `{"id":"run_1","status":"Queued"}`
		}
		return `{"error":{"code":"unauthorized","message":"the token was deleted"}}`
	}

	for _, flag := range []string{"--wait", "--follow"} {
		status, _, errs := run(t, "function", "run", "fun_1", flag)
		if status != cmdkit.ExitFailed || !strings.Contains(errs, "unauthorized") || !strings.Contains(errs, "belfry run get run_1") {
			t.Errorf("%s: got status %d and %q, want the error and the run", flag, status, errs)
		}
	}
}
