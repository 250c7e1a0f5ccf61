package page_test

import "testing"

// A person pastes holidays into a calendar. A report on each last day of the month moves past them, and is backfilled.
func TestAScheduleFollowsACalendarAndIsBackfilled(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)

	u := visit(t, p, "/schedules")
	u.click("Calendars")
	u.click("New calendar")
	u.fill("Name", "Bank")
	u.fill("Closed dates", "1/2/2024")
	u.click("Create")
	u.sees("“1/2/2024” is not clear")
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
	u.click("Create")
	u.sees("moves to the next open day", "the next waits for it")

	u.click("Backfill…")
	u.fillTime("from", "2024-02-01")
	u.fillTime("to", "2024-04-15")
	u.sees("2 runs, for Thu 29 Feb 2024, 09:00 to Tue 2 Apr 2024, 09:00")
	u.screenshots("backfill")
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
