package conformance

import (
	"context"
	"errors"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/wait"
)

// Purge tests the function that removes the beginning of a log. The log is empty.
func Purge(t *testing.T, log eventlog.Log, purge func(ctx context.Context, before uint64) error) {
	stored := fill(t, log, "n1", 5)
	for _, step := range []struct {
		before, first uint64
		refused       bool
	}{{0, 1, false}, {1, 1, false}, {6, 1, true}, {99, 1, true}, {3, 3, false}, {3, 3, false}, {2, 3, false}, {0, 3, false}, {5, 5, false}} {
		if err := purge(wait.Context(t), step.before); (err != nil) != step.refused {
			t.Errorf("the purge before %d returns %v, want an error: %t", step.before, err, step.refused)
		}
		info, err := log.Info(wait.Context(t))
		if err != nil || info.FirstSeq != step.first || info.LastSeq != 5 || info.Check(5) != nil {
			t.Fatalf("after the purge before %d the log has %+v, %v; want sequences %d to 5", step.before, info, err, step.first)
		}
		if _, err := log.Get(wait.Context(t), step.first-1); !errors.Is(err, eventlog.ErrNotFound) {
			t.Errorf("the message before %d: got %v, want %v", step.first, err, eventlog.ErrNotFound)
		}
		first, _ := log.Get(wait.Context(t), step.first) // the comparison shows an error
		wantMessage(t, first, stored[step.first-1])
	}
	if next := fill(t, log, "n1", 1)[0]; next.Seq != 6 {
		t.Errorf("the next message has sequence %d, want 6", next.Seq)
	}
}
