package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// pastRun adds a run that a trigger started some minutes ago, and returns its id. end is the event that ended the
// run, or nil if it is still running.
func (c *testCluster) pastRun(trigger, function string, minutes int, end eventlog.Payload) string {
	run := fmt.Sprintf("run_%s%022d", strings.ToUpper(trigger[len(trigger)-4:]), minutes)
	c.pastRunWithID(run, trigger, function, minutes, end)
	return run
}

func (c *testCluster) pastRunWithID(run, trigger, function string, minutes int, end eventlog.Payload) {
	at := eventlog.TimeOf(time.Now()) - eventlog.Time(minutes*60_000)
	d := &eventlog.TriggerFired{Run: run, ScheduledFor: at, Name: "Sync", Manual: true}
	d.Function.ID = function
	c.fold("a", eventlog.EntityTrigger, trigger, trigger, at, d)
	c.fold("a", eventlog.EntityRun, run, trigger, at+5, &eventlog.Claimed{})
	if end != nil {
		c.fold("a", eventlog.EntityRun, run, trigger, at+9, end)
	}
}

func TestTheTimelineGroupsPastRunsAndFutureStarts(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		time.Sleep(time.Until(time.Date(2000, 1, 1, 12, 1, 0, 0, time.UTC)))
		create := func(id, cron string) string {
			return c.must("a", "trigger.create", "", fmt.Sprintf(`{"id":"sts_000000000000%s","name":%q,"cron_schedule":%q,"function":"hello"}`, id, id, cron))
		}
		create("dail", "0 9 * * *")
		sync, off := create("sync", "*/2 * * * *"), create("paus", "* * * * *")
		c.must("a", "trigger.pause", "", `{"id":"`+off+`"}`)
		for n, at := range []string{"12:31:00", "12:33:00", "23:00:00"} {
			c.must("a", "item.create", "", fmt.Sprintf(`{"id":"sci_000000000000000%d","name":"i","run_date_time":"2000-01-01T%sZ","function":"hello"}`, n, at))
		}
		c.pastRun(sync, function, 500, &eventlog.Completed{}) // before the time that the timeline shows
		c.pastRun(sync, function, 59, &eventlog.Completed{})
		c.pastRun(sync, function, 58, &eventlog.Failed{})
		c.pastRun(sync, function, 57, &eventlog.Completed{})
		c.pastRun(sync, function, 30, &eventlog.Canceled{})
		c.pastRun(sync, function, 2, nil)
		c.pastRun(off, function, 90, &eventlog.Completed{})

		timeline := func(body string) string {
			t.Helper()
			answer, err := c.ask("a", "run.timeline", "", body)
			if err != nil {
				t.Fatalf("%s: %v", body, err)
			}
			return strings.NewReplacer("2000-01-01T", "", "2000-01-02T", "+", ":00.000Z", "", "00000000000000000000", "…", "000000000000", "…", function, "fun").Replace(string(answer))
		}
		const failing = `{"trigger":{"id":"sts_…sync","name":"sync"},"past":[{"from":"11:02","count":3,"failed":1,"canceled":0,"run":"run_SYNC…58"},` +
			`{"from":"11:31","count":1,"failed":0,"canceled":1,"run":"run_SYNC…30"}],"running":[{"run":"run_SYNC…02","name":"Sync","title":"Sync","started_date":"11:59:00.005Z"}],` +
			`"future":[{"from":"12:02","count":2},{"from":"12:06","count":2}],"next":"12:02"}`
		const bounds = `{"now":"12:01","since":"06:01","until":"12:10","step_ms":300000,`
		for body, want := range map[string]string{
			`{"until":"2000-01-01T12:10:00Z"}`: bounds + `"rows":[` + failing +
				`,{"function":{"id":"fun","name":"hello"},"past":[],"running":[],"future":[],"next":"12:31"}` +
				`,{"trigger":{"id":"sts_…dail","name":"dail"},"past":[],"running":[],"future":[],"next":"+09:00"}` +
				`,{"trigger":{"id":"sts_…paus","name":"paus"},"past":[{"from":"10:31","count":1,"failed":0,"canceled":0,"run":"run_PAUS…90"}],"running":[],"future":[]}` +
				`],"more":0,"runs":6,"due_items":0,"ended":5,"failed":1,"running":1,"due":4,"busiest":{"from":"12:02","count":2},"late":0}`,
			`{"until":"2000-01-01T12:10:00Z","rows":1}`: bounds + `"rows":[` + failing + `],"more":3,"runs":6,"due_items":0,"ended":5,"failed":1,"running":1,"due":4,"busiest":{"from":"12:02","count":2},"late":0}`,
			`{"until":"2000-01-01T12:10:00Z","trigger":"dail"}`: bounds + `"rows":[{"trigger":{"id":"sts_…dail","name":"dail"},"past":[],"running":[],"future":[],"next":"+09:00"}],` +
				`"more":0,"runs":0,"due_items":0,"ended":0,"failed":0,"running":0,"due":0,"late":0}`,
			// The future begins after now, and items that are due in the same step are one entry.
			`{"since":"2000-01-01T12:30:00Z","until":"2000-01-01T12:40:00Z","rows":2}`: `{"now":"12:01","since":"12:30","until":"12:40","step_ms":5000,"rows":[` +
				`{"trigger":{"id":"sts_…sync","name":"sync"},"past":[],"running":[{"run":"run_SYNC…02","name":"Sync","title":"Sync","started_date":"11:59:00.005Z"}],` +
				`"future":[{"from":"12:30","count":1},{"from":"12:32","count":1},{"from":"12:34","count":1},{"from":"12:36","count":1},{"from":"12:38","count":1}],"next":"12:02"},` +
				`{"function":{"id":"fun","name":"hello"},"past":[],"running":[],"future":[{"from":"12:31","count":1},{"from":"12:33","count":1}],"next":"12:31"}` +
				`],"more":1,"runs":0,"due_items":2,"ended":0,"failed":0,"running":1,"due":7,"busiest":{"from":"12:30","count":1},"late":0,"upcoming_items":2}`,
		} {
			if got := timeline(body); got != want {
				t.Errorf("run.timeline %s answers\n%s\nwant\n%s", body, got, want)
			}
		}
		var all api.TimelineView
		answer, _ := c.ask("a", "run.timeline", "", `{"until":"2000-01-01T12:40:00Z"}`)
		if err := json.Unmarshal(answer, &all); err != nil {
			t.Fatal(err)
		}
		for verb, of := range map[string]struct {
			filter string
			want   int
		}{
			"run.count":  {fmt.Sprintf(`{"since":%q,"until":%q}`, all.Since, all.Until), all.Runs},
			"item.count": {fmt.Sprintf(`{"status":"Queued","due_before":%q}`, all.Until), all.DueItems},
		} {
			if counted, err := c.ask("a", verb, "", of.filter); err != nil || of.want == 0 || string(counted) != fmt.Sprintf(`{"count":%d}`, of.want) {
				t.Errorf("%s %s answers %s, %v, want %d as the timeline has it", verb, of.filter, counted, err, of.want)
			}
		}
		for body, field := range map[string]string{
			`{"rows":0}`: "rows", `{"rows":51}`: "rows", `{"since":"soon"}`: "since", `{"until":"2000-01-01T00:00:00Z"}`: "until",
			`{"until":"2000-02-01T12:00:00Z"}`: "until", `{"trigger":"none"}`: "trigger", `{"function":"none"}`: "function",
		} {
			if _, err := c.ask("a", "run.timeline", "", body); err == nil || api.FieldOf(err) != field {
				t.Errorf("run.timeline %s: error %v, want one in the field %s", body, err, field)
			}
		}
	})
}

