package scheduler_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// differs is the outcome of a replay that does not fit.
func differs() wire.Outcome {
	return wire.Outcome{Kind: wire.Failed, Final: true, Error: &wire.Error{Type: command.ErrorReplayDiffers, Message: "other steps"}}
}

// replays replaces what an executor does with its runs.
func (e *executor) replays(run func(wire.Run) (wire.Outcome, time.Duration)) {
	e.mu.Lock()
	defer e.mu.Unlock()

	e.run = run
}

func TestAReplayThatPrefersAnotherVersionReturnsWhenThatIsGone(t *testing.T) {
	withOldExecutor(t, func(t *testing.T, h *harness, old *executor) {
		old.replays(func(r wire.Run) (wire.Outcome, time.Duration) {
			if len(r.OtherVersions) == 0 {
				return succeed(0)(r)
			}

			o := differs()
			o.UnfitVersions = []string{r.AppDigest}
			return o, 20 * time.Second
		})

		other := h.serveVersion("old", "other")
		other.define("other", "", wire.Task{Name: "mail", Hash: "new"})
		time.Sleep(5 * time.Second)
		h.do(h.newItem("one", "mail", 0))

		time.Sleep(time.Second)
		other.define("other", "", wire.Task{Name: "mail", Signature: "old", Hash: "old"})
		time.Sleep(time.Minute)

		if run := h.runOf("one"); run.Status != api.Completed || run.Attempt != 2 {
			t.Errorf("the run is %s in attempt %d, want Completed in the second", run.Status, run.Attempt)
		}
	})
}

func TestARunThatHasBegunBeforeAnApplyTriesEachVersionOnce(t *testing.T) {
	withOldExecutor(t, func(t *testing.T, h *harness, old *executor) {
		run := func(r wire.Run) (wire.Outcome, time.Duration) {
			switch {
			case r.Attempt == 1:
				return wire.Outcome{Kind: wire.Waiting, Wait: &wire.Wait{Name: "nap", Kind: "sleep", After: "1m"}}, 0
			case len(r.OtherVersions) == 0:
				return succeed(0)(r)
			}

			o := differs()
			o.UnfitVersions = []string{r.AppDigest}
			return o, time.Second
		}
		takeSteps := func(e *executor) { e.replays(run) }

		takeSteps(old)
		h.do(h.newItem("one", "mail", 5*time.Second))
		time.Sleep(10 * time.Second)

		h.applyVersion("new")
		takeSteps(h.serveVersion("new", "default"))
		time.Sleep(2 * time.Minute)

		if run := h.runOf("one"); run.Status != api.Completed || run.Attempt != 3 {
			t.Errorf("the run is %s in attempt %d, want Completed in the third", run.Status, run.Attempt)
		}
	})
}

func TestAReplayMayAskForAnotherAttempt(t *testing.T) {
	withOldExecutor(t, func(_ *testing.T, h *harness, old *executor) {
		old.replays(func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Attempt > 1 {
				return succeed(0)(r)
			}

			o := differs()
			o.ReplayAgain = true
			return o, 0
		})
		h.applyVersion("new")

		h.do(h.newItem("one", "mail", 0))
		time.Sleep(time.Second)
		h.wantStatuses(map[string]projection.Status{"one": projection.Completed})
	})
}

func TestEachVersionTriesAReplayAgainAfterAnApply(t *testing.T) {
	withOldExecutor(t, func(t *testing.T, h *harness, old *executor) {
		old.replays(func(wire.Run) (wire.Outcome, time.Duration) { return differs(), 0 })
		h.applyVersion("new")
		h.do(h.newItem("one", "mail", 0))
		time.Sleep(time.Minute)

		h.applyVersion("third")
		time.Sleep(time.Minute)
		if claims := len(old.runs()["run_one"]); claims != 2 {
			t.Errorf("the run had %d claims, want 2", claims)
		}
	})
}

