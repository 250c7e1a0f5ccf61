package scheduler_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
)

// beginEach starts the item one. Its automation has the step all, with calls that return 100 kB each, and then other steps.
func (h *harness) beginEach(list, then string) {
	h.t.Helper()
	h.createFunction("large", "return 100000")
	h.createFunction("leaf", "1s")

	c, err := command.NewCreate(h.by("admin"), eventlog.EntityAutomation, []byte(`{"name":"a","steps":[{"name":"all","function":"large","each":"`+list+`"}`+then+`]}`), "aut_a")
	if err != nil {
		h.t.Fatal(err)
	}
	h.do(c, h.newItem("one", "", 0, func(i *api.ItemInput) {
		i.Function = nil
		i.Automation = &api.RefInput{IDOrName: "a"}
	}))
}

const readsResults = `,{"name":"sum","function":"leaf","data":{"calls":"{{ len(steps.all.result) }}","last":"{{ len(steps.all.result[3]) }}"}}`

func TestALaterStepReadsLargeResultsOfEach(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, e *executor) {
		h.beginEach("1..4", readsResults)

		h.after(time.Minute, "Completed: all Completed, sum Completed")
		e.mu.Lock()
		defer e.mu.Unlock()
		if got := string(e.received[len(e.received)-1].Data); got != `{"calls":4,"last":100000}` {
			t.Errorf("the last step got %s", got)
		}
	})
}

func TestAnAutomationCompletesWithoutAResultThatIsTooLarge(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.beginEach("1..4", "")

		h.after(time.Minute, "Completed: all Completed")
		h.wantWarning("so the run has no result")
	})
}

func TestResultsBeyondWhatExpressionsReadFailOnlyTheStepThatReadsThem(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.beginEach("1..90", `,{"name":"next","function":"leaf","when":"steps.all.status == 'Completed'"}`+readsResults)

		h.after(time.Minute, "Failed: all Completed, next Completed, sum Failed")
		h.wantWarning("too large for expressions")
	})
}

// A leader of 0.6.0 would give later steps no results.
func TestEachKeepsItsLimitDuringAnUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.eventLevel = func() (int, []string) { return eventlog.LevelChoices, []string{"n2"} }
		h.boot()
		defer h.Stop()
		newPlayer(h).start("local", "i1")

		h.beginEach("1..4", readsResults)

		h.after(time.Minute, "Failed: all Failed")
	})
}

func (h *harness) wantWarning(text string) {
	h.t.Helper()
	for _, c := range h.commits() {
		if strings.Contains(string(c.Body), text) {
			return
		}
	}
	h.t.Errorf("no output says %q", text)
}
