package page_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// payWithFailures plays three days of November 2024. The 1st is paid, the 2nd times out, and the 3rd raises an exception.
func payWithFailures(p *past) (trigger string) {
	const payroll = `{"name": "Payroll", "cron_schedule": "0 9 * * *", "time_zone": "Europe/Berlin", "function": "pay", "ends_at": "2024-11-04T00:00:00Z"}`

	p.create(api.Admin, eventlog.EntityFunction, `{"name": "pay", "code": "`+payCode+`"}`)
	trigger = p.create(api.Admin, eventlog.EntityTrigger, payroll)
	p.until("2024-11-01 12:00")

	p.failure = &eventlog.Error{Type: "Timeout", Message: "too slow"}
	p.until("2024-11-02 12:00")

	p.failure = &eventlog.Error{Type: "KeyError", Message: "iban"}
	p.until("2024-11-05 12:00")
	return trigger
}

func TestAnOperatorSettlesDueTimes(t *testing.T) {
	var trigger string
	n := startWithPast(t, func(p *past) { trigger = payWithFailures(p) })
	manual := n.ask("function.run", `{"id": "pay", "wait": "1m"}`).ID

	u := visit(t, n.Process, "/schedules/"+trigger+november)
	u.logIn("olga", n.addUser("olga", "operator"))
	u.sees("may have been done: its code was cut off by Timeout", "09:00 to 09:00:02")
	u.screenshot("missing")

	// A backfill of missing times needs a confirmation. A plain one leaves out what may be done.
	u.click("Backfill the missing…")
	u.sees("Sat 2 Nov 2024, 09:00: its code was cut off by Timeout", manual, "These times still need their runs")
	u.screenshot("doubts")
	u.click("Only missing times")
	u.sees("1 due time left out, since the work may have been done")
	u.click("Also run the times that are done or may be done")
	u.sees("this backfill does work again")
	u.until("the form needs no confirmation", `document.querySelector("dialog form").checkValidity()`)
	u.screenshot("plain backfill")
	u.click("Cancel")

	u.click("Settle… Sat 2 Nov")
	u.choose("Run", "Another run")
	u.fill("Run id", "run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE")
	u.click("Settle")
	u.until("the field shows the refusal", `document.querySelector("dialog .field .error")`)
	u.until("the manual run is offered", `document.querySelector("dialog option[value=`+manual+`]")`)
	u.screenshot("assign")
	u.until("the manual run is chosen", call("set", "choice", manual))
	u.sees(manual)
	u.click("Settle")
	u.hears("The run is assigned")

	u.click("Settle… Sun 3 Nov")
	u.choose("How", "Waive")
	u.fill("Reason", "paid in cash")
	u.click("Settle")
	u.sees("2 of 3 times succeeded, 0 missing", "3 = 1 completed + 1 assigned + 1 waived", "Sun 3 Nov 2024: 1 waived", "olga waived it")
	u.screenshots("settled")

	u.click("Undo Sun 3 Nov")
	u.click("Undo")
	u.sees("2 of 3 times succeeded, 1 missing")

	// An auditor reads who did it, and has no buttons.
	u.logOut()
	u.logIn("audrey", n.addUser("audrey", "auditor"))
	u.run(chromedp.Navigate("http://" + n.HTTP + "/schedules/" + trigger + "?ledger=1&from=2024-11-01"))
	u.sees("waived the due time Sun 3 Nov 2024, 09:00: paid in cash", "undid the settlement")
	if u.shows("control", "Settle…") || u.shows("control", "Undo") {
		t.Error("the auditor is offered a settlement")
	}
	u.screenshot("auditor")
	u.click("Open the schedule")
	u.sees("Who changed it", "assigned a run to the due time 2 Nov 2024, 09:00")
}

func TestRerunsAskAboutWorkThatMayBeDone(t *testing.T) {
	var failed string
	n := startWithPast(t, func(p *past) {
		payWithFailures(p)
		failed = p.lastRun
	})

	u := visit(t, n.Process, "/runs?status=Failed")
	u.logIn("admin", n.token)
	u.sees("too slow")
	u.click("Select all")
	u.click("Rerun…")
	u.sees("Rerun up to 2 failed runs?", "its code was cut off by Timeout", "This starts 1 rerun.")
	u.screenshot("doubts")
	u.click("Rerun")
	u.sees("1 rerun started", "1 run is left out: the work may have been done")
	u.click("Close")

	u.click("Select all")
	u.click("Rerun…")
	u.click("Also rerun work that may have been done")
	u.sees("This starts 1 rerun.")
	u.click("Rerun")
	u.sees("1 rerun started")

	u.run(chromedp.Navigate("http://" + n.HTTP + "/runs/" + failed))
	u.sees("Latest rerun: ✓Completed")
	u.click("Rerun…")
	u.click("Rerun")
	u.sees("admin has already rerun it")
	u.click("Rerun anyway")
	u.sees("Rerun of", "has done this work already")
	u.screenshot("note")
}
