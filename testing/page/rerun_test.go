package page_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

func TestRunAllFailedAgainLeavesOutCallsTriesAndResolvedFailures(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("Charge"), Code: new("def execute(current_user, **kwargs):\n    raise ValueError('declined')")}))(t)
	createAutomation(t, c, `{"name": "Order", "steps": [{"name": "pay", "function": "Charge"}]}`)
	resolved := must(c.RunFunction(patient(t), api.Call{ID: "Charge", Wait: "1m"}))(t)
	must(c.ResolveFailure(patient(t), resolved.ID))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "Charge", Try: true}))(t)
	must(c.Ask(patient(t), "automation", "run", api.Call{ID: "Order"}))(t)
	untilFailed(t, c, 4)

	u := visit(t, p, "/runs?status=Failed")
	u.click("Rerun all failed…")
	u.sees("Rerun 1 failed run?", "2 runs are left out")
	u.click("Rerun")
	u.sees("1 rerun started")
	untilFailed(t, c, 6) // the order, and one charge
}

// Python shows 20.0 and 20 differently, so the result tells what the function got.
const (
	showsData = `{"name": "shows", "code": "def execute(current_user, **kwargs):\n    return 'got %r' % list(kwargs.values())"}`
	exactData = `{"amount": 20.0, "zero": -0.0}`
)

func TestRunAgainKeepsTheDataAndNamesTheUser(t *testing.T) {
	n := startClosed(t)
	token := n.addUser("eve", "editor")
	n.ask("function.create", showsData)
	run := n.ask("function.run", `{"id": "shows", "data": {"amount": 20.0, "of": {"2": 0, "1": 0}}, "wait": "1m"}`).ID

	u := visit(t, n.Process, "/runs/"+run)
	u.logIn("eve", token)
	u.click("Rerun…")
	u.click("Run it as me (eve), not as admin")
	u.click("Rerun")
	u.sees("The run has completed.")
	u.click("Rerun anyway")
	u.sees("Rerun of", "Runs as eve", "got [20.0, {'2': 0, '1': 0}]")
}

func TestFormsKeepNumbersAsTheyAreWritten(t *testing.T) {
	n := startClosed(t)
	n.ask("function.create", showsData)
	trigger := n.ask("trigger.create", `{"name": "Yearly", "cron_schedule": "@yearly", "function": "shows", "data": `+exactData+`}`).ID
	u := visit(t, n.Process, "/")
	u.logIn("admin", n.token)

	for typed, want := range map[string]string{
		"":                            "got [20.0, -0.0]",
		`{"amount": 21.0, "zero": 0}`: "got [21.0, 0]",
		`{"amount": 12345678901234567891, "zero": 1e2}`: "got [12345678901234567891, 100.0]",
	} {
		u.run(chromedp.Navigate("http://" + n.HTTP + "/schedules/" + trigger))
		u.click("Run with other data…")
		u.until("the form shows the stored numbers", `/20\.0,[^]*-0\.0/.test(document.querySelector("dialog [name=data]")?.value)`)
		if typed != "" {
			u.fill("Data", typed)
		}
		u.click("Run now")
		u.sees(want)
	}
}

func TestBulkChangesRefuseABlankFilter(t *testing.T) {
	p, c := startNode(t)
	createFailures(t, c, 1)
	u := visit(t, p, "/")

	for button, list := range map[string]string{"Cancel all that match…": "items", "Move all that match…": "items", "Rerun all failed…": "runs"} {
		u.run(chromedp.Navigate("http://" + p.HTTP + "/" + list + "?name=+"))
		u.click(button)
		u.sees("The filter “name” is blank")
	}
}
