package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

// Two people open the dialog in the first of two approvals, one of them on a phone. The slower one approves nothing, and
// learns why.
func TestAnApprovalShowsItsDataAndCountsForOneStep(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	refund := createAutomation(t, c, `{"name": "Refund", "steps": [
		{"name": "team lead", "wait": {"signal": ["approved", "declined"]}}, {"name": "finance", "wait": {"signal": ["approved", "declined"]}},
		{"name": "appeal", "wait": {"signal": ["appealed"], "timeout": "1s"}}]}`)
	item := must(c.Items().Create(patient(t), api.ItemInput{
		Name: new("Refund of order 7"), Automation: &api.RefInput{IDOrName: refund.ID}, RunDateTime: new("2020-01-01T00:00:00Z"),
		Data: []byte(`{"order": 12345678901234567890, "amount": 249.5, "customer": {"name": "<b>Ann</b>", "billing": {"email": "ann@example.com"}}, "goods": ["Kettle", "Toaster"]}`),
	}))(t)
	u := visit(t, p, "/items/"+item.ID)
	u.sees("team lead", "Send “approved”…")
	run := must(c.Items().Get(patient(t), item.ID))(t).Run
	u.phone()
	u.run(chromedp.Navigate("http://" + p.HTTP + "/runs/" + run))
	u.until("the step and the data stand above the buttons, as fields, without scrolling", fmt.Sprintf(`(card => card && %q.split("|").every(text => card.innerText.includes(text)) &&
		!/[{"]/.test(card.innerText) && card.getBoundingClientRect().bottom < innerHeight)(document.querySelector(".waiting"))`,
		"team lead|12345678901234567890|249.5|<b>Ann</b>|Toaster"))
	u.until("the answers differ in colour", `new Set([...document.querySelectorAll(".waiting button")].map(button => getComputedStyle(button).color)).size === 3`)
	u.until("a nested field is indented", `(([outer, inner]) => inner.offsetLeft > outer.offsetLeft)(
		["billing", "email"].map(name => [...document.querySelectorAll("dt")].find(dt => dt.textContent === name)))`)
	u.screenshot("phone")

	u.resize(375, 400, false)
	u.click("Send “approved”…")
	u.until("a dialog that is taller than the screen opens at its top, and its button names the signal", `(dialog => dialog && dialog.scrollHeight > dialog.clientHeight &&
		dialog.scrollTop === 0 && dialog.querySelector("button.main").textContent === "Send “approved”")(document.querySelector("dialog[open]"))`)
	u.screenshot("long dialog")
	u.sees("You answer the step “team lead”", "ann@example.com")
	must(c.SignalRun(patient(t), api.Signal{ID: run, Name: "approved", Data: []byte(`{"note": "within the policy", "limit": 321}`)}))(t)
	u.until("the page behind the dialog shows the next step", `document.querySelector("main .waiting h2")?.textContent === "finance"`)
	u.click("Send")
	u.until("the error is in view, above the buttons", `(error => error?.top > 0 && error.bottom <= document.querySelector("dialog .buttons").getBoundingClientRect().top)(
		document.querySelector("dialog .error")?.getBoundingClientRect())`)
	u.sees("You changed nothing: admin has answered “team lead” already, with “approved”")
	u.screenshot("too late")
	if got := must(c.GetRun(patient(t), run))(t); got.Waiting == nil || got.Waiting.Step != "finance" || len(got.Signals) > 0 {
		t.Fatalf("the run waits in %+v and keeps %q, want a wait in finance and no signal", got.Waiting, got.Signals)
	}
	u.click("Cancel")

	u.desktop()
	u.sees("within the policy", "limit", "321")
	u.screenshot("desktop")
	u.click("Send “declined”…")
	u.fill("Note", `too "much" {`)
	u.press("Enter")
	u.phone()
	u.sees("got “declined” from admin", "finance: “declined” by admin", "appeal: no signal came in time")
	u.until("the run has completed", `document.querySelector("main .head .st").textContent.includes("Completed") && /^completed/m.test(document.body.innerText)`)
	if strings.Contains(u.text(), "completed in") {
		t.Error("the page gives the time of the last attempt as that of the run")
	}
	if strings.Contains(u.text(), "earlier run") {
		t.Error("the page takes an answer of this run for one of an earlier run")
	}
	u.screenshot("declined on a phone")
	u.click("Details of finance")
	u.sees(`"note": "too \"much\" {"`)
}

func TestAnApprovalInPythonShowsWhoseTurnItIs(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Refund"), Code: new(`import valstorm

def execute(current_user, **kwargs):
    valstorm.wait_for("approved", name="team lead")
    valstorm.wait_for("approved", name="wait for finance")
`)}))(t)
	u := visit(t, p, "/runs/"+must(c.RunFunction(patient(t), api.Call{ID: "Refund"}))(t).ID)
	u.until("the card has the name of the wait", `document.querySelector("main .waiting h2")?.textContent === "team lead"`)
	u.click("Send “approved”…")
	u.click("Send")
	u.until("the card has the name of the next wait", `document.querySelector("main .waiting h2")?.textContent === "wait for finance"`)
	u.sees("team lead: “approved” by admin")
}

func TestARunShowsThatAMessageHasAnswered(t *testing.T) {
	p, c := startNode(t)
	refund := createAutomation(t, c, `{"name": "Refund", "steps": [{"name": "answer", "wait": {"signal": ["approved"]}}]}`)
	createRule(t, c, `{"name": "Shop says yes", "subject": "ok", "key": "refund/1", "signal": "approved"}`)
	run := must(c.RunAutomation(patient(t), api.Call{ID: refund.ID, Key: "refund/1"}))(t)
	send(t, c, "ok", `{}`)

	u := visit(t, p, "/runs/"+run.ID)
	u.sees("“approved” by a message through the rule Shop says yes", "got “approved” from a message through the rule Shop says yes")
	u.screenshots("answered")

	u.click("Shop says yes")
	u.hasFocus("h1", "Shop says yes")
}
