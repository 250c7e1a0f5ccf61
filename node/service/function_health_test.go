package service

import (
	"encoding/json/v2"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

const yearlyTrigger = `{"id":"sts_000000000000sync","name":"sync","cron_schedule":"@yearly","function":"hello"}`

func TestHealthComparesAPeriodWithTheOneBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		function := c.createFunction()
		trigger := c.must("a", "trigger.create", "", yearlyTrigger)

		const day = 24 * 60
		for minutes := 1; minutes <= 50; minutes++ {
			c.pastRun(trigger, function, minutes, &eventlog.Completed{Ended: took(eventlog.Time(10 * minutes))})
		}
		c.pastRun(trigger, function, 70, &eventlog.Failed{})
		c.pastRun(trigger, function, 71, &eventlog.Canceled{Ended: took(9000)})
		c.pastRun(trigger, function, day+1, &eventlog.Failed{Ended: took(7000)})
		c.pastRun(trigger, function, 2*day+1, &eventlog.Failed{Ended: took(8000)})

		c.wantPart("a", "function.health", `{}`, `"name":"hello"},"current":{"runs":51,"failed":1,"median_ms":260,"p95_ms":480},`+
			`"previous":{"runs":1,"failed":1,"median_ms":7000,"p95_ms":7000}}]}`)
		c.wantPart("a", "function.health", `{"since":"1999-12-31T23:00:00Z"}`,
			`"current":{"runs":50,"failed":0,"median_ms":260,"p95_ms":480},"previous":{"runs":1,"failed":1,"median_ms":0,"p95_ms":0}}]}`)

		for body, field := range map[string]string{`{"since":"soon"}`: "since", `{"since":"2001-01-01T00:00:00Z"}`: "since", `{"cursor":"x"}`: "cursor"} {
			if _, err := c.ask("a", "function.health", "", body); err == nil || api.FieldOf(err) != field {
				t.Errorf("function.health %s: error %v, want one in the field %s", body, err, field)
			}
		}
	})
}

func TestHealthHasEachFunctionOnOnePage(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		trigger := c.must("a", "trigger.create", "", yearlyTrigger)
		for n := range api.PageMax + 1 {
			function := c.must("a", "function.create", "", fmt.Sprintf(`{"name":"f%d","code":"pass"}`, n))
			c.pastRun(trigger, function, n+1, &eventlog.Completed{Ended: took(1)})
		}

		names := map[string]bool{}
		cursor := ""
		for _, want := range []int{api.PageMax, 1} {
			var page api.HealthView
			response, err := c.ask("a", "function.health", "", fmt.Sprintf(`{"cursor":%q}`, cursor))
			if err != nil || json.Unmarshal(response, &page) != nil || len(page.Functions) != want {
				t.Fatalf("a page has %d functions and the error %v, want %d functions", len(page.Functions), err, want)
			}

			for _, row := range page.Functions {
				names[row.Function.Name] = true
			}
			cursor = page.Next
		}

		if len(names) != api.PageMax+1 || cursor != "" {
			t.Errorf("the pages have %d functions and end with the cursor %q, want all functions and no cursor", len(names), cursor)
		}
	})
}
