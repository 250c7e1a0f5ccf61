package page_test

import (
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// People in three time zones want a run at 9:00 on weekdays. They choose it in the form, and it stays at 9:00 when
// clocks change.
func TestEveryWeekdayAtNineInPeoplesOwnTime(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/")
	for _, zone := range []string{"Europe/Berlin", "America/New_York", "Asia/Kolkata"} {
		u.setZone(zone)
		u.run(chromedp.Navigate("http://" + p.HTTP))
		u.click("New schedule")
		u.fill("Name", zone)
		u.choose("Days", "On days of the week")
		u.click("Monday to Friday")
		u.choose("What runs", "greets")
		u.sees(", 09:00")
		if zone != "Asia/Kolkata" {
			u.sees("After clocks change: ")
		}
		u.screenshot("form")
		u.click("Create")
		u.sees("Who changed it")
		u.screenshot("made")
		trigger := must(c.Triggers().Get(patient(t), zone))(t)
		if trigger.TimeZone != zone {
			t.Errorf("the schedule follows the clocks of %q, want %s", trigger.TimeZone, zone)
		}
		clocks := must(time.LoadLocation(zone))(t)
		year := must(c.PreviewTrigger(patient(t), api.Preview{ID: trigger.ID, Count: new(260)}))(t) // summer and winter
		for _, next := range year.Times {
			if at := next.Std().In(clocks); at.Format("15:04") != "09:00" || at.Weekday() == time.Saturday || at.Weekday() == time.Sunday {
				t.Fatalf("%s: it runs at %s, want 09:00 on weekdays", zone, at)
			}
		}
	}
}

// A user in Berlin moves schedules of three zones to the clocks of Berlin. All run when they did until clocks change. Those
// for which no expression means that stay as they are, and the page shows them first.
func TestMoveSchedulesToAnotherTimeZone(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	moved := []string{
		"@daily", "@weekly", "@monthly", "@yearly", "@hourly", "@every 90m", "0 0 1 7 *", "0 0 1 3 *", "0 4 15 * *", "0 22 L * *", "0 22 31 12 *",
		"0 9 * * 1-5", "0 9 * * MON-FRI", "30 23 * * 0", "*/15 * * * *", "0 */4 * * *", "0 2,20 * * *", "15 30 4 * * 6,7",
	}
	stay := []string{"0 * * * 1-5", "0 * 13 * 5", "0 * * MAR *"}
	var inputs []api.TriggerInput
	for _, zone := range []string{"America/New_York", "Asia/Kolkata", "Australia/Sydney"} {
		for _, cron := range slices.Concat(moved, stay) {
			paused := cron == "0 0 1 7 *"
			inputs = append(inputs, api.TriggerInput{Name: new(cron + " " + zone), CronSchedule: &cron, TimeZone: &zone, StartsAt: new("2100-01-01T00:00:00Z"), Active: new(!paused)})
		}
	}
	createTriggers(t, c, inputs)
	was := must(c.Triggers().List(patient(t), api.TriggerList{}))(t).Records
	times := map[string][]eventlog.Time{}
	for _, trigger := range was {
		times[trigger.ID] = must(c.PreviewTrigger(patient(t), api.Preview{ID: trigger.ID, Count: new(60)}))(t).Times
	}
	u := visit(t, p, "/schedules")
	u.sees("63 schedules, next runs in Berlin time")
	u.click("Select all")
	u.click("Change time zone…")
	u.until("a dialog has the focus", `!!document.activeElement.closest("dialog")`)
	var scrolled float64
	u.evaluate(`document.querySelector("dialog").scrollTop`, &scrolled)
	if scrolled != 0 {
		t.Errorf("the dialog begins %g pixels above its edge", scrolled)
	}
	u.sees("9 of 63 schedules stay as they are", "0 * 13 * 5 Asia/Kolkata", "They keep these times until clocks change")
	u.screenshot("change")
	u.press("Ctrl Enter")
	u.hears("54 schedules follow the clocks of Berlin, 9 stay as they were")
	for _, before := range was {
		id, zone := before.ID, "Europe/Berlin"
		now := must(c.Triggers().Get(patient(t), id))(t)
		if slices.Contains(stay, before.CronSchedule) {
			zone = before.TimeZone
		}
		if now.TimeZone != zone {
			t.Errorf("%s is now %s in %s, want it in %s", before.Name, now.CronSchedule, now.TimeZone, zone)
		}
		old, berlin := must(time.LoadLocation(before.TimeZone))(t), must(time.LoadLocation("Europe/Berlin"))(t)
		apart := func(at eventlog.Time) int {
			_, here := at.Std().In(berlin).Zone()
			_, there := at.Std().In(old).Zone()
			return here - there
		}
		after := must(c.PreviewTrigger(patient(t), api.Preview{ID: id, Count: new(60)}))(t).Times
		for n, at := range times[id] {
			if apart(at) != apart(times[id][0]) {
				break // clocks have changed
			}
			if after[n] != at {
				t.Errorf("%s is now %s in %s, and runs at %s, want %s", before.Name, now.CronSchedule, now.TimeZone, after[n], at)
				break
			}
		}
	}
}

// The closed days of a calendar are local to the schedule, so its runs keep their moments only if they stay on their days.
func TestAScheduleWithACalendarMovesToNoOtherDay(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Ask(patient(t), "calendar", "create", map[string]any{"name": "bank", "closed": []string{"sat", "sun"}}))(t)
	var inputs []api.TriggerInput
	for _, cron := range []string{"0 9 * * *", "0 20 * * *"} {
		inputs = append(inputs, api.TriggerInput{Name: &cron, CronSchedule: &cron, TimeZone: new("America/New_York"), Calendar: &api.RefInput{IDOrName: "bank"}})
	}
	createTriggers(t, c, inputs)
	u := visit(t, p, "/schedules")
	u.sees("2 schedules, next runs in Berlin time")
	u.click("Select all")
	u.click("Change time zone…")
	u.sees("1 of 2 schedules stays as it is")
}
