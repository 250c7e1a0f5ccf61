package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// numbered joins n copies of a format with commas. Its number counts from 1.
func numbered(format string, n int) string {
	entries := make([]string, n)
	for i := range entries {
		entries[i] = fmt.Sprintf(format, i+1)
	}

	return strings.Join(entries, ",")
}

// An approver without a role sees no JSON and no steps, so the approval itself must show everything.
func TestAnApproverCanReadEveryEntry(t *testing.T) {
	n := startClosed(t)
	token := n.addUser("ann", "none")
	n.ask("automation.create", `{"name": "Pay", "steps": [{"name": "check", "wait": {"signal": ["approved"], "by": ["ann"]}}]}`)
	for range 21 {
		n.ask("automation.run", `{"id": "Pay", "data": {"payees": [`+numbered(`"payee %d."`, 60)+`], "rest": {"rows": [`+numbered(`"row %d."`, 1100)+`]}}}`)
	}

	u := visit(t, n.Process, "/")
	u.logIn("ann", token)
	u.click("Show all")
	u.until("all approvals are listed", `document.querySelectorAll(".waiting [data-row]").length === 21`)

	u.click("Pay")
	u.click("Show 10 more")
	u.sees("payee 60.")

	u.click("Send “approved”…")
	u.click("Show 1,000 of 1,050 more")
	u.click("Show 50 more")
	u.sees("row 1100.")
}

func TestEarlierAnswersAndSelectedSchedulesCanBeRead(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	chain := createAutomation(t, c, `{"name": "Chain", "steps": [`+numbered(`{"name": "level %d", "wait": {"signal": ["ok"]}}`, 8)+`]}`)
	run := must(c.RunAutomation(patient(t), api.Call{ID: chain.ID}))(t)
	for range 7 {
		must(c.SignalRun(patient(t), api.Signal{ID: run.ID, Name: "ok"}))(t)
	}

	reports := make([]api.TriggerInput, 14)
	for i := range reports {
		reports[i] = api.TriggerInput{Name: new(fmt.Sprintf("Report %02d", i+1)), CronSchedule: new("0 9 1 1 *"), StartsAt: new("2100-01-01T00:00:00Z")}
	}
	createTriggers(t, c, reports)

	u := visit(t, p, "/runs/"+run.ID)
	u.click("Show 2 more")
	u.sees("level 1: “ok” by admin")

	u.click("Schedules")
	u.click("Select all")
	for _, action := range []string{"Run now", "Change time zone…"} {
		u.click(action)
		u.click("Show 2 more")
		u.sees("Report 14")
		u.press("Escape")
	}
}
