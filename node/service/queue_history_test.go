package service

import (
	"encoding/json/v2"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func TestTheQueueHistoryCountsItemsThatHaveNotBegun(t *testing.T) {
	const paused = `function.pause {"id":"hello"}
		wait 10s
		`

	tell(t, map[string]story{
		"the delay of a stalled pool grows": paused + `item.create {"name":"a","function":"hello","after":"0s"}
			item.create {"name":"later","function":"hello","after":"1h"}
			wait 2s
			run.queue_history {"since":"2000-01-01T00:00:09Z"} => {"backed_up_since":null,"steps":[{"backlog":0},{"arrived":1,"backlog":1,"delay_ms":1000},{"arrived":0,"delay_ms":2000},{"backlog":1,"delay_ms":2000}]}
			wait 3s
			run.queue_history {"since":"2000-01-01T00:00:14Z"} => {"backed_up_since":"2000-01-01T00:00:10.000Z","steps":[{"arrived":0,"backlog":1},{"delay_ms":5000}]}`,
		"an item that is created late arrives at its creation": paused + `item.create {"name":"a","function":"hello","run_date_time":"2000-01-01T00:00:01Z"}
			wait 1s
			item.cancel {"id":"a"}
			run.queue_history {"since":"2000-01-01T00:00:09Z"} => {"steps":[{"backlog":0,"delay_ms":0},{"arrived":1,"backlog":1,"delay_ms":1000},{"ended":1,"backlog":0}]}`,
		"a canceled item counts only if it was due": paused + `item.create {"name":"a","function":"hello","after":"0s"}
			item.create {"name":"b","function":"hello","after":"2s"}
			wait 1s
			item.cancel {"id":"a"}
			item.cancel {"id":"b"}
			wait 1s
			run.queue_history {"since":"2000-01-01T00:00:10Z"} => {"steps":[{"arrived":1,"backlog":1},{"ended":1,"backlog":0},{"arrived":0,"ended":0}]}`,
		"a pool has only its own work": paused + `function.create {"name":"mail","task":{"name":"shop.mail"}}
			item.create {"name":"a","function":"mail","after":"0s","pool":"mail"}
			function.run {"id":"hello"}
			run.queue_history {"since":"2000-01-01T00:00:09Z"} => {"steps":[{},{"backlog":2}]}
			run.queue_history {"since":"2000-01-01T00:00:09Z","pool":"mail"} => {"steps":[{},{"backlog":1}]}
			run.queue_history {"since":"2000-01-01T00:00:09Z","pool":"code:mail"} => {"steps":[{},{"backlog":0}]}`,
		"bad requests are refused": `run.queue_history {"pool":"my mail"} => invalid pool
			run.queue_history {"since":"2000-01-02T00:00:00Z"} => invalid_time since
			run.queue_history {"since":"1999-11-01T00:00:00Z"} => invalid_time since`,
	})
}

func TestTheQueueHistoryKeepsTheWaitOfARetryOrSaysThatItIsUnknown(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		snooze := command.FinishAttempt{Ending: command.EndedFailed, Reported: command.Reported{Snooze: command.SnoozeRun, RetryAfterMS: 1000}}
		since := eventlog.TimeOf(time.Now())
		item := c.dueItem()
		c.finish(item, snooze)
		time.Sleep(4 * time.Second)

		third := func() api.QueueStep {
			return askFor[api.QueueHistoryView](c, "a", "run.queue_history", fmt.Sprintf(`{"since":"%s"}`, since)).Steps[2]
		}
		waiting := third()
		if waiting.Backlog != 1 || waiting.UnknownWaits != 0 {
			t.Fatalf("while the retry waits, the interval is %+v", waiting)
		}

		by := func() command.By { return command.BySystem(eventlog.TimeOf(time.Now())) }
		e := c.busyExecutor("w1")
		e.decide(command.ClaimJob{By: by(), ID: item, Executor: "w1", Incarnation: "i1"})
		if got := third(); got != waiting {
			t.Errorf("after the retry has started, the interval is %+v, want %+v", got, waiting)
		}

		snooze.By = by()
		snooze.ID = item
		snooze.Attempt = 2
		snooze.Executor = "w1"
		snooze.Incarnation = "i1"
		e.decide(snooze)
		if got := third(); got.UnknownWaits != 1 {
			t.Errorf("after a further wait has begun, the interval is %+v, want an unknown wait", got)
		}
	})
}

