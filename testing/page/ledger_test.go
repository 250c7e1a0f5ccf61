package page_test

import (
	"encoding/csv"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	payCode  = `def execute(current_user, **kwargs): pass`
	november = "?ledger=1&from=2024-11-01&to=2024-11-30"
)

// startWithPast starts a node that wants a login, and whose log a story has written since 31 October 2024.
func startWithPast(t *testing.T, story func(*past)) closedNode {
	t.Helper()
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--login")
	givePast(t, p, "2024-10-31 12:00", story)
	return startWithToken(t, p)
}

// payNovember plays the 21 weekdays of November 2024, of which 18 are paid. The schedule ends with the month.
func payNovember(p *past) (trigger string) {
	p.create(api.Admin, eventlog.EntityUser, `{"id": "olga", "name": "Olga Öz", "is_superuser": true}`)
	function := p.create(api.Admin, eventlog.EntityFunction, `{"name": "pay", "code": "`+payCode+`"}`)
	calendar := p.create(api.Admin, eventlog.EntityCalendar, `{"name": "Bank", "dates": ["2024-12-25"]}`)
	trigger = p.create(api.Admin, eventlog.EntityTrigger, `{"name": "Payroll", "cron_schedule": "0 9 * * 1-5", "time_zone": "Europe/Berlin",
		"function": "pay", "calendar": "Bank", "ends_at": "2024-12-01T00:00:00Z", "data": {"account": {"id": "main", "iban": "DE01"}}}`)

	p.until("2024-11-04 12:00")
	p.update(api.Admin, eventlog.EntityCalendar, calendar, `"dates": ["2024-11-20", "2024-12-25"]`)

	p.failure = &eventlog.Error{Type: "KeyError", Message: "iban"}
	p.until("2024-11-05 12:00")
	p.failure = nil
	p.update(api.Admin, eventlog.EntityFunction, function, `"code": "`+payCode+` # fixed"`)
	p.do(command.NewRetry(p.by("olga"), api.Call{ID: p.lastRun}, p.state.Job(p.lastRun), p.newID(eventlog.PrefixRun)))

	p.until("2024-11-11 12:00")
	p.do(command.NewPauseTrigger(p.by("olga"), api.Pause{ID: trigger, Reason: "=new bank"}))
	p.until("2024-11-15 12:00")
	p.do(command.NewResumeTrigger(p.by("olga"), api.Pause{ID: trigger}))
	p.do(command.NewBackfillTrigger(p.by(api.Admin), api.TriggerBackfill{ID: trigger, From: "2024-11-12", To: "2024-11-13"}))

	p.until("2024-11-22 12:00")
	p.update("olga", eventlog.EntityTrigger, trigger, `"cron_schedule": "30 10 * * 1-5", "data": {"account": {"id": "main", "iban": "DE02"}}`)
	p.until("2024-12-02 12:00")
	return trigger
}

// novemberRows are the day, time, outcome, user and code version of each row.
func novemberRows() []string {
	return []string{
		"01 09:00 completed 1",
		"04 09:00 completed 1", "05 09:00 rerun olga 2", "06 09:00 completed 2", "07 09:00 completed 2", "08 09:00 completed 2",
		"11 09:00 completed 2", "12 09:00 backfilled admin 2", "13 09:00 backfilled admin 2", "14 09:00 paused olga", "15 09:00 paused olga",
		"18 09:00 completed 2", "19 09:00 completed 2", "20 09:00 closed", "21 09:00 completed 2", "22 09:00 completed 2",
		"25 10:30 completed 2", "26 10:30 completed 2", "27 10:30 completed 2", "28 10:30 completed 2", "29 10:30 completed 2",
	}
}

// export clicks the button, and returns the file that the browser saves.
func (u *user) export(name string) string {
	u.t.Helper()
	dir := u.t.TempDir()
	u.downloadTo(dir)
	u.click("Export as CSV")

	var file []byte
	wait.Until(u.t, "the browser has saved "+name, func() bool {
		file, _ = os.ReadFile(filepath.Join(dir, name))
		return len(file) > 0
	})
	return string(file)
}

