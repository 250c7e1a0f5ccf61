package scheduler_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// panicking is a command that panics when it is decided.
type panicking struct{ command.Command }

func (panicking) Target() (eventlog.Entity, string) { return eventlog.EntityUser, "defect" }

// A panic in a command or a read fails only that request. Other commands of the same request are stored.
func TestAPanicFailsOnlyItsRequest(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("f", "pass")
		answer, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{panicking{}, h.newItem("one", "f", time.Hour)}})
		if err != nil || len(answer.Results) != 2 {
			t.Fatal(answer, err)
		}
		if err := answer.Results[0].Err; !api.Is(err, api.Internal) {
			t.Errorf("the panicking command got the error %v, want internal", err)
		}
		if got := h.status("one"); got != projection.Queued {
			t.Errorf("the item of the same request is %v, want Queued", got)
		}
		broken := func(*projection.State) { panic("defect") }
		if err := h.Read(t.Context(), broken); !api.Is(err, api.Internal) {
			t.Errorf("a read that panics got the error %v, want internal", err)
		}
		if _, err := h.Do(t.Context(), scheduler.Request{View: broken}); !api.Is(err, api.Internal) {
			t.Errorf("a request that only reads, and panics, got the error %v, want internal", err)
		}
		if _, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{h.newItem("two", "f", time.Hour)}, View: broken}); !api.Is(err, api.Timeout) {
			t.Errorf("a command whose read panics got the error %v, want timeout", err)
		}
		if got := h.status("two"); got != projection.Queued {
			t.Errorf("the item whose read panicked is %v, want Queued", got)
		}
		h.judge()
	})
}

// spoil damages the scheduler's state, so that it panics when the next event has begun its commit.
func (h *harness) spoil() {
	h.t.Helper()
	h.createFunction("slack", "pass")
	h.do(h.newRule("r", `"subject":"belfry.feed.user.*.created"`))
	if _, err := h.Do(h.t.Context(), scheduler.Request{View: func(s *projection.State) { s.RulesOfEvents()[0] = nil }}); err != nil {
		h.t.Fatal(err)
	}
}

// After a panic while events are folded, the scheduler drops its state and reads the log again.
func TestAPanicWhileFoldingReloadsTheLog(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("f", "pass")
		h.do(h.newItem("one", "f", time.Hour))
		broken := h.newItem("two", "f", time.Hour)
		h.spoil()
		if _, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{broken}}); !api.Is(err, api.Internal) {
			t.Errorf("the command got the error %v, want internal", err)
		}
		h.do(broken)
		for _, id := range []string{"one", "two"} {
			if got := h.status(id); got != projection.Queued {
				t.Errorf("item %s is %v, want Queued", id, got)
			}
		}
		h.judge()
	})
}
