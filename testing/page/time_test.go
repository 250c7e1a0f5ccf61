package page_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// The form of a schedule takes a line of another cron with its time zone, and plain words. It shows the runs that the
// schedule will have, from the first that "Not before" allows to the last that "Not after" does.
func TestTheFormOfAScheduleShowsItsRuns(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/schedules?new=1")
	u.fill("Name", "Opening")
	u.choose("What runs", "greets")
	u.fill("When", "CRON_TZ=america/new_york 0 9 * * 1-5")
	u.sees("At 09:00 New York time")
	for words, advice := range map[string]string{
		"weekdays after breakfast": "name days and a time",
		"9am and 5pm on weekdays":  "name days and a time",
		"1st of the month":         "name days and a time",
		"5 pm daily except sunday": "name days and a time",
		"every 45 minutes":         "for this interval, write “@every 45m”",
	} {
		u.fill("When", words)
		u.click("Create")
		u.hasErrorAt(".when", "“"+words+"”: "+advice)
	}
	u.fill("When", "weekdays at 8:30")
	u.sees("At 08:30 New York time")
	u.until("the error is gone", `!document.querySelector(".error")`)
	u.click("More")
	u.fillTime("starts_at", "2100-03-01T08:30")
	u.sees("Mon 1 Mar 2100, 08:30", "Fri 5 Mar 2100, 08:30")
	u.fillTime("ends_at", "2100-03-02T08:30")
	wait.Until(t, "the form shows no run after the last one", func() bool { return !u.shows("text", "Wed 3 Mar 2100") })
	u.sees("Tue 2 Mar 2100, 08:30")
	u.screenshot("form")
	u.click("Create")
	u.sees("Mon 1 Mar 2100, 08:30 New York time", "Who changed it")
	u.screenshot("made")
	u.click("Copy…")
	u.until("the copy has a name of its own", `document.querySelector("[name=name]")?.value === "Opening (copy)"`)
	u.click("Create")
	u.sees("Opening (copy)", "Who changed it", "one run for all that were missed in the last 24h")
	for _, name := range []string{"Opening", "Opening (copy)"} {
		made := must(c.Triggers().Get(patient(t), name))(t)
		if made.CronSchedule != "30 8 * * 1-5" || made.TimeZone != "America/New_York" || made.NextRun.String() != "2100-03-01T13:30:00.000Z" {
			t.Errorf("%s is %s in %s, next at %s; want weekdays at 08:30 in New York from 1 March", name, made.CronSchedule, made.TimeZone, made.NextRun)
		}
	}
}

// A user in Berlin plans an item by the clocks of New York. If these skip the time, the page says when the item runs. A
// copy proposes the same moment.
func TestPlanAnItemInAnotherTimeZone(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/items?new=1")
	u.fill("Name", "Mail")
	u.choose("What runs", "greets")
	u.choose("Time zone", "New York")
	u.fillTime("run_date_time", "2100-03-14T02:30")
	u.sees("Clocks skip 02:30 on that day: it runs at 03:00.")
	u.screenshot("form")
	u.click("Create")
	u.click("Copy…")
	u.fill("Name", "Mail too")
	u.click("Create")
	u.sees("Mail too", "What happened")
	items := must(c.Items().List(patient(t), api.ItemList{}))(t).Records
	if len(items) != 2 {
		t.Fatalf("there are %d items, want 2", len(items))
	}
	for _, item := range items {
		if item.RunDateTime.String() != "2100-03-14T07:00:00.000Z" {
			t.Errorf("%s is due at %s, want 07:00 UTC, when the clocks of New York show 03:00", item.Name, item.RunDateTime)
		}
	}
}
