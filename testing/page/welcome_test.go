package page_test

import (
	"encoding/json/jsontext"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

// loadExamples returns when the first run of each example has ended or waits.
func (u *user) loadExamples() {
	u.t.Helper()
	u.click("Load the examples")
	u.seesExamples("Completed", "Waiting", "Waiting", "Failed")
}

func (u *user) seesExamples(statuses ...string) {
	u.t.Helper()
	const shown = `[...document.querySelectorAll(".example")].map(line => line.textContent).join()`
	u.until(fmt.Sprint("the examples are ", statuses), fmt.Sprintf("/%s/.test(%s)", strings.Join(statuses, ".*"), shown))
}

// With PAGE_SHOTS, the test also takes the manual's pictures of steps and of an approval.
func TestAnEditorLoadsPlaysAndRemovesTheExamples(t *testing.T) {
	n := startClosed(t)
	u := visit(t, n.Process, "/")

	u.logIn("vic", n.addUser("vic", "viewer"))
	u.sees("Welcome to Belfry", "Ask a colleague")
	if u.shows("control", "Load the examples") || strings.Contains(u.text(), "Nothing") {
		t.Errorf("a viewer sees more than the welcome:\n%s", u.text())
	}
	u.logOut()

	u.logIn("ada", n.addUser("ada", "editor"))
	u.sees("Four examples")
	u.screenshots("welcome")
	u.loadExamples()
	u.screenshots("examples")

	u.click("Example: weekly report")
	u.sees("North")
	u.find("control", "sales.csv")

	u.click("Timeline")
	u.click("Reply as the lead")
	u.seesExamples("Completed", "Completed", "Waiting", "Failed")
	u.click("Example: lead follow-up")
	u.sees("handed to sales")
	u.picture("steps", 560)

	u.click("Timeline")
	u.seesExamples("Waiting")
	u.click("Example: refund approval")
	u.sees("It waits for you")
	u.picture("approval", 560)
	u.click("Send “approved”…")
	u.click("Send")
	u.sees("refunded order 1042")

	u.click("Timeline")
	u.click("Rerun… Example: failing invoice")
	u.fill("email", "bob@example.com")
	u.click("Rerun")
	u.sees("send the invoice to bob@example.com")

	n.ask("run.retry", `{"key": "example/lead/ann@example.com", "repeat": true}`)
	u.click("Timeline")
	u.seesExamples("Waiting")
	u.click("Remove the examples")
	u.hears("The examples are removed")
	u.sees("Welcome to Belfry")
	u.until("only the welcome is left", `!/Nothing|deleted/.test(document.body.innerText)`)
	u.loadExamples()
}

func TestRemovingTheExamplesEndsTheirWorkAndKeepsThatOfUsers(t *testing.T) {
	p, c := startNode(t)
	ask := func(entity, verb, body string) string {
		t.Helper()
		return string(must(c.Ask(patient(t), entity, verb, jsontext.Value(body)))(t))
	}

	u := visit(t, p, "/")
	u.loadExamples()
	ask("rule", "pause", `{"id": "Example: lead follow-up", "keep_messages": false}`)
	ask("message", "send", `{"subject": "example.lead.created", "data": {"email": "dropped@example.com"}}`)

	// The user renames one example, gives its name to another function, and schedules a second example.
	ask("function", "update", `{"id": "Example: weekly report", "name": "Sales"}`)
	ask("function", "create", `{"name": "Example: weekly report", "code": "def execute(current_user, **kwargs): pass"}`)
	ask("item", "create", `{"key": "mine", "name": "Mine", "after": "30d", "function": "Example: refund approval", "data": {"order": "7", "amount": 1}}`)

	u.click("Remove the examples")
	u.sees("“Example: refund approval” stays, because it has unfinished items or runs (1)")
	u.screenshots("kept")
	ask("item", "cancel", `{"key": "mine"}`)

	u.click("Remove the examples")
	u.hears("The examples are removed")
	u.sees("Nothing needs attention.")
	u.until("the Timeline has no row of a removed example", `document.querySelector("#chart .sheet") && !/deleted/.test(document.querySelector("#chart").innerText)`)
	u.sees("0 failed")

	if timeline := ask("run", "timeline", `{}`); strings.Contains(timeline, "failing invoice") || strings.Contains(timeline, `"failed":1`) {
		t.Errorf("the timeline has removed examples: %s", timeline)
	}

	for _, left := range []struct {
		entity, filter string
		want           int
	}{{"function", `{}`, 2}, {"trigger", `{}`, 1}, {"rule", `{}`, 0}, {"run", `{"status": "Queued"}`, 0}} {
		if list := ask(left.entity, "list", left.filter); strings.Count(list, `"created_by"`) != left.want {
			t.Errorf("want %d records in %s.list: %s", left.want, left.entity, list)
		}
	}
}

func TestLoadingTheExamplesContinuesAfterAnErrorAndChangedOnesStay(t *testing.T) {
	p, c := startNode(t)
	b, u := startBalancer(t, p)
	u.run(chromedp.Navigate(b.url))

	b.fail("/api/rule/create", http.StatusBadGateway)
	u.click("Load the examples")
	u.sees("status 502")

	b.repair()
	u.loadExamples()

	rewritten := "def execute(current_user, **kwargs): return 'mine'"
	must(c.Functions().Update(patient(t), api.FunctionInput{ID: "Example: weekly report", Code: &rewritten}))(t)
	must(c.Rules().Update(patient(t), api.RuleInput{ID: "Example: lead replied", When: new("event.email != ''")}))(t)

	u.click("Remove the examples")
	u.sees("“Example: lead follow-up” stays, because its rule was changed")
	if rules := must(c.Ask(patient(t), "rule", "list", jsontext.Value(`{}`)))(t); strings.Count(string(rules), `"created_by"`) != 2 {
		t.Errorf("want both rules of the changed example: %s", rules)
	}

	must(c.Rules().Delete(patient(t), api.Delete{ID: "Example: lead replied"}))(t)
	u.click("Remove the examples")
	u.hears("“Example: weekly report” stays, because it was changed")
	u.until("no example is left", `!document.querySelector(".example")`)

	schedule := must(c.Triggers().Get(patient(t), "Example: weekly report"))(t)
	if f := must(c.Functions().Get(patient(t), schedule.Function.ID))(t); f.Code != rewritten {
		t.Errorf("the schedule runs %q, want the user's code", f.Code)
	}
}

func TestTheWelcomeHidesNoProblem(t *testing.T) {
	p, c := startNode(t)
	hook := must(c.Hooks().Create(patient(t), api.HookInput{Name: new("shop"), Subject: new("shop.order")}))(t)
	postToHook(t, hook.URL, "{")

	u := visit(t, p, "/")
	u.sees("Welcome to Belfry")
	u.find("control", "Resolve")
}
