package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/wait"
)

// createFailures makes n runs that have failed. They need no Python: their automation fails before it calls its function.
func createFailures(t *testing.T, c *client.Client, n int) {
	t.Helper()
	createGreets(t, c)
	createAutomation(t, c, `{"name": "campaign", "steps": [{"name": "one", "function": "greets", "each": "data.customers"}]}`)
	var items api.ItemsInput
	for n := range n {
		items.Items = append(items.Items, jsontext.Value(fmt.Sprintf(`{"name":"Mail %d","run_date_time":"2020-01-01T00:00:00Z","automation":"campaign"}`, n+1)))
	}
	must(c.CreateItems(patient(t), items))(t)
	untilFailed(t, c, n)
}

func untilFailed(t *testing.T, c *client.Client, n int) {
	t.Helper()
	wait.Until(t, fmt.Sprint(n, " runs have failed"), func() bool {
		failed, err := c.CountRuns(t.Context(), api.RunList{Status: api.Failed})
		return err == nil && failed.Count == n
	})
}

// The person on call runs one failed run again, then all that are left, which are more than a page shows. The page says
// how many there are, asks, and shows the new runs. On a phone, each row says why it failed.
func TestRunFailedRunsAgain(t *testing.T) {
	p, c := startNode(t)
	createFailures(t, c, 120)
	u := visit(t, p, "/items")
	u.resize(390, 844, true)
	u.sees("StepFailed: ")
	u.screenshot("items")
	u.click("Runs")
	u.sees("StepFailed: ")
	u.click("Select Mail 1") // or 10 to 19, or 100 to 120: the page lacks 20 of the runs
	u.sees("1 selected")
	u.screenshot("selected")
	u.click("Rerun…")
	u.sees("Rerun 1 failed run?")
	u.click("Rerun")
	u.sees("1 rerun started")
	u.click("Show the new runs")
	u.sees("Reruns of one batch", "1 run")
	untilFailed(t, c, 121) // the new run, too
	u.click("Reruns of one batch")
	u.click("Rerun all failed…")
	u.sees("Rerun 120 failed runs?", "1 run is left out: admin has already rerun it.")
	u.screenshot("asked")
	u.click("Rerun")
	u.sees("120 reruns started")
	u.screenshot("done")
	u.click("Show the new runs")
	u.sees("120 runs", "Reruns of one batch")
	u.screenshot("new runs")
	if n := must(c.CountRuns(patient(t), api.RunList{}))(t).Count; n != 241 {
		t.Errorf("there are %d runs, want 241", n)
	}
}