func TestTheTimelineLeavesOutRemovedExamples(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		time.Sleep(time.Hour)

		const removed, kept, own = "sts_example000000000gone", "sts_example000000000kept", "sts_000000000000mine"
		for _, id := range []string{removed, kept, own} {
			c.must("a", "trigger.create", "", fmt.Sprintf(`{"id":%q,"name":%q,"cron_schedule":"@yearly","function":"hello"}`, id, id))
			c.pastRun(id, function, 20, &eventlog.Completed{})
			c.pastRun(id, function, 10, &eventlog.Failed{})
		}
		for _, id := range []string{removed, own} {
			c.must("a", "trigger.delete", "", fmt.Sprintf(`{"id":%q}`, id))
		}

		for body, want := range map[string]string{
			`{}`:                            fmt.Sprintf("[%s %s]: 4 runs, 4 ended, 2 failed", own, kept),
			`{"trigger":"` + removed + `"}`: fmt.Sprintf("[%s]: 2 runs, 2 ended, 1 failed", removed),
		} {
			answer, err := c.ask("a", "run.timeline", "", body)
			if err != nil {
				t.Fatal(err)
			}
			var view api.TimelineView
			if err := json.Unmarshal(answer, &view); err != nil {
				t.Fatal(err)
			}

			var rows []string
			for _, row := range view.Rows {
				rows = append(rows, row.Trigger.ID)
			}
			if got := fmt.Sprintf("%v: %d runs, %d ended, %d failed", rows, view.Runs, view.Ended, view.Failed); got != want {
				t.Errorf("run.timeline %s has %s, want %s", body, got, want)
			}
		}
	})
}

