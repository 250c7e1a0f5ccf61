package server

import (
	"bytes"
	"context"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
)

// Metrics can be read before and after the start of a node. The start logs no error.
func TestMetricsBeforeAndAfterTheStart(t *testing.T) {
	var logged bytes.Buffer
	n, err := New(Config{
		DataDir: t.TempDir(), DontListen: true, NoExec: true,
		Logger: slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelError})),
	})
	if err != nil {
		t.Fatal(err)
	}
	scrape := func(when string, want int) {
		t.Helper()
		if got, err := testutil.GatherAndCount(n.metrics, "belfry_ready", "belfry_ready_items", "belfry_member_alive"); err != nil || got != want {
			t.Errorf("%s: got %d series and error %v, want %d", when, got, err, want)
		}
	}
	scrape("before its start", 1)
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	scrape("after its start", 3)
	if err := n.Stop(context.Background()); err != nil {
		t.Fatal(err)
	}
	if logged.Len() > 0 {
		t.Errorf("got the log %s, want no errors", &logged)
	}
}
