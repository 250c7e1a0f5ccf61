package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// listNames returns the names in the answer of a list verb, newest first. It fails the test if the count verb counts
// another number.
func (c *testCluster) listNames(entity, body string) string {
	c.t.Helper()
	answer, refusal := c.ask("b", entity+".list", "", body)
	var page api.Page[api.Meta]
	if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
		c.t.Fatalf("%s.list %s: %v, %v", entity, body, refusal, err)
	}
	list := make([]string, len(page.Records))
	for n, rec := range page.Records {
		list[n] = rec.Name
	}
	counted, refusal := c.ask("b", entity+".count", "", body)
	if want := fmt.Sprintf(`{"count":%d}`, len(list)); string(counted) != want || refusal != nil {
		c.t.Errorf("%s.count %s answers %s, %v, want %s", entity, body, counted, refusal, want)
	}
	return strings.Join(list, ", ")
}

// All lists and counts find records by a part of their name, in upper or lower case.
func TestRecordsAreFoundByAPartOfTheirName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		for entity, fields := range map[string]string{
			"function":   `"code":"pass"`,
			"automation": `"steps":[{"name":"s","function":"hello"}]`,
			"trigger":    `"cron_schedule":"@yearly","function":"hello"`,
			"item":       inAnHour,
			"user":       `"id":%q`,
		} {
			for n, name := range []string{"Daily report", "REPORT of leads", "other"} {
				c.must("a", entity+".create", "", fmt.Sprintf(`{"name":%q,%s}`, name, strings.Replace(fields, "%q", fmt.Sprintf(`"u%d"`, n), 1)))
				shortPause()
			}
			if got := c.listNames(entity, `{"name":"Report"}`); got != "REPORT of leads, Daily report" {
				t.Errorf("%s.list finds %q, want both reports, the newest first", entity, got)
			}
			if got := c.listNames(entity, `{"name":"nothing"}`); got != "" {
				t.Errorf("%s.list finds %q, want no record", entity, got)
			}
		}
		c.must("a", "trigger.pause", "", fmt.Sprintf(`{"id":%q}`, c.must("a", "trigger.get", "", `{"name":"Daily report"}`)))
		for body, want := range map[string]string{
			`{"active":false}`:                  "Daily report",
			`{"active":true,"name":"report"}`:   "REPORT of leads",
			`{"function":"hello","name":"oth"}`: "other",
		} {
			if got := c.listNames("trigger", body); got != want {
				t.Errorf("trigger.list %s finds %s, want %s", body, got, want)
			}
		}
		if _, err := c.ask("a", "item.count", "", `{"status":"queued"}`); err == nil || api.FieldOf(err) != "status" {
			t.Errorf("item.count with an invalid status: error %v, want one in the field status", err)
		}
	})
}

// Ended items and runs are found by a part of their name. A run keeps its name when its trigger is renamed.
func TestEndedRecordsAreFoundByAPartOfTheirName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		trigger := c.must("a", "trigger.create", "", `{"name":"Daily report","cron_schedule":"@yearly","function":"hello"}`)
		run := fmt.Sprintf(`{"id":%q}`, trigger)
		c.canceledRun(api.Admin, "trigger.run", run)
		shortPause()
		c.canceledRun(api.Admin, "function.run", `{"id":"hello"}`)
		shortPause()
		c.must("a", "trigger.run", "", run)
		for body, want := range map[string]string{
			`{"name":"REPORT"}`:                     "Daily report, Daily report",
			`{"name":"report","status":"Canceled"}`: "Daily report",
			`{"name":"ell"}`:                        "hello",
			`{"name":"none"}`:                       "",
		} {
			if got := c.listNames("run", body); got != want {
				t.Errorf("run.list %s finds %s, want %s", body, got, want)
			}
		}
		c.must("a", "trigger.update", "", fmt.Sprintf(`{"id":%q,"name":"Weekly"}`, trigger))
		for body, want := range map[string]string{
			`{"name":"report"}`:       "Daily report, Daily report",
			`{"name":"Daily report"}`: "Daily report, Daily report",
		} {
			if got := c.listNames("run", body); got != want {
				t.Errorf("after the trigger was renamed, run.list %s finds %s, want %s", body, got, want)
			}
		}
		c.must("a", "item.cancel", "", fmt.Sprintf(`{"id":%q}`, c.must("a", "item.create", "", `{"name":"Letter to Ada",`+inAnHour+`}`)))
		if got := c.listNames("item", `{"name":"letter"}`); got != "Letter to Ada" {
			t.Errorf("item.list finds %q, want the canceled item", got)
		}
	})
}

// Each answer with a trigger has its schedule in words.
func TestATriggerHasItsScheduleInWords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		const create = `{"id":"sts_0000000000000001","name":"t","cron_schedule":"0 12 * * 5","function":"hello"}`
		id := map[string]string{"trigger.create": "once"} // so that the second create is a repetition
		for _, ask := range [][2]string{
			{"trigger.create", create}, {"trigger.create", create}, {"trigger.get", `{"name":"t"}`}, {"trigger.list", `{}`},
			{"trigger.pause", `{"id":"sts_0000000000000001"}`}, {"audit.at", `{"id":"sts_0000000000000001","seq":99}`},
			{"trigger.preview", `{"id":"sts_0000000000000001"}`},
		} {
			answer, err := c.ask("b", ask[0], id[ask[0]], ask[1])
			if err != nil || !strings.Contains(string(answer), `"words":"at 12:00 UTC on Fridays"`) {
				t.Errorf("%s answers %s, %v, want the schedule in words", ask[0], answer, err)
			}
		}
	})
}
