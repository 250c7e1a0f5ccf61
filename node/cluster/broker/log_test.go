package broker

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/logged"
)

// The log of the NATS server goes to slog. A normal run logs only debug lines.
func TestANormalRunLogsOnlyDebugLines(t *testing.T) {
	log, logger := logged.New()
	b := start(t, func(c *Config) { c.Logger = logger })
	createStream(t, must(b.NodeConn("test"))(t))
	b.Stop()
	if loud := log.Above(); len(loud) > 0 {
		t.Fatalf("got the lines %q above the debug level, want none", loud)
	}
	if log.String() == "" {
		t.Fatal("the log is empty, want debug lines of the server")
	}
}

func TestRefusedPublishIsLogged(t *testing.T) {
	log, logger := logged.New()
	b := start(t, func(c *Config) { c.Logger = logger })
	executor := must(b.ExecutorConn("e1"))(t)
	wantPublishRefused(t, executor, "belfry.events.x")
	b.Stop()
	lines := strings.Join(log.Above(), "")
	if !strings.Contains(lines, "the NATS client may not publish on this subject") || !strings.Contains(lines, "subject=belfry.events.x") {
		t.Fatalf("got the log %s, want the refusal and its subject", lines)
	}
}