func TestReplayDiffersMentionsTheFailureHandler(t *testing.T) {
	withOldExecutor(t, func(t *testing.T, h *harness, old *executor) {
		old.replays(func(wire.Run) (wire.Outcome, time.Duration) { return differs(), 0 })
		h.createTasks("refund")
		h.do(h.edit(eventlog.EntityFunction, `{"id":"fun_mail","on_failure":"refund"}`))

		h.do(h.newItem("one", "mail", 5*time.Second))
		time.Sleep(time.Minute)
		if got := h.runOf("one").Error; got == nil || got.Message != "other steps (before a rerun, check what the failure handler refund has undone)" {
			t.Errorf("the error is %+v", got)
		}
	})
}

func TestAReplayThatDiffersDuringAnApplyGetsOneMoreTry(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		h.createTasks("mail")
		h.applyVersion("old")

		differ := func(wire.Run) (wire.Outcome, time.Duration) {
			return wire.Outcome{Kind: wire.Failed, Final: true, Error: &wire.Error{Type: command.ErrorReplayDiffers}}, 2 * time.Second
		}
		e := h.startExecutor("new", "i1", 2, differ, func(e *executor) {
			e.define("default", "", wire.Task{Name: "mail", Signature: "new", Hash: "new"})
		})
		t.Cleanup(e.kill)
		time.Sleep(time.Minute)

		h.do(h.newItem("one", "mail", 0))
		time.Sleep(time.Second)
		h.applyVersion("new")
		time.Sleep(time.Minute)

		h.wantStatuses(map[string]projection.Status{"one": projection.Failed})
		if claims := len(e.runs()["run_one"]); claims != 2 {
			t.Errorf("the run had %d claims, want 2", claims)
		}
		h.judge()
	})
}

func TestEachVersionOfAnApplicationTriesAReplayOnce(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		differs := func(wire.Run) (wire.Outcome, time.Duration) {
			return wire.Outcome{Kind: wire.Failed, Final: true, Error: &wire.Error{Type: command.ErrorReplayDiffers}}, 0
		}
		for name, helpers := range map[string]string{"a": "old", "b": "old", "c": "new"} {
			e := h.startExecutor(name, "i1", 1, differs, func(e *executor) { e.define("default", helpers, wire.Task{Name: "mail", Hash: "same"}) })
			t.Cleanup(e.kill)
		}

		h.createTasks("mail")
		h.do(h.newItem("one", "mail", time.Second))
		time.Sleep(time.Minute)

		if run := h.runOf("one"); run.Status != api.Failed || run.Attempt != 2 {
			t.Errorf("the run is %s in attempt %d, want Failed in the second", run.Status, run.Attempt)
		}
		h.judge()
	})
}

func TestAnUnchangedCallerWaitsForTheApplyOfARename(t *testing.T) {
	withStore(t, func(t *testing.T, h *harness) {
		apply := func(function, task string) {
			h.do(h.edit(eventlog.EntityFunction, fmt.Sprintf(
				`{"id":"fun_%s","task":{"name":%q,"app":"shop","hash":"same"},"applied":{"project":"shop","file":"app:shop"}}`, function, task)))
		}
		h.createTasks("order", "bill")
		apply("order", "order")
		apply("bill", "bill")

		replay := func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Attempt > 1 {
				return succeed(0)(r)
			}
			return wire.Outcome{Kind: wire.Failed, Final: true, Error: &wire.Error{Type: command.ErrorReplayDiffers}}, 0
		}
		e := h.startExecutor("app", "i1", 1, replay, func(e *executor) {
			e.define("default", "", wire.Task{Name: "order", Hash: "same"}, wire.Task{Name: "invoice", Hash: "same"})
		})
		t.Cleanup(e.kill)

		h.do(h.newItem("one", "order", time.Second))
		time.Sleep(time.Minute)
		h.wantStatuses(map[string]projection.Status{"one": projection.Queued})

		apply("bill", "invoice")
		time.Sleep(time.Second)
		h.wantStatuses(map[string]projection.Status{"one": projection.Completed})
	})
}
