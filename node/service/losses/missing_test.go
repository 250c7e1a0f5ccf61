package losses

import (
	"context"
	"log/slog"
	"testing"
)

func TestAMessageClosesOnlyItsOwnLossAfterARestart(t *testing.T) {
	key := Key{Record: "rul_1", Reason: Paused}
	before := NewLedger()
	before.AddMessage(key, "dismissed")
	before.Dismiss(key, true)
	before.AddMessage(key, "resent")
	before.AddMessage(key, "lost")

	stopped, stop := context.WithCancel(t.Context())
	stop()
	after := NewLedger()
	before.SaveChanges(stopped, after.Load, slog.Default())

	after.Recover("rul_2", "lost")
	for _, id := range []string{"dismissed", "resent", "resent", "new"} {
		after.Recover("rul_1", id)
	}

	if open := after.Tallies()[0].Open.Count; open != 1 {
		t.Errorf("%d losses are open, want 1", open)
	}
}