func TestTheQueueHistoryShowsSinceWhenRunsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		c.must("a", "function.pause", "", `{"id":"hello"}`)
		trigger := c.must("a", "trigger.create", "", `{"name":"t","cron_schedule":"@yearly","function":"hello"}`)

		zero := eventlog.TimeOf(time.Now())
		second := func(n int) eventlog.Time { return zero + eventlog.Time(n*1000) }
		time.Sleep(200 * time.Second)

		retry := &eventlog.RetryScheduled{RetryAt: second(185)}
		for n, run := range []struct {
			due, started, ended int
			end                 eventlog.Payload
		}{
			{due: 1, started: 2, ended: 3, end: &eventlog.Completed{}}, // before the period
			{due: 10, started: 65, ended: 95, end: &eventlog.Failed{}},
			{due: 91, started: 92, ended: 93, end: retry},
			{due: 125, started: 181, ended: 182, end: &eventlog.Completed{}},
			{due: 160},
		} {
			fired := &eventlog.TriggerFired{Run: fmt.Sprintf("run_%026d", n), ScheduledFor: second(run.due), Name: "t", Manual: true}
			fired.Function.ID = function
			c.fold("a", eventlog.EntityTrigger, trigger, trigger, second(run.due), fired)

			if run.end != nil {
				c.fold("a", eventlog.EntityRun, fired.Run, trigger, second(run.started), &eventlog.Claimed{})
				c.fold("a", eventlog.EntityRun, fired.Run, trigger, second(run.ended), run.end)
			}
		}

		var view api.QueueHistoryView
		answer, _ := c.ask("a", "run.queue_history", "", `{}`)
		if err := json.Unmarshal(answer, &view); err != nil {
			t.Fatal(err)
		}

		got := view.Steps[len(view.Steps)-5:]
		for n, want := range []api.QueueStep{
			{From: second(60), DelayMS: 55_000},
			{From: second(90), Arrived: 1, Ended: 1, DelayMS: 1000},
			{From: second(120), Arrived: 1, Backlog: 1, DelayMS: 25_000},
			{From: second(150), Arrived: 1, Backlog: 2, DelayMS: 55_000},
			{From: second(180), Ended: 1, Backlog: 2, DelayMS: 56_000},
		} {
			if got[n] != want {
				t.Errorf("an interval is %+v, want %+v", got[n], want)
			}
		}
		if view.BackedUpSince != second(125) {
			t.Errorf("the queue is backed up since %s, want %s: the run that began the backlog has ended", view.BackedUpSince, second(125))
		}

		c.wantPart("a", "run.queue_history", `{"since":"2000-01-01T00:01:00Z"}`, `"arrived":0,"ended":0,"backlog":1,"delay_ms":52000`)
	})
}

func TestOnlyTheirOwnPoolShowsABacklogOfAbortReports(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.lines(`function.create {"name":"aborted","pool":"belfry","task":{"name":"aborted"}}
			function.create {"name":"mail","task":{"name":"shop.mail","on_abort":"aborted"}}
			item.create {"name":"canceled","function":"mail","after":"0s"}
			item.cancel {"id":"canceled"}
			wait 2m
			cluster.status {} => {"notes":["the pool belfry has 1 run, and the oldest has been due for…"]}`)

		for input, want := range map[string]int{`{}`: 0, `{"pool":"belfry"}`: 1} {
			steps := askFor[api.QueueHistoryView](c, "a", "run.queue_history", input).Steps
			if got := steps[len(steps)-1].Backlog; got != want {
				t.Errorf("the history of %s ends with a backlog of %d, want %d", input, got, want)
			}
		}

		for _, row := range askFor[api.TimelineView](c, "a", "run.timeline", `{}`).Rows {
			if row.Late != 0 {
				t.Errorf("the timeline has the late row %+v", row)
			}
		}
	})
}
