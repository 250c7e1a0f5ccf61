package scheduler_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// Items of a pool without executors wait, and the node reports the pool. The pool name "none" has no special
// meaning.
func TestAPoolWithoutExecutors(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		h.updateFunction("hello", api.FunctionInput{Pool: new("none")})
		h.do(h.newItem("0000000000000001", "hello", 0))
		time.Sleep(time.Minute)
		if got := h.status("0000000000000001"); got != projection.Queued || h.Stats().Sent.Load() != 0 {
			t.Errorf("without an executor, the item is %v after %d runs were sent, want Queued after 0", got, h.Stats().Sent.Load())
		}
		if err := h.Unserved(); err == nil || !strings.Contains(err.Error(), "pool none") {
			t.Errorf("Unserved returned %v, want an error that names pool none", err)
		}
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		h.updateFunction("hello", api.FunctionInput{Pool: new("default")})
		time.Sleep(5 * time.Second)
		if got := h.status("0000000000000001"); got != projection.Completed || h.Unserved() != nil {
			t.Errorf("with an executor, the item is %v and Unserved returned %v, want Completed and nil", got, h.Unserved())
		}
	})
}

func TestTheProblemNamesEachPoolWithoutAnExecutor(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		h.updateFunction("hello", api.FunctionInput{Pool: new("reports")})
		h.createTasks("send")
		h.do(h.newItem("first", "hello", 0), h.newItem("second", "send", 0, inPool("mail")), h.newItem("third", "send", 0, inPool("gpu")))
		time.Sleep(time.Minute)

		for _, pool := range []string{"reports", "mail", "gpu"} {
			if err := h.Unserved(); err == nil || !strings.Contains(err.Error(), "pool "+pool) {
				t.Errorf("Unserved returned %v, want an error that names the pool %s", err, pool)
			}
		}
	})
}

// If its function is gone, an item fails though there is no executor, and a trigger pauses. Only logs of earlier releases
// have such items and triggers.
func TestWorkWithoutItsFunctionEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.boot()
		h.createFunction("hello", "code")
		h.do(h.newItem("0000000000000001", "hello", time.Minute), h.newTrigger("0000000000000001", "* * * * *", "hello"))
		h.Stop()
		deleted, err := eventlog.Encode(&eventlog.Event{
			ID: "earlier.0", Source: "/belfry/local", Entity: eventlog.EntityFunction, Subject: eventlog.PrefixFunction + "hello",
			Revision: 2, Time: eventlog.TimeOf(h.clock()), Actor: "admin", CauseIndex: -1, Data: &eventlog.Deleted{Name: "hello"},
		})
		if err == nil {
			err = h.log.Append(t.Context(), "local", h.LastSeq(), "earlier", eventlog.AppendCommit(nil, []eventlog.Encoded{deleted}, []uint64{2}))
		}
		if err != nil {
			t.Fatal(err)
		}
		defer h.boot().Stop()
		time.Sleep(2 * time.Minute)
		if got := h.status("0000000000000001"); got != projection.Failed {
			t.Errorf("the item is %v, want Failed", got)
		}
		_ = h.Look(func(s *projection.State) {
			if i := s.Trigger(triggerID); bool(i.Active) || !strings.Contains(i.PauseReason, "fun_hello was deleted") {
				t.Errorf("the trigger is active (%t) with the pause reason %q, want a pause that names the function", i.Active, i.PauseReason)
			}
		})
	})
}

// A report with too many log lines is cut, so that its event fits into the log and the run is not repeated.
func TestAReportWithTooManyLinesIsCut(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		e := h.startExecutor("x", "I1", 2, func(wire.Run) (wire.Outcome, time.Duration) {
			return wire.Outcome{Kind: wire.Completed, Result: []byte("1"), Logs: make([]wire.LogLine, 12_000)}, time.Millisecond
		})
		defer e.kill()
		h.do(h.newItem("0000000000000001", "hello", 0))
		time.Sleep(30 * time.Second)
		received := 0
		for _, runs := range e.runs() {
			received += len(runs)
		}
		if got := h.status("0000000000000001"); got != projection.Completed || received != 1 {
			t.Errorf("the item is %v and was sent %d times, want Completed and once", got, received)
		}
	})
}
