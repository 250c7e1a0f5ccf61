package sim_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// TestAWaitOfThirtyDays proves that a run goes on at its time, and with the steps that it began with. Meanwhile its node
// restarts and is killed, and its automation is changed.
func TestAWaitOfThirtyDays(t *testing.T) {
	setting.Long(t)
	simulate(t, day, func(w *simulatedNode) {
		// Belfry counts whole milliseconds. The start of a node ends between two of them by chance; this run always begins there.
		w.until(time.Now().Truncate(time.Millisecond).Add(1900 * time.Microsecond))
		w.function()
		f, from := &api.RefInput{IDOrName: "f"}, time.Now()
		steps := []api.StepInput{{Name: new("hello"), Function: f}, {Name: new("month"), Wait: &api.WaitInput{For: "30d"}}, {Name: new("reminder"), Function: f}}
		a, err := w.client.Automations().Create(w.t.Context(), api.AutomationInput{Name: new("a"), Steps: steps})
		w.must(err)
		run, err := w.client.RunAutomation(w.t.Context(), api.Call{ID: a.ID})
		w.must(err)
		w.until(from.Add(day))
		_, err = w.client.Automations().Update(w.t.Context(), api.AutomationInput{ID: a.ID, Steps: steps[:1]})
		w.must(err)
		w.restartAfter(from.Add(10 * day))
		w.until(from.Add(20 * day))
		w.killFor(from.Add(29 * day))
		w.until(from.Add(31 * day))
		r, lines := w.judge().Runs[run.ID], w.journal.All()
		if r.Status != "Completed" || r.Steps() != len(steps) || len(lines) != 2 {
			w.t.Fatalf("the run is %s with %d steps and %d calls, want Completed with %d and 2", r.Status, r.Steps(), len(lines), len(steps))
		}
		if waited := lines[1].Start.Sub(lines[0].End.Truncate(time.Millisecond)); waited < 30*day || waited > 30*day+2*time.Second {
			w.t.Errorf("the reminder came %s after the greeting, want 30 days", waited)
		}
	})
}
