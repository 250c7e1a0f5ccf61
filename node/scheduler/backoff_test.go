package scheduler_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

// endAs returns a function whose attempts end at once, with the given kind of outcome.
func endAs(how wire.OutcomeKind) func(wire.Run) (wire.Outcome, time.Duration) {
	return func(wire.Run) (wire.Outcome, time.Duration) { return wire.Outcome{Kind: how}, time.Millisecond }
}

// createItems creates n items that are due now.
func (h *harness) createItems(n int, function string, change ...func(*api.ItemInput)) {
	h.t.Helper()
	for i := range n {
		h.do(h.newItem(fmt.Sprintf("%016d", i), function, 0, change...))
	}
}

// The scheduler waits longer and longer before it repeats a run that executors hand back.
func TestHandedBackRunsAreRepeatedWithABackoff(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		bad := h.startExecutor("bad", "i1", 4, endAs(wire.HandedBack))
		defer bad.kill()
		h.createFunction("hello", "code")
		h.createItems(4, "hello") // further ones would not be tried: these keep their places
		time.Sleep(time.Minute)
		for id, i := range h.judge().Items {
			if n := len(i.Claims); n < 2 || n > 12 {
				t.Errorf("%s was claimed %d times in a minute, want 2 to 12", id, n)
			}
		}
		// Another executor joins and runs everything.
		good := h.startExecutor("good", "i1", 8, succeed(time.Millisecond))
		defer good.kill()
		time.Sleep(2*time.Second + time.Minute)
		v := h.judge()
		if v.AllEnded(); len(v.Violations) > 0 {
			t.Error(v.Violations)
		}
	})
}

// A working executor completes all items although another executor ends every attempt at once.
func TestAWorkingExecutorCompletesWhatAnotherHandsBack(t *testing.T) {
	for _, how := range []wire.OutcomeKind{wire.HandedBack, wire.Lost} {
		t.Run(string(how), func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				bad := h.startExecutor("bad", "i1", 16, endAs(how))
				defer bad.kill()
				good := h.startExecutor("good", "i1", 4, succeed(time.Second))
				defer good.kill()
				h.createFunction("hello", "code")
				time.Sleep(time.Second)
				h.createItems(20, "hello")
				time.Sleep(8 * time.Second) // 5 s of work
				v := h.judge()
				v.AllEnded()
				claims := 0
				for id, i := range v.Items {
					claims += len(i.Claims)
					if i.Status != "Completed" {
						t.Errorf("%s is %s, want Completed", id, i.Status)
					}
				}
				if claims > 160 || len(v.Violations) > 0 {
					t.Errorf("%d claims for 20 items, want at most 160; violations: %v", claims, v.Violations)
				}
			})
		})
	}
}

// The scheduler ignores an executor whose heartbeats have invalid fields. Its items run on another executor.
func TestInvalidHeartbeatsAreIgnored(t *testing.T) {
	setting.Long(t)
	for name, change := range map[string]func(*wire.Heartbeat){
		"an incarnation of 600 KB":        func(a *wire.Heartbeat) { a.Incarnation = strings.Repeat("x", 600_000) },
		"no incarnation":                  func(a *wire.Heartbeat) { a.Incarnation = "" },
		"a million slots":                 func(a *wire.Heartbeat) { a.Slots = 1_000_000 },
		"a negative number of busy slots": func(a *wire.Heartbeat) { a.Busy = -1 },
		"the name of another executor":    func(a *wire.Heartbeat) { a.Name = "good" },
		"a run id of 600 KB": func(a *wire.Heartbeat) {
			a.Attempts = []wire.AttemptStatus{{Run: strings.Repeat("x", 600_000), Attempt: 1}}
		},
		"sandbox gaps of 600 KB":     func(a *wire.Heartbeat) { a.SandboxGaps = strings.Repeat("x", 600_000) },
		"a Python version of 600 KB": func(a *wire.Heartbeat) { a.Python = strings.Repeat("x", 600_000) },
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				bad := h.startExecutor("bad", "i1", 4, succeed(time.Hour), func(e *executor) { e.changeHeartbeat = change })
				defer bad.kill()
				h.createFunction("hello", "code")
				time.Sleep(2 * time.Second)
				if in := h.Status(t.Context()).In("default"); len(in) > 1 {
					t.Errorf("the pool has the executors %v, want at most one", in)
				}
				h.createItems(4, "hello")
				time.Sleep(time.Second)
				for i := range 4 {
					if got := h.status(fmt.Sprintf("%016d", i)); got != projection.Queued {
						t.Fatalf("item %d is %v, want Queued", i, got)
					}
				}
				bad.kill()
				good := h.startExecutor("good", "i2", 4, succeed(time.Millisecond))
				defer good.kill()
				time.Sleep(10 * time.Second)
				v := h.judge()
				if v.AllEnded(); len(v.Violations) > 0 {
					t.Error(v.Violations)
				}
			})
		})
	}
}

// A run is not retried if its outcome is final, as when its result cannot be stored.
func TestAFinalFailureIsNotRetried(t *testing.T) {
	setting.Long(t)
	for final, claims := range map[bool]int{true: 1, false: 3} {
		t.Run(fmt.Sprintf("final %t", final), func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				e := h.startExecutor("local", "i1", 1, func(wire.Run) (wire.Outcome, time.Duration) {
					return wire.Outcome{Kind: wire.Failed, Final: final, Error: &wire.Error{Type: "ResultNotJSON", Message: "no"}}, time.Millisecond
				})
				defer e.kill()
				h.createFunction("hello", "code")
				three := 3
				h.createItems(1, "hello", func(i *api.ItemInput) { i.Retry = &api.RetryInput{MaxAttempts: &three} })
				time.Sleep(time.Hour)
				for id, i := range h.judge().Items {
					if len(i.Claims) != claims || i.Status != "Failed" {
						t.Errorf("%s is %s after %d attempts, want Failed after %d", id, i.Status, len(i.Claims), claims)
					}
				}
			})
		})
	}
}
