package scheduler_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/memlog"
)

// serveMasked starts an executor that plays the function f, which calls link. The result of link contains the secret SITE.
// Unless the executor is current, it is of 0.5.0.
func (h *harness) serveMasked(name string, current bool) *executor {
	return newPlayer(h).start(name, "i1", func(e *executor) {
		e.changeHeartbeat = func(b *wire.Heartbeat) {
			b.Steps = true
			b.Unmasks = current
		}
		e.run = func(r wire.Run) (wire.Outcome, time.Duration) { return playMasked(r, current), time.Millisecond }
	})
}

func playMasked(r wire.Run, current bool) wire.Outcome {
	o := wire.Outcome{Kind: wire.Completed}
	switch {
	case r.FunctionName == "link" && current:
		o.Result = []byte(`"***/7"`)
		o.Unmasked = &wire.Unmasked{Result: []byte(`"shop.example/7"`), Secrets: []wire.Secret{{Name: "SITE", Value: "shop.example"}}}
	case r.FunctionName == "link":
		o.Result = []byte(`"***/7"`)
		o.Logs = []wire.LogLine{{Stream: "stderr", Text: "the result contains the secret SITE, which is stored as ***: leave the value out"}}
	case len(r.Steps) == 0:
		o = wire.Outcome{Kind: wire.Waiting, Wait: &wire.Wait{Name: "link", Kind: "call", Function: "link", Calls: []wire.Call{{Data: []byte("{}")}}}}
	case len(r.Steps) == 1:
		o = wire.Outcome{Kind: wire.Waiting, Wait: &wire.Wait{Name: "nap", Kind: "sleep", After: "1m"}}
	}
	return o
}

// withMaskedCall runs a test at an event level, after f was started.
func withMaskedCall(t *testing.T, level int, current bool, test func(*harness, *executor)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.eventLevel = func() (int, []string) { return level, []string{"n2"} }
		h.boot()
		defer h.Stop()

		e := h.serveMasked("local", current)
		h.setSecret("SITE", "shop.example")
		h.createFunction("link", "code")
		h.begin("valstorm.call link")
		time.Sleep(10 * time.Second)

		test(h, e)
		h.judge()
	})
}

func (h *harness) wantUnreadable(why string) {
	h.t.Helper()
	e := h.runOf("one").Error
	if e == nil || e.Type != "SecretUnreadable" || !strings.Contains(e.Message, "the secret SITE") || !strings.Contains(e.Message, why) {
		h.t.Errorf("the caller has the error %+v, want SecretUnreadable with %q", e, why)
	}
}

func TestACallerFailsIfAnEarlierReleaseHasLostTheTrueResult(t *testing.T) {
	for name, c := range map[string]struct {
		level   int
		current bool
	}{
		"a member is of an earlier release":     {eventlog.LevelMasks - 1, true},
		"the executor is of an earlier release": {eventlog.Schema(), false},
	} {
		t.Run(name, func(t *testing.T) {
			withMaskedCall(t, c.level, c.current, func(h *harness, e *executor) {
				h.wantUnreadable("only its masked form is stored")

				runs := e.runs()["run_one"]
				if len(runs) != 1 || runs[0].EncryptsResults != (c.level >= eventlog.LevelMasks) {
					h.t.Errorf("the executor has got %+v", runs)
				}
			})
		})
	}
}

func TestAnEarlierExecutorGetsNoTrueResult(t *testing.T) {
	t.Run("it is the only one", func(t *testing.T) {
		withMaskedCall(t, eventlog.Schema(), true, func(h *harness, e *executor) {
			e.kill()
			old := h.serveMasked("old", false)
			time.Sleep(2 * time.Minute)

			h.wantUnreadable("upgrade that executor")
			if runs := old.runs(); len(runs) > 0 {
				h.t.Errorf("it has got %+v", runs)
			}
		})
	})

	t.Run("a newer one takes the run", func(t *testing.T) {
		withMaskedCall(t, eventlog.Schema(), true, func(h *harness, e *executor) {
			h.serveMasked("a", false)
			h.serveMasked("z", false)
			h.after(2*time.Minute, "Completed: link Completed, nap Completed")

			runs := e.runs()["run_one"]
			step := runs[len(runs)-1].Steps[0]
			if string(step.Result) != `"shop.example/7"` || !slices.Equal(step.Secrets, []wire.Secret{{Name: "SITE", Value: "shop.example"}}) {
				h.t.Errorf("the last attempt has got %s with %v", step.Result, step.Secrets)
			}
		})
	})
}
