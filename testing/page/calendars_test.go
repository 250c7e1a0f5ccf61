package page_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

// upload gives a file to the field with a label.
func (u *user) upload(label, name, content string) {
	u.t.Helper()
	path := filepath.Join(u.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		u.t.Fatal(err)
	}

	u.find("field", label)
	u.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{path}))
}

// A person pastes holidays into a calendar. A report on each last day of the month moves past them, and is backfilled.
func TestAScheduleFollowsACalendarAndIsBackfilled(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)

	u := visit(t, p, "/schedules")
	u.click("Calendars")
	u.click("New calendar")
	u.fill("Name", "Bank")
	u.upload("Add an .ics file", "holidays.ics", "BEGIN:VCALENDAR\nBEGIN:VEVENT\nSUMMARY:2. Weihnachtstag\nDTSTART:20001226\nRRULE:FREQ=YEARLY\nEND:VEVENT\nEND:VCALENDAR\n")
	u.sees("16 dates:", "Took 16 dates")
	u.until("the event is a line", `document.querySelector("[name=dates]").value.startsWith("[2. Weihnachtstag] 20")`)
	u.screenshots("ics")
	u.fill("Closed dates", "Date\tName\n12/25/2026\tChristmas\n31-Dec-2026")
	u.sees("2 dates: Fri 25 Dec 2026 and Thu 31 Dec 2026", "Left out the header")
	u.fill("Closed dates", "1/2/2024")
	u.click("Create")
	u.sees("has an unclear date")
	u.choose("Order of day and month", "Day first")
	u.sees("1 date: Thu 1 Feb 2024")
	u.fill("Closed dates", "24.12.2026 bis 31.12.2026")
	u.sees("join a range with")
	u.fill("Closed dates", "Thu 24 Dec 2026 to Thu 31 Dec 2026\nFriday, 1 Jan 2027, 2027-01-06")
	u.sees("10 dates")
	u.fill("Closed dates", "Good Friday\t29.3.2024\nApril 1, 2024\n\n24 Dec 2024 to 2024-12-26")
	u.sees("5 dates: Fri 29 Mar 2024 … Thu 26 Dec 2024")
	u.screenshots("form")
	u.click("Create")
	u.sees("Closed on Saturdays, Sundays and 5 dates", "has no dates after 2024-12-26")

	u.click("Schedules")
	u.click("New schedule")
	u.fill("Name", "Report")
	u.fill("When, as cron", "0 9 L * *")
	u.fill("What runs", "greets")
	u.fill("Data", `{"name": "report"}`)
	u.fill("Calendar", "Bank")
	u.fill("On a closed day", "run on the next")
	u.click("More")
	u.fill("If the last run has not ended", "the next waits")
	u.fillTime("starts_at", "2100-01-01T00:00")
	u.sees("Mon 1 Feb 2100, 09:00") // 31 January is a Sunday
	u.screenshots("schedule form")
	u.fillTime("starts_at", "")
	u.fill("If runs were missed", "run each")
	u.click("Create")
	u.sees("“If runs were missed: run each of them” runs each one")
	u.fill("If runs were missed", "run once")
	u.click("Create")
	u.sees("moves to the next open day", "the next waits for it")

	u.click("Backfill…")
	u.fillTime("from", "2024-02-01")
	u.fillTime("to", "2024-01-15")
	u.sees("“Last day” is before “First day”")
	u.fillTime("to", "2024-04-15")
	u.sees("2 runs, for Thu 29 Feb 2024, 09:00 to Tue 2 Apr 2024, 09:00")
	u.screenshots("backfill")
	u.click("Only missing times")
	u.sees("It has no missing time", "The schedule was created", "clear “Only missing times”")
	u.click("Only missing times")
	u.click("Start 2 runs")
	u.sees("2 of 2 runs ended", "began a backfill of 2 runs", "the backfill is done")

	u.click("Pause…")
	u.fillTime("until", "2100-01-01T09:00")
	u.click("Pause")
	u.sees("Nothing runs until 1 Jan 2100, 09:00")
	u.screenshots("schedule")
	u.click("Bank")
	u.sees("Schedules that follow it", "Report")
	u.screenshots("calendar")

	u.click("Report")
	u.click("Change")
	u.fill("Calendar", "none")
	u.click("Save")
	u.sees("calendar: Bank → none")
}
