package scheduler_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/memlog"
)

// serveChoices starts an executor that stores choices, and then sleeps for a minute. Unless it is current, it is of 0.5.0.
func (h *harness) serveChoices(name string, current bool) *executor {
	p := newPlayer(h)
	return p.start(name, "i1", func(e *executor) {
		e.changeHeartbeat = func(b *wire.Heartbeat) {
			b.Steps = true
			b.Choices = current
		}
		e.run = func(r wire.Run) (wire.Outcome, time.Duration) {
			if len(r.Steps) > 0 {
				return wire.Outcome{Kind: wire.Completed}, time.Millisecond
			}

			p.step(e, r, wire.Step{Number: 1, Name: "choices\t1", Thread: true}, "", "")
			return wire.Outcome{Kind: wire.Waiting, Wait: &wire.Wait{Name: "nap", Kind: "sleep", After: "1m"}}, time.Millisecond
		}
	})
}

func TestOnlyAnExecutorThatKnowsChoicesReplaysThem(t *testing.T) {
	for name, c := range map[string]struct {
		level       int
		knowChoices bool
	}{
		"all members know choices":          {eventlog.LevelChoices, true},
		"a member is of an earlier release": {eventlog.LevelChoices - 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.eventLevel = func() (int, []string) { return c.level, []string{"n2"} }
				h.boot()
				defer h.Stop()

				first := h.serveChoices("local", true)
				h.begin("valstorm.step race")
				time.Sleep(10 * time.Second)
				if tries := first.runs()["run_one"][0].StepTries; (tries > 0) != c.knowChoices {
					t.Errorf("the executor is told of %d tries", tries)
				}

				first.kill()
				old := h.serveChoices("old", false)
				time.Sleep(2 * time.Minute)
				if got := len(old.runs()["run_one"]) > 0; got == c.knowChoices {
					t.Errorf("the earlier executor has got the run: %t", got)
				}

				h.serveChoices("new", true)
				time.Sleep(time.Minute)
				if run := h.runOf("one"); run.Status != "Completed" {
					t.Errorf("the run is %s", run.Status)
				}
				h.judge()
			})
		})
	}
}
