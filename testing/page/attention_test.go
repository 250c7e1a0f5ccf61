package page_test

import (
	"encoding/json/jsontext"
	"strings"
	"testing"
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
