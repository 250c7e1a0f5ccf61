package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"math"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/wait"
)

// spot is the row with the focus, and how far below the top of the window it stands.
type spot struct {
	Row string
	Top float64
}

const readSpot = `(row => row ? { row: row.innerText, top: row.getBoundingClientRect().top } : null)`

// returnsTo opens the nth row, goes back, and waits until the row has the focus and is where it was.
func (u *user) returnsTo(n int, shows string, meanwhile func()) {
	u.t.Helper()
	var before, now *spot
	wait.Until(u.t, fmt.Sprint("the list has the row ", n), func() bool {
		u.evaluate(fmt.Sprintf(`(row => { row?.focus(); return %s(row) })(document.querySelectorAll("main [data-row]")[%d])`, readSpot, n), &before)
		return before != nil
	})
	u.press("Enter")
	u.sees(shows)
	meanwhile()
	u.evaluate("history.back()", nil)
	wait.Until(u.t, fmt.Sprintf("%q has the focus, where it was", before.Row), func() bool {
		u.evaluate(readSpot+"(document.activeElement)", &now)
		return now != nil && now.Row == before.Row && math.Abs(now.Top-before.Top) < 2
	})
}

// createTriggers creates triggers of the function "greets", all at once.
func createTriggers(t *testing.T, c *client.Client, inputs []api.TriggerInput) {
	t.Helper()
	var created sync.WaitGroup
	ctx := patient(t)
	for _, in := range inputs {
		in.Function = &api.RefInput{IDOrName: "greets"}
		created.Go(func() {
			if _, err := c.Triggers().Create(ctx, in); err != nil {
				t.Error(err)
			}
		})
	}
	created.Wait()
}

// createItems creates items with names such as "Later 0", "Later 1" and so on.
func createItems(t *testing.T, c *client.Client, name string, n int, due string) {
	t.Helper()
	items := make([]jsontext.Value, n)
	for i := range items {
		items[i] = fmt.Appendf(nil, `{"name": "%s %d", "function": "greets", "run_date_time": %q}`, name, i, due)
	}
	must(c.CreateItems(patient(t), api.ItemsInput{Items: items}))(t)
}

// Going back returns to the row that the user opened: in a list that was made longer, on a further page, and in a list
// whose rows would be on another page by now.
func TestGoingBackReturnsToTheSameRow(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	reports := make([]api.TriggerInput, 120)
	for n := range reports {
		reports[n] = api.TriggerInput{Name: new(fmt.Sprintf("Report %03d", n)), CronSchedule: new("0 0 1 1 *")}
	}
	createTriggers(t, c, reports)
	createItems(t, c, "Later", 120, "2100-01-01T00:00:00Z")
	createItems(t, c, "Greeting", 40, "2020-01-01T00:00:00Z")
	ended := func(n int) {
		t.Helper()
		wait.Until(t, fmt.Sprint(n, " runs have ended"), func() bool {
			runs, err := c.ListRuns(t.Context(), api.RunList{List: api.List{Limit: new(1000)}, Status: api.Completed})
			return err == nil && len(runs.Records) == n
		})
	}
	nothing := func() {}

	u := visit(t, p, "/schedules?sort=name")
	u.click("Show more")
	u.returnsTo(110, "Next 5 runs", nothing)

	ended(40)
	u.click("Scheduled items")
	u.click("Next page")
	u.sees("Greeting") // ended items are on the second page
	u.returnsTo(15, "What happened", nothing)

	u.click("Runs")
	u.sees("40 runs")
	u.returnsTo(30, "hello nobody", func() {
		createItems(t, c, "New", 110, "2020-01-01T00:00:00Z")
		ended(150)
	})
	u.sees("100 or more new runs")
}
