package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/wait"
)

// createCopies creates some equal items.
func createCopies(t *testing.T, c *client.Client, n int, item string) {
	t.Helper()

	var in api.ItemsInput
	for range n {
		in.Items = append(in.Items, jsontext.Value(item))
	}
	must(c.CreateItems(patient(t), in))(t)
}

// lists waits until the page Runs counts and shows so many runs.
func (u *user) lists(runs int) {
	u.t.Helper()
	u.until(fmt.Sprintf("Runs lists %d runs", runs),
		fmt.Sprintf(`parseInt(document.querySelector("main h1 + .soft")?.textContent) === %[1]d && document.querySelectorAll("tbody [data-row]").length === %[1]d`, runs))
}

// The first page tells late work from upcoming work. One click shows since when its pool is backed up, and why.
func TestThePersonOnCallFindsABacklog(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"name": "Ann"}`), Wait: longest}))(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("send"), Pool: new("mail"), Task: &eventlog.Task{Name: "shop.send"}}))(t) // no executor has it
	createCopies(t, c, 2, `{"name": "Reminder", "function": "send", "after": "2h"}`)

	u := visit(t, p, "/queues")
	u.until("a pool without an executor is not said to keep up",
		`[...document.querySelectorAll(".queues tr")].some(row => row.textContent.includes("no executor") && !row.textContent.includes("keeps up"))`)

	createCopies(t, c, 6, `{"name": "Offer", "function": "send", "run_date_time": "2020-01-01T00:00:00Z"}`)
	u.run(chromedp.Navigate("http://" + p.HTTP + "/"))
	u.sees("6 late", "in pool mail", "2 upcoming")
	u.until("the chart has the late items apart", `document.querySelector('.tl svg[aria-label$="6 late, 2 upcoming"]')`)
	u.screenshot("timeline")

	u.click("mail")
	u.sees("Pool mail", "Backed up since", "no executor serves it", "Start an executor for the pool mail", "stalled")
	u.click("Show as a table")
	u.until("the table has the backlog", `document.querySelector(".queue-chart td:nth-child(2)")?.textContent === "6"`)
	u.screenshot("pool")

	u.click("Queues")
	u.find("control", "6 blocked")
	createCopies(t, c, 1, `{"name": "Offer", "function": "send", "after": "1s"}`) // it becomes due without an event
	u.click("7 blocked")
	u.lists(7)
	u.choose("State in the queue", "All queued")
	u.lists(9)
	u.click("Reminder")
	u.until("an item that has not begun opens its own page", `location.pathname.startsWith("/items/")`)

	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs?status=Queued&state=late"))
	u.click("Select Offer")
	u.click("Cancel…")
	u.click("Cancel 1 run")
	u.lists(6)
	u.click("Cancel all unfinished…")
	u.click("Cancel 6 runs")
	u.lists(0)
	u.choose("Status", "Completed") // it drops the state
	u.lists(1)
	u.choose("Status", "Queued")
	u.lists(2)

	u.click("Runs")
	u.choose("Executor", "local")
	u.lists(1)
	u.choose("Pool", "mail")
	u.lists(0)

	createCopies(t, c, 1, `{"name": "Offer", "function": "send", "run_date_time": "2020-01-01T00:00:00Z"}`)
	createCopies(t, c, 2, `{"name": "Offer", "function": "send", "pool": "gpu", "after": "0s"}`)
	u.run(chromedp.Navigate("http://" + p.HTTP + "/"))
	u.sees("3 blocked in 2 queues", "2 in pool gpu, 1 in mail")
}

func TestTheFirstPageNamesAScheduleThatIsBehind(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	schedule := must(c.Triggers().Create(patient(t), api.TriggerInput{
		Name: new("Sync"), CronSchedule: new("@every 1s"), Overlap: new("queue"), Function: &api.RefInput{IDOrName: "greets"},
		Data: jsontext.Value(`{"takes": 3600}`),
	}))(t)

	wait.Until(t, "a due time has waited behind the first run", func() bool {
		next := must(c.Triggers().Get(patient(t), schedule.ID))(t).NextRun
		running := must(c.CountRuns(patient(t), api.RunList{Status: "Processing"}))(t)
		return running.Count == 1 && next != schedule.NextRun && time.Since(next.Std()) > api.BackedUpAfter
	})

	u := visit(t, p, "/")
	u.sees("1 schedule behind")
	u.until("its row says so", `/Sync \d+.*behind/.test(document.querySelector(".tl [data-row]").textContent)`)
}
