package page_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// shownChoices returns what the form of a schedule shows as choices.
const shownChoices = `[...document.querySelectorAll(".when select, .when [type=time], .when :checked:not(option)")]
	.map(field => field.selectedOptions?.[0].text ?? (field.type === "time" ? field.value : field.parentElement.textContent)).join(" ")`

// A user finds a schedule by what the list shows of it: that it fails, a day on which it runs, or its next run in local time. Then the user copies it,
// and chooses when the copy runs. The form shows a cron line as the choices that mean the same. If none do, it leaves the line
// alone.
func TestFindAScheduleAndCopyItWithOtherTimes(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for name, data := range map[string]string{"Import": `{"name": "bad"}`, "Report": `{}`} {
		made := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: &name, CronSchedule: new("0 11 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}, Data: []byte(data)}))(t)
		must(c.RunTrigger(patient(t), api.TriggerRun{ID: made.ID}))(t)
	}
	must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Backup"), CronSchedule: new("0 13 * 1 1-5"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	u := visit(t, p, "/schedules")
	u.sees("3 schedules", "✕ failing")
	u.fill("Name, time", "12:00") // in Berlin, which is 11:00 in UTC
	u.sees("2 schedules,")
	u.fill("Name, time", "thursday")
	u.sees("1 schedule,", "on Mondays to Fridays")
	u.fill("Name, time", "failing")
	u.sees("1 schedule,", "Import")
	u.screenshot("failing")
	u.click("Select Import")
	u.click("Copy…")
	for _, of := range [][2]string{
		{"0 18 L * *", "On days of the month at 18:00 and at… Last day"},
		{"30 8,17 * * *", "Every day at 08:30 17:30 and at…"},
		{"*/10 9-17 * * MON-FRI", "On days of the week every 10 minutes 09:00 17:50 Mon Tue Wed Thu Fri"},
		{"15 */2 * * 6,7", "On days of the week every 2 hours 00:15 22:15 Sat Sun"},
		{"0 9 13 * 5", "Custom cron expression"}, // the 13th, and also Fridays
		{"@hourly", "Every day every hour 00:00 23:00"},
		{"0,45 9 * * *", "Custom cron expression"},
		{"0 9 1,15 * *", "On days of the month at 09:00 and at… 1 15"},
		{"0 9 * * MON#1", "On the first … of the month at 09:00 and at… Mon"},
		{"0 9 * * 5L,monL", "On the last … of the month at 09:00 and at… Mon Fri"},
		{"0 9 * * MON#1,MON#3", "Custom cron expression"},
		{"@every 90m", "Custom cron expression"},
	} {
		u.fill("When", of[0])
		u.until(of[0]+" is shown as "+of[1], fmt.Sprintf("%s === %q", shownChoices, of[1]))
	}
	u.fill("Name", "Import at work")
	u.choose("Days", "On days of the week")
	u.click("Monday to Friday")
	u.click("Fri")
	u.choose("How often", "every 10 minutes")
	u.choose("First time", "09:00")
	u.choose("Last time", "17:50")
	u.sees("Every 10 minutes from 09:00 to 17:50 UTC on Mondays to Thursdays")
	u.screenshot("choices")
	u.click("Create")
	u.sees("Who changed it")
	if made := must(c.Triggers().Get(patient(t), "Import at work"))(t); made.CronSchedule != "*/10 9-17 * * 1-4" || string(made.Data) != `{"name":"bad"}` {
		t.Errorf("the copy is %s with the data %s, want */10 9-17 * * 1-4 with those of Import", made.CronSchedule, made.Data)
	}
}

// A user chooses Fridays, the first Monday of the month, then the 15th. The schedule runs on the chosen days alone.
func TestChooseDaysOfTheMonth(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/schedules?new=1")
	for _, of := range []struct{ days, click, cron string }{
		{"On days of the week", "Fri", "0 9 * * 5"},
		{"On the first … of the month", "Mon", "0 9 * * MON#1"},
		{"On the last … of the month", "Fri", "0 9 * * MONL,FRIL"}, // the days stay
		{"On days of the month", "15", "0 9 15 * *"},
	} {
		u.choose("Days", of.days)
		u.click(of.click)
		u.until("the schedule is "+of.cron, fmt.Sprintf(`document.querySelector("[name=cron_schedule]").value === %q`, of.cron))
		u.screenshot("days")
	}
	u.choose("Another time", "16:00")
	u.sees("At 09:00 and 16:00")

	for words, cron := range map[string]string{
		"every Friday at noon":                "0 12 * * 5",
		"9am on Mon, Wed and Fri":             "0 9 * * 1,3,5",
		"Friday to Monday at 5:30 pm":         "30 17 * * 0,1,5,6",
		"weekends 12am":                       "0 0 * * 0,6",
		"daily at 9":                          "0 9 * * *",
		"at midnight":                         "0 0 * * *",
		"every 15 minutes on weekdays":        "*/15 * * * 1-5",
		"every 2 hours":                       "0 */2 * * *",
		"on the 15th of every month at 18.00": "0 18 15 * *",
		"first Monday of the month at 8am":    "0 8 * * MON#1",
		"the last day of each month at 23:00": "0 23 L * *",
		"every other Friday at noon":          "",
		"every Friday":                        "",
		"every 7 minutes":                     "",
		"Mondays at 9:00 and 17:00":           "",
		"Mondays at 13pm":                     "",
	} {
		u.fill("When", words)
		if cron == "" {
			u.sees("Belfry cannot read “" + words + "”")
		} else {
			u.until(words+" is "+cron, fmt.Sprintf(`document.querySelector(".when code")?.textContent === %q`, cron))
		}
	}
}
