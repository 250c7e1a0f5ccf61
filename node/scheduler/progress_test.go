package scheduler_test

import (
	"cmp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

const reportingItem = "0000000000000001"

// reportsAttempt makes the number of each attempt its progress.
func reportsAttempt(e *executor) {
	e.changeHeartbeat = func(h *wire.Heartbeat) {
		for _, a := range h.Attempts {
			h.Progress = append(h.Progress, wire.AttemptProgress{
				Attempt: wire.Attempt{Run: a.Run, Attempt: a.Attempt}, Progress: wire.Progress{Done: float64(a.Attempt)},
			})
		}
	}
}

// wantProgress checks what a node knows of reportingItem. 0 stands for no progress.
func wantProgress(t *testing.T, s *scheduler.Scheduler, status projection.Status, done float64) {
	t.Helper()
	err := s.Read(t.Context(), func(state *projection.State) {
		job := state.Job(eventlog.PrefixItem + reportingItem)
		got := cmp.Or(s.Live().Progress(job), record.Progress(job), &eventlog.Progress{})
		if job.Status != status || got.Done != done {
			t.Errorf("the run is %s at %v, want %s at %v", job.Status, got.Done, status, done)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestProgressReachesAllNodesAndOutlastsLeaderAndExecutor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		n1 := h.join("n1", memlog.Faults{})
		n2 := h.join("n2", memlog.Faults{})
		h.lead(n1)
		h.createFunction("hello", "code")
		h.do(h.newItem(reportingItem, "hello", 0))

		e := h.startExecutor("x1", "i1", 1, succeed(time.Minute), reportsAttempt)
		time.Sleep(3 * time.Second)
		wantProgress(t, n2, projection.Processing, 1)

		n1.Stop()
		h.lead(n2)
		wantProgress(t, n2, projection.Processing, 1)

		for _, name := range []string{"x2", "x3", "x4"} {
			e.kill()
			time.Sleep(2 * wire.LostAfter)
			wantProgress(t, n2, projection.Queued, 0)

			e = h.startExecutor(name, "i1", 1, succeed(time.Minute), reportsAttempt)
			time.Sleep(3 * time.Second)
		}

		e.kill()
		time.Sleep(time.Minute)
		wantProgress(t, n2, projection.Failed, 4)
	})
}

func TestARetryBeginsWithoutProgress(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("x1", "i1", 1, func(r wire.Run) (wire.Outcome, time.Duration) {
			o, takes := fail(10 * time.Second)(r)
			if r.Attempt == 1 {
				o.Progress = &wire.Progress{Done: 7}
			}
			return o, takes
		})
		defer e.kill()

		h.createFunction("hello", "code")
		h.do(h.newItem(reportingItem, "hello", 0, func(in *api.ItemInput) {
			in.Retry = &api.RetryInput{MaxAttempts: new(2)}
		}))

		time.Sleep(15 * time.Second)
		wantProgress(t, h.Scheduler, projection.Queued, 7)

		time.Sleep(10 * time.Second)
		wantProgress(t, h.Scheduler, projection.Processing, 0)

		time.Sleep(time.Minute)
		wantProgress(t, h.Scheduler, projection.Failed, 0)
	})
}