// exported returns some columns of one kind of record in a CSV file, joined by spaces.
func exported(t *testing.T, file, record string, columns ...string) (found []string) {
	t.Helper()
	lines := must(csv.NewReader(strings.NewReader(file)).ReadAll())(t)
	for _, line := range lines {
		if line[0] != record {
			continue
		}

		var cells []string
		for _, column := range columns {
			cells = append(cells, strings.Fields(line[slices.Index(lines[0], column)])...)
		}
		found = append(found, strings.Join(cells, " "))
	}
	return found
}

// command runs the command line with a token, and returns its output.
func (n closedNode) command(token string, args ...string) string {
	n.t.Helper()
	cmd := exec.CommandContext(patient(n.t), cluster.Binary(n.t), args...)
	cmd.Env = []string{"BELFRY_SERVER=http://" + n.HTTP, "BELFRY_TOKEN=" + token, "HOME=" + n.t.TempDir()}
	cmd.Stderr = n.t.Output()
	return string(must(cmd.Output())(n.t))
}

func TestAnAuditorProvesAMonth(t *testing.T) {
	var trigger string
	n := startWithPast(t, func(p *past) { trigger = payNovember(p) })
	token := n.addUser("audrey", "auditor")

	// The totals, the calendar, the table and the changes.
	u := visit(t, n.Process, "/schedules")
	u.logIn("audrey", token)
	u.click("Payroll")
	u.sees("Due this month", "Nothing was due.")
	u.click("Ledger")
	u.sees("Ledger of Payroll", "Nothing was due.")
	u.fillTime("from", "2024-12-01")
	u.fillTime("to", "2024-12-31")
	u.click("Show")
	u.sees("December 2024")
	u.click("Previous month")
	u.sees("18 of 21 times succeeded, 2 missing", "21 = 15 completed + 1 rerun + 2 backfilled + 2 paused + 1 closed",
		"Wed 20 Nov 2024: 1 closed", "Thu 14 Nov 2024: 1 paused", "Sat 16 Nov 2024: nothing was due", "Mon 25 Nov 2024, 10:30", "Olga Öz (olga)", "=new bank",
		"schedule: 0 9 * * 1-5 → 30 10 * * 1-5", "data account iban: DE01 → DE02", "dates added: 2024-11-20", "version: 1 → 2", "backfill started")
	u.picture("ledger", 640)
	u.screenshots("month")
	if u.shows("control", "Backfill the missing") {
		t.Error("the auditor is offered a backfill")
	}
	u.click("Only exceptions")
	u.until("the table has the six exceptions", `document.querySelectorAll(".ledger tbody tr").length === 6`)

	// The export.
	file := u.export("Payroll-2024-11-01-2024-11-30.csv")
	rows := strings.Join(exported(t, file, "due", "local_time", "what", "by", "version"), "\n")
	if got := strings.NewReplacer("2024-11-", "", ":00 ", " ").Replace(rows); got != strings.Join(novemberRows(), "\n") {
		t.Errorf("the export has the rows\n%s", got)
	}
	facts := slices.Concat(exported(t, file, "due", "what", "by_name", "note"), exported(t, file, "run", "reason", "what", "version"),
		exported(t, file, "change", "by", "field", "old", "new"), exported(t, file, "summary", "what", "count"))
	for _, want := range []string{"paused Olga Öz '=new bank", "scheduled failed 1", `olga cron_schedule "0 9 * * 1-5" "30 10 * * 1-5"`, "succeeded 18"} {
		if !slices.Contains(facts, want) {
			t.Errorf("the export is missing %q:\n%s", want, file)
		}
	}
	unsealed, _, _ := strings.Cut(file, "\nseal,")
	if other := n.command(token, "trigger", "ledger", "Payroll", "--from", "2024-11-01", "--to", "2024-11-30", "--csv"); !strings.HasPrefix(other, unsealed) {
		t.Errorf("the command line exports\n%s\nand the web UI\n%s", other, file)
	}

	// A day leads to its runs.
	u.click("Tue 5 Nov 2024: 1 rerun")
	u.sees("1 = 1 rerun")
	u.click("scheduled, failed")
	u.sees("KeyError")

	// Later, the missing days are paid, and the schedule is deleted.
	u.logOut()
	u.logIn("admin", n.token)
	u.run(chromedp.Navigate("http://" + n.HTTP + "/schedules/" + trigger + november))
	n.ask("trigger.run", `{"id": "Payroll"}`)
	u.click("Backfill the missing…")
	u.sees("other runs may have done this work already", "manually at")
	u.until("the form needs the confirmation", `!document.querySelector("dialog form").checkValidity()`)
	u.click("These times still need their runs")
	u.sees("2 runs, for Thu 14 Nov 2024, 09:00 to Fri 15 Nov 2024, 09:00")
	u.screenshot("backfill")
	u.click("Start 2 runs")
	u.sees("20 of 21 times succeeded, 0 missing.")
	n.ask("trigger.delete", `{"id": "Payroll"}`)

	// The auditor still finds the ledger.
	u.logOut()
	u.logIn("audrey", token)
	u.click("Schedules")
	u.click("Deleted")
	u.click("Ledger of Payroll")
	u.sees("This schedule is deleted.")
	u.fillTime("from", "2024-11-01")
	u.fillTime("to", "2024-11-30")
	u.click("Show")
	u.sees("21 = 15 completed + 1 rerun + 4 backfilled + 1 closed")

	// The seal of the export still fits, and no other one does.
	seal := exported(t, file, "seal", "note")[0]
	seq, hash, _ := strings.Cut(seal, ":")
	n.command(token, "audit", "verify", "--seal", seal)
	u.click("Audit log")
	for _, check := range [][2]string{{seal, "It is unchanged up to the checksum " + seal}, {fmt.Sprintf("%s:%0*d", seq, len(hash), 1), "The log does not match a checksum"}} {
		u.click("Verify a checksum…")
		u.fill("Log checksum", check[0])
		u.press("Enter")
		u.sees(check[1])
	}
	u.screenshot("wrong seal")
}

