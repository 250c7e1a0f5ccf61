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
)

// took is the report of an attempt that ran for some milliseconds.
func took(ms eventlog.Time) eventlog.Ended { return eventlog.Ended{Started: 1000, Finished: 1000 + ms} }

// run.stats counts the runs that have ended by themselves, each once. Canceled runs, tries, and runs that repeat another
// one do not count. A run whose code never started has no duration.
func TestStatsTellHowOftenRunsSucceedAndHowLongTheyTake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		time.Sleep(time.Until(time.Date(2000, 1, 1, 0, 10, 0, 0, time.UTC)))
		var triggers []string
		for _, name := range []string{"sync", "idle"} {
			triggers = append(triggers, c.must("a", "trigger.create", "", fmt.Sprintf(`{"id":"sts_000000000000%s","name":%q,"cron_schedule":"@yearly","function":"hello"}`, name, name)))
		}
		const day = 24 * 60
		for minutes, end := range map[int]eventlog.Payload{
			40 * day:  &eventlog.Failed{Ended: took(99_000)}, // before the last 30 days
			9 * day:   &eventlog.Completed{Ended: took(400)},
			3*day + 2: &eventlog.Completed{Ended: took(100)},
			3*day + 1: &eventlog.Failed{Ended: took(7000)},
			3 * day:   &eventlog.Completed{Ended: took(200)},
			2:         &eventlog.Canceled{Ended: took(50_000)},
			1:         &eventlog.Failed{}, // its executor was lost
			0:         nil,                // it runs
		} {
			c.pastRun(triggers[0], function, minutes, end)
		}
		now := eventlog.TimeOf(time.Now())
		for id, d := range map[string]*eventlog.RunCreated{"1": {}, "2": {Try: true}, "3": {RetryOf: "run_00000000000000000000000001"}} {
			id = "run_0000000000000000000000000" + id
			d.Function.ID = function
			c.fold("a", eventlog.EntityRun, id, id, now-1000, d)
			c.fold("a", eventlog.EntityRun, id, id, now-500, &eventlog.Completed{Ended: took(9000)})
		}
		const ofSync = `"completed":3,"failed":2,"typical_ms":400,"slowest_ms":7000,"slowest_run":"run_SYNC0000000000000000004321","step_ms":86400000,"steps":[` +
			`{"from":"12-23","completed":1,"failed":0,"typical_ms":400,"slowest_ms":400},{"from":"12-29","completed":2,"failed":1,"typical_ms":200,"slowest_ms":7000},` +
			`{"from":"01-01","completed":0,"failed":1,"typical_ms":0,"slowest_ms":0}]}`
		for body, want := range map[string]string{
			`{"trigger":"sync"}`: `{"since":"12-03","until":"01-01T00:10:00.000Z",` + ofSync,
			`{"trigger":"idle"}`: `{"since":"12-03","until":"01-01T00:10:00.000Z","completed":0,"failed":0,"typical_ms":0,"slowest_ms":0,"step_ms":0,"steps":[]}`,
			`{"function":"hello","since":"1999-12-31T23:10:00Z"}`: `{"since":"12-31T23:10:00.000Z","until":"01-01T00:10:00.000Z","completed":1,"failed":1,"typical_ms":9000,"slowest_ms":9000,` +
				`"slowest_run":"run_00000000000000000000000001","step_ms":2000,"steps":[{"from":"01-01T00:09:00.000Z","completed":0,"failed":1,"typical_ms":0,"slowest_ms":0},` +
				`{"from":"01-01T00:09:58.000Z","completed":1,"failed":0,"typical_ms":9000,"slowest_ms":9000}]}`,
		} {
			answer, err := c.ask("a", "run.stats", "", body)
			if got := strings.NewReplacer("1999-", "", "2000-", "", "T00:00:00.000Z", "").Replace(string(answer)); err != nil || got != want {
				t.Errorf("run.stats %s answers\n%s, %v\nwant\n%s", body, got, err, want)
			}
			c.checkListed(body, answer)
		}
		for body, field := range map[string]string{`{"since":"soon"}`: "since", `{"trigger":"none"}`: "trigger", `{"function":"none"}`: "function"} {
			if _, err := c.ask("a", "run.stats", "", body); err == nil || api.FieldOf(err) != field {
				t.Errorf("run.stats %s: error %v, want one in the field %s", body, err, field)
			}
		}
	})
}

// checkListed fails the test if run.list selects other runs than an answer of run.stats has counted.
func (c *testCluster) checkListed(body string, answer []byte) {
	c.t.Helper()
	var stats api.StatsView
	if err := json.Unmarshal(answer, &stats); err != nil {
		c.t.Fatal(err)
	}
	of, _, _ := strings.Cut(strings.TrimSuffix(body, "}"), `,"since"`)
	for status, want := range map[string]int{"": stats.Completed + stats.Failed, "Failed": stats.Failed} {
		filter := fmt.Sprintf(`%s,"in_stats":true,"status":%q,"ended_since":%q,"ended_until":%q}`, of, status, stats.Since, stats.Until)
		if counted, err := c.ask("a", "run.count", "", filter); err != nil || string(counted) != fmt.Sprintf(`{"count":%d}`, want) {
			c.t.Errorf("run.count %s answers %s, %v, want %d", filter, counted, err, want)
		}
	}
}

// The clock of the node that answers is behind that of the leader, which has just started a run. The answer ends after
// that run all the same, so that run.list finds it there.
func TestStatsEndAfterTheirLastRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function, ahead := c.createFunction(), eventlog.TimeOf(time.Now().Add(time.Second))
		d := &eventlog.RunCreated{}
		d.Function.ID = function
		const id = "run_00000000000000000000000001"
		c.fold("a", eventlog.EntityRun, id, id, ahead, d)
		c.fold("a", eventlog.EntityRun, id, id, ahead, &eventlog.Completed{Ended: took(5)})
		answer, err := c.ask("a", "run.stats", "", `{"function":"hello"}`)
		if err != nil {
			t.Fatal(err)
		}
		c.checkListed(`{"function":"hello"}`, answer)
	})
}
