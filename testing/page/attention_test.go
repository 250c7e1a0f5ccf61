package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

func TestTheOverviewShowsWorkThatIsNotBeingDone(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	ask := func(entity, verb, body string) { must(c.Ask(patient(t), entity, verb, jsontext.Value(body)))(t) }

	ask("limit", "create", `{"name":"shop api","functions":["greets"],"concurrency":1}`)
	ask("limit", "pause", `{"id":"shop api"}`)
	ask("item", "create", `{"name":"late","function":"greets","run_date_time":"2020-01-01T00:00:00Z","data":{"name":"Ann"}}`)
	ask("item", "create", `{"name":"code","function":"greets","after":"0s","start_within":"1s","data":{"name":"Ann"}}`)
	ask("trigger", "create", `{"name":"Sync","function":"greets","cron_schedule":"@every 1s","data":{"name":"Ann"}}`)

	u := visit(t, p, "/")
	u.sees(`the limit "shop api" is paused`, "belfry limit resume", `"Sync" has skipped`, "missed start_within")
	u.screenshots("entries")
	if strings.Contains(u.text(), "Nothing needs attention") {
		t.Error("the overview says that nothing needs attention")
	}

	u.click("Resolve")
	ask("trigger", "delete", `{"id":"Sync"}`)
	ask("limit", "resume", `{"id":"shop api"}`)
	u.sees("Nothing needs attention.")
}

func TestTheOverviewShowsDroppedMessages(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	ask := func(entity, verb, body string) { must(c.Ask(patient(t), entity, verb, jsontext.Value(body)))(t) }
	ask("rule", "create", `{"name":"Welcome","subject":"lead","function":"greets","active":false}`)
	ask("message", "send", `{"subject":"lead"}`)

	u := visit(t, p, "/")
	u.sees("is paused and has dropped 1 message")
	u.click("Welcome")
	u.click("Keep messages")
	u.sees("It keeps new messages as items")

	u.click("Timeline")
	u.click("Resolve")
	u.sees("Nothing needs attention.")
}

func TestTheRunsOfOneMessageAreRerunApart(t *testing.T) {
	p, c := startNode(t)
	code := "def execute(current_user, status, **kwargs):\n    raise OSError(f'HTTP {status}')\n"
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("charge"), Code: &code}))(t)

	var last, last402 api.Run
	for _, status := range []int{404, 409, 500, 501, 502, 402, 402, 503, 503, 503} {
		last = must(c.RunFunction(patient(t), api.Call{ID: "charge", Data: fmt.Appendf(nil, `{"status": %d}`, status), Wait: longest}))(t)
		if status == 402 {
			last402 = last
		}
	}
	must(c.Ask(patient(t), "function", "pause", jsontext.Value(`{"id":"charge"}`)))(t)

	u := visit(t, p, "/")
	u.click("2 runs with other messages")
	u.lists(2)
	u.click("Timeline")
	u.click("search these runs")
	u.lists(10)
	u.fill("Name or any text", "HTTP 402")
	u.lists(2)
	u.click("Rerun all that match…")
	u.sees("Rerun 2 failed runs?")
	u.click("Cancel")

	u.click("Timeline")
	u.click("3 runs")
	u.lists(3)

	u.click("Timeline")
	u.click("Rerun these… HTTP 503")
	u.sees("Rerun 3 failed runs?")
	u.click("Rerun")
	u.click("Close")
	u.sees("3 reruns queued or running")
	u.screenshots("messages")

	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + last.ID))
	u.sees("Latest rerun: ○Queued")

	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + last402.ID))
	u.click("Resolve…")
	u.sees("This resolves 7 runs with 6 messages", "OSError: HTTP 402 (2 runs)", "OSError: HTTP 500 (1 run)")
	u.screenshots("resolve")
	u.click("Resolve")
	u.sees("This failure was resolved by admin")
	u.click("Reopen")
	u.find("control", "Resolve…")
}
