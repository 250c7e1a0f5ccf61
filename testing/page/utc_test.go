package page_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

func TestTimesAreShownAndTypedInUTC(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	createItems(t, c, "New Year", 1, "2099-12-31T23:30:00Z")
	createTriggers(t, c, []api.TriggerInput{{Name: new("Payroll"), CronSchedule: new("0 9 * * *"), TimeZone: new(zone), StartsAt: new("2100-01-01T05:00:00Z")}})

	// An open list and its filter follow the choice, and the browser remembers it.
	u := visit(t, p, "/items?due=between&due_after=2099-12-31T23:00:00Z")
	u.sees("1 Jan 2100, 00:30")
	u.click("Switch to UTC")
	u.sees("31 Dec 2099, 23:30", "Times in UTC")
	u.until("the filter shows the same moment", `document.querySelector("[type=time]").value === "23:00"`)
	u.run(chromedp.Reload())
	u.sees("31 Dec 2099, 23:30")
	u.fillTime("due_before", "2099-12-31")
	u.until("the day ends at midnight in UTC", `new URLSearchParams(location.search).get("due_before") === "2100-01-01T00:00:00.000Z"`)
	u.screenshot("items")

	// A switch leaves the meaning of a typed time alone. The year is 2 after the first key.
	u.click("New item")
	u.fill("Name", "Noon")
	u.choose("What runs", "greets")
	u.fillTime("run_date_time", "0002-06-01T12:00")
	u.fillTime("run_date_time", "2100-06-01T12:00")
	u.click("Switch to local time")
	u.click("Create")
	u.sees("What happened", "1 Jun 2100, 14:00")

	u.phone()
	u.click("Switch to UTC")
	u.click("Schedules")
	u.sees("1 Jan 2100, 08:00", "next runs in UTC")
	u.click("Payroll")
	u.sees("1 Jan 2100, 05:00 UTC")
	u.click("Pause…")
	u.fillTime("until", "2100-02-01T10:00")
	u.click("Pause")
	u.sees("Nothing runs until 1 Feb 2100, 10:00")

	paused := must(c.Triggers().Get(patient(t), "Payroll"))(t)
	if paused.PausedUntil.String() != "2100-02-01T10:00:00.000Z" {
		t.Errorf("the pause ends at %s, want 10:00 UTC", paused.PausedUntil)
	}
}

// The clocks of Kathmandu are 5:45 ahead, so no round time there is one in UTC.
func TestChartsAndOutputFollowUTC(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	run := must(c.RunFunction(patient(t), api.Call{ID: "greets", Wait: longest}))(t)
	printed := run.Logs[0].Time.String()[11:23]

	u := visit(t, p, "/runs/"+run.ID)
	u.setZone("Asia/Kathmandu")
	u.run(chromedp.Reload())
	u.sees("Times in Asia/Kathmandu", "hello")
	u.click("Switch to UTC")
	u.sees(printed)

	u.click("Timeline")
	u.until("the line for now shows UTC", `document.querySelector(".now-label")?.textContent === new Date().toISOString().slice(11, 16)`)
	u.until("the axis has round times", `/^(\d\d:\d0,?)+$/.test([...document.querySelectorAll(".axis span:not(.now-label)")].map(label => label.textContent))`)

	u.evaluate(`window.since = {}; window.fetch = (fetch => (url, init) => { since[url.split("/api/")[1]] = JSON.parse(init?.body ?? "{}").since; return fetch(url, init) })(fetch)`, nil)
	u.click("Functions")
	u.sees("New function")
	u.click("greets")
	u.until("the days of the statistics begin at midnight in UTC", `since["run/stats"]?.endsWith("T00:00:00.000Z")`)
}
