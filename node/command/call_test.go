package command_test

import (
	"log/slog"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// A call with Once repeats a run unless another run repeats it already, also after the node has started again from its
// store.
func TestACallWithOnceRepeatsARunOnce(t *testing.T) {
	s := given(functionID, function(), itemID, item(), claimed(1), &eventlog.Failed{RunAttempt: runAttempt(1)})
	c := command.Call{By: by("admin"), Run: "run_0000000000000100", Once: true, New: eventlog.RunCreated{Name: "i", Function: eventlog.Ref{ID: functionID}, RetryOf: eventlog.RunOfItem(itemID)}}
	if got := s.decide(c); got != "run.created" {
		t.Fatalf("the first repetition is decided as %q, want run.created", got)
	}
	s.add(c.Run, &c.New)
	rows, err := store.InMemory().Open(slog.Default(), func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	restarted := new(state)
	if _, err = rows.Save(s.Checkpoint(s.seq, "last")); err == nil {
		restarted.State, err = projection.Open(rows.Rows())
	}
	if err != nil {
		t.Fatal(err)
	}
	c.Run = "run_0000000000000101"
	for name, s := range map[string]*state{"the next request": s, "a request after a restart": restarted} {
		if got := s.decide(c); got != "" {
			t.Errorf("%s is decided as %q, want no event", name, got)
		}
		again := c
		again.Once = false
		if got := s.decide(again); got != "run.created" {
			t.Errorf("%s without Once is decided as %q, want run.created", name, got)
		}
	}
}
