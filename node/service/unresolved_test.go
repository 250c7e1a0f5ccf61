package service

import (
	"fmt"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// A failed run is unresolved until its repetition, or a later run of its trigger, has completed.
func TestAFailureIsResolvedByALaterSuccess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		time.Sleep(2 * time.Hour)
		// call adds a run that somebody started by hand some minutes ago. It repeats the run retryOf, unless that is empty.
		call := func(minutes int, retryOf string, end eventlog.Payload) string {
			at, run := eventlog.TimeOf(time.Now())-eventlog.Time(minutes*60_000), fmt.Sprintf("run_CALL%022d", minutes)
			d := &eventlog.RunCreated{Name: "hello", ScheduledFor: at, RetryOf: retryOf}
			d.Function.ID = function
			for n, data := range []eventlog.Payload{d, &eventlog.Claimed{}, end} {
				c.fold("a", eventlog.EntityRun, run, run, at+eventlog.Time(n), data)
			}
			return run
		}
		trigger := func(id string) string {
			return c.must("a", "trigger.create", "", fmt.Sprintf(`{"id":"sts_000000000000%s","name":%q,"cron_schedule":"@yearly","function":"hello"}`, id, id))
		}
		good, bad, again := trigger("good"), trigger("badd"), trigger("agai")
		want := map[string]bool{}

		c.pastRun(good, function, 50, &eventlog.Failed{})
		c.pastRun(good, function, 49, &eventlog.Completed{})

		c.pastRun(bad, function, 50, &eventlog.Completed{})
		want[c.pastRun(bad, function, 49, &eventlog.Failed{})] = true

		c.pastRun(again, function, 50, &eventlog.Failed{}) // resolved with the later failure, whose repetition completes
		call(40, c.pastRun(again, function, 48, &eventlog.Failed{}), &eventlog.Completed{})
		want[c.pastRun(again, function, 47, &eventlog.Failed{})] = true // that repetition was of the run before

		first := call(39, "", &eventlog.Failed{})
		call(37, call(38, first, &eventlog.Failed{}), &eventlog.Completed{})
		want[call(36, "", &eventlog.Failed{})] = true
		want[call(34, call(35, "", &eventlog.Completed{}), &eventlog.Failed{})] = true

		answer, err := c.ask("a", "run.count", "", `{"unresolved":true}`)
		if err != nil || string(answer) != fmt.Sprintf(`{"count":%d}`, len(want)) {
			t.Errorf("run.count answers %s, %v, want %d", answer, err, len(want))
		}
		answer, err = c.ask("a", "run.count", "", `{"untriggered":true}`)
		if err != nil || string(answer) != `{"count":7}` {
			t.Errorf("run.count of what no trigger started answers %s, %v, want 7", answer, err)
		}
		answer, err = c.ask("a", "run.count", "", fmt.Sprintf(`{"retry_of":%q}`, first))
		if err != nil || string(answer) != `{"count":1}` {
			t.Errorf("run.count with retry_of answers %s, %v, want 1", answer, err)
		}
		found := map[string]bool{}
		for _, id := range c.pagesOf("run.list", `"unresolved":true`, nil) {
			found[id] = true
		}
		if !maps.Equal(found, want) {
			t.Errorf("the unresolved runs are %v, want %v", found, want)
		}
	})
}

func TestTheRunsOfABackfillStandApartFromTheirTrigger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		time.Sleep(2 * time.Hour)
		trigger := c.must("a", "trigger.create", "", `{"name":"t","cron_schedule":"@yearly","function":"hello"}`)
		backfill := func(minutes int, end eventlog.Payload) {
			at, run := eventlog.TimeOf(time.Now())-eventlog.Time(minutes*60_000), fmt.Sprintf("run_FILL%022d", minutes)
			d := &eventlog.TriggerFired{Run: run, ScheduledFor: at, Function: eventlog.Ref{ID: function}, Manual: true, Backfill: &eventlog.BackfillStep{}}
			c.fold("a", eventlog.EntityTrigger, trigger, trigger, at, d)
			c.fold("a", eventlog.EntityRun, run, trigger, at+1, &eventlog.Claimed{})
			c.fold("a", eventlog.EntityRun, run, trigger, at+2, end)
		}
		backfill(50, &eventlog.Failed{})
		c.pastRun(trigger, function, 49, &eventlog.Completed{})
		c.pastRun(trigger, function, 48, &eventlog.Failed{})
		backfill(47, &eventlog.Failed{})
		backfill(46, &eventlog.Completed{})
		if answer, err := c.ask("a", "run.count", "", `{"unresolved":true}`); string(answer) != `{"count":3}` {
			t.Errorf("run.count answers %s, %v, want 3", answer, err)
		}
		_ = c.nodes["a"].cfg.Scheduler.Look(func(st *projection.State) {
			if got := st.Trigger(trigger); got.FailuresInARow != 1 || got.RecoveredBy != "" {
				t.Errorf("the trigger is %+v, want one failure in a row and no recovery", got)
			}
		})
	})
}