func TestALedgerOfManyPagesIsCountedAndExportedWhole(t *testing.T) {
	var trigger string
	n := startWithPast(t, func(p *past) {
		p.create(api.Admin, eventlog.EntityFunction, `{"name": "poll", "code": "`+payCode+`"}`)
		trigger = p.create(api.Admin, eventlog.EntityTrigger, `{"name": "Poll", "cron_schedule": "*/10 * * * *", "time_zone": "Asia/Tokyo", "function": "poll"}`)
		p.until("2024-10-31 16:15") // a quarter past midnight in Tokyo
		p.do(command.NewPauseTrigger(p.by(api.Admin), api.Pause{ID: trigger, Reason: "marker"}))
	})

	u := visit(t, n.Process, "/schedules/"+trigger+november)
	u.logIn("vera", n.addUser("vera", "viewer"))
	u.sees("4,320 = 2 completed + 4,318 paused", "Fri 1 Nov 2024: 2 completed, 142 paused", "Thu 7 Nov 2024: 144 paused", "Sat 30 Nov 2024: 144 paused")
	u.click("Next page")
	u.sees("Fri 8 Nov 2024, 00:00", "Show all 1,000 rows")

	file := u.export("Poll-2024-11-01-2024-11-30.csv")
	if times := exported(t, file, "due", "time"); len(times) != 4320 || len(slices.Compact(times)) != 4320 {
		t.Errorf("the export has %d rows, want 4320 different ones", len(times))
	}
	if strings.Contains(file+u.text(), "marker") || len(exported(t, file, "hidden")) == 0 {
		t.Error("the reason of the pause must be hidden from a viewer, and the export must say so")
	}
}

func TestTheSchedulesPageHasTheLedgerOfThisMonth(t *testing.T) {
	n := startWithPast(t, func(p *past) {
		p.create(api.Admin, eventlog.EntityFunction, `{"name": "poll", "code": "`+payCode+`"}`)
	})
	n.ask("trigger.create", `{"name": "Poll", "cron_schedule": "@every 2s", "function": "poll"}`)

	u := visit(t, n.Process, "/schedules")
	u.logIn("audrey", n.addUser("audrey", "auditor"))
	u.click("Poll")
	u.click("Table of due times")
	u.sees("Due this month", "scheduled, completed")
	u.screenshot("this month")
}