func TestRecentAnswersTheLastRunsOfEachTrigger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		time.Sleep(time.Hour)
		var ids []string
		for _, name := range []string{"full", "some", "none"} {
			ids = append(ids, c.must("a", "trigger.create", "", fmt.Sprintf(`{"id":"sts_000000000000%s","name":%q,"cron_schedule":"@daily","function":"hello"}`, name, name)))
		}
		for minutes := 9; minutes > 0; minutes-- {
			c.pastRun(ids[0], function, minutes, &eventlog.Completed{})
		}
		c.pastRun(ids[1], function, 30, &eventlog.Failed{})
		answer, err := c.ask("a", "run.recent", "", fmt.Sprintf(`{"triggers":[%q,%q,%q],"limit":2}`, ids[0], ids[1], ids[2]))
		const want = `{"recent":{"sts_000000000000full":[{"id":"run_FULL0000000000000000000001","status":"Completed","scheduled_for":"2000-01-01T00:59:00.000Z"},` +
			`{"id":"run_FULL0000000000000000000002","status":"Completed","scheduled_for":"2000-01-01T00:58:00.000Z"}],"sts_000000000000none":[],` +
			`"sts_000000000000some":[{"id":"run_SOME0000000000000000000030","status":"Failed","scheduled_for":"2000-01-01T00:30:00.000Z"}]}}`
		if err != nil || string(answer) != want {
			t.Errorf("run.recent answers\n%s, %v\nwant\n%s", answer, err, want)
		}
		many := strings.Repeat(`"sts_000000000000full",`, api.RecentTriggersMax+1)
		for body, field := range map[string]string{
			`{}`: "triggers", `{"triggers":["full"]}`: "triggers", `{"triggers":[` + many[:len(many)-1] + `]}`: "triggers", `{"triggers":["sts_000000000000full"],"limit":0}`: "limit",
		} {
			if _, err := c.ask("a", "run.recent", "", body); err == nil || api.FieldOf(err) != field {
				t.Errorf("run.recent %.80s: error %v, want one in the field %s", body, err, field)
			}
		}
	})
}

func TestTheTimelineHasTheRunsAfterAPauseWithAnEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "trigger.create", "", `{"name":"hourly","cron_schedule":"0 * * * *","function":"hello"}`)
		c.must("a", "trigger.pause", "", `{"id":"hourly","until":"2000-01-01T03:00:00Z"}`)
		c.wantPart("a", "run.timeline", `{"until":"2000-01-01T05:30:00Z"}`, `"due":3,"busiest":{"from":"2000-01-01T03:00:00.000Z"`)
	})
}

func TestTheTimelineTellsLateWorkFromUpcomingWork(t *testing.T) {
	tell(t, map[string]story{
		"it agrees with the queues, and the released fields include late work": `function.pause {"id":"hello"}
			item.create {"name":"late","function":"hello","after":"0s"}
			item.create {"name":"soon","function":"hello","after":"1m"}
			item.create {"name":"next year","function":"hello","after":"365d"}
			wait 1s
			function.run {"id":"hello"}
			run.queues {} => {"total":{"due":0,"blocked":2}}
			run.timeline {} => {"late":2,"due":3,"due_late":2,"due_items":2,"upcoming_items":1,"rows":[{"late":2,"late_since":"2000-01-01T00:00:00.000Z","future":[{"count":3,"late":2}]}]}
			run.timeline {"since":"2000-01-01T00:00:30Z"} => {"late":2,"due":1,"due_late":null}`,
	})
}

func TestAListHasTheRunsOfAnIntervalOfTheTimeline(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		const start = `{"id":"hello"}`
		r.claim()
		time.Sleep(time.Second)

		since := eventlog.TimeOf(time.Now())
		r.failForGood() // created before the interval
		completed := r.startBy("function.run", start)
		failsLater := r.startBy("function.run", start)
		r.startBy("function.run", start)

		shortPause()
		until := eventlog.TimeOf(time.Now())
		completed.succeed()
		failsLater.failForGood()

		r.tellf(`run.timeline {"since":%q,"until":%q} => {"ended":2,"failed":1}`, since, until)
		r.tellf(`run.list {"since":%q,"until":%q,"in_timeline":true} => {"records":[{"id":%q},{"id":%q}]}`, since, until, completed.id, r.id)
	})
}
