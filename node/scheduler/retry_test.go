package scheduler_test

import (
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// Code can choose when its next attempt starts. A lost attempt does not count, so it raises max_attempts by one.
func TestCodeChoosesTheTimeOfItsRetry(t *testing.T) {
	setting.Long(t)
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 1, func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Attempt == 2 {
				return wire.Outcome{Kind: wire.Lost}, time.Millisecond
			}
			return wire.Outcome{Kind: wire.Failed, RetryAfterMS: 3_600_000, Error: &wire.Error{Type: "Retry", Message: "429"}}, time.Millisecond
		})
		defer e.kill()
		h.createFunction("f", "code")
		three := 3
		h.do(h.newItem("0000000000000001", "f", time.Second, func(i *api.ItemInput) { i.Retry = &api.RetryInput{MaxAttempts: &three} }))
		time.Sleep(4 * time.Hour)

		var attempts [][2]int // each with its max_attempts
		for _, r := range e.runs()["run_0000000000000001"] {
			attempts = append(attempts, [2]int{r.Attempt, r.MaxAttempts})
		}
		if want := [][2]int{{1, 3}, {2, 3}, {3, 4}, {4, 4}}; !slices.Equal(attempts, want) {
			t.Errorf("the executor got the attempts %v, want %v", attempts, want)
		}
		v := h.judge()
		claims := v.Items["sci_0000000000000001"].Claims
		if len(claims) != 4 || len(v.Violations) > 0 {
			t.Fatalf("got %d attempts, want 4; violations: %v", len(claims), v.Violations)
		}
		for n, hours := range []int{1, 0, 1} {
			if wait := claims[n+1].At.Sub(claims[n].At).Round(time.Hour); wait != time.Duration(hours)*time.Hour {
				t.Errorf("attempt %d came after %v, want %d h", n+2, wait, hours)
			}
		}
		if r := h.runOf("0000000000000001"); r.Status != api.Failed || r.Error.Type != "Retry" {
			t.Errorf("the run is %s with the error %+v, want Failed with Retry", r.Status, r.Error)
		}
	})
}

// The lateness of a run is that of its first attempt, also if that ended without a report because its executor crashed
// or hung. The record and the event that ends the run agree on it.
func TestLatenessIsThatOfTheFirstAttempt(t *testing.T) {
	for name, c := range map[string]struct {
		onLoss, status string
		attempts       int
	}{
		"the run is repeated after the crash": {"retry", "Completed", 2},
		"the run fails with the crash":        {"fail", "Failed", 1},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				h.createFunction("f", "code")
				h.updateFunction("f", api.FunctionInput{OnExecutorLoss: &c.onLoss})
				h.do(h.newItem("0000000000000001", "f", 0))
				time.Sleep(3 * time.Second) // the item waits for an executor
				first := h.startExecutor("first", "i1", 1, succeed(time.Hour))
				time.Sleep(10 * time.Second)
				first.kill()
				time.Sleep(time.Minute)
				second := h.startExecutor("second", "i1", 1, succeed(time.Second))
				defer second.kill()
				time.Sleep(time.Minute)

				run := h.runOf("0000000000000001")
				if string(run.Status) != c.status || run.Attempt != c.attempts || run.LatenessMS == nil || *run.LatenessMS < 3000 || *run.LatenessMS > 5000 {
					t.Fatalf("the run is %s after %d attempts with the lateness %v, want %s after %d and some 3 s", run.Status, run.Attempt, run.LatenessMS, c.status, c.attempts)
				}
				events, err := eventlog.Decode(h.commits()[run.Seq-1].Body)
				if err != nil {
					t.Fatal(err)
				}
				for _, e := range events {
					ended := eventlog.Ended{}
					switch d := e.Data.(type) {
					case *eventlog.Completed:
						ended = d.Ended
					case *eventlog.Failed:
						ended = d.Ended
					}
					if ended.LatenessMS != *run.LatenessMS {
						t.Errorf("the last event has the lateness %v, want %v as in the record", ended.LatenessMS, *run.LatenessMS)
					}
				}
			})
		})
	}
}
