package page_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/testing/wait"
)

// The link is opened from another site, so the browser asks for the document without its Strict cookie.
func TestAPersonWithoutARoleApprovesFromAChatOnAPhone(t *testing.T) {
	n := startClosed(t)
	token := n.addUser("ada", "none")
	n.ask("automation.create", `{"name": "Refund", "steps": [
		{"name": "team lead", "wait": {"signal": ["approved", "declined"], "by": ["ada"]}},
		{"name": "finance", "when": "steps['team lead'].result == 'approved'", "wait": {"signal": ["approved"], "by": ["admin"]}}]}`)
	run := n.ask("automation.run", `{"id": "Refund", "data": {"customer": "Ann", "amount": 249.5}}`).ID
	wait.Until(t, "the run waits", func() bool { return n.ask("run.get", `{"id": "`+run+`"}`).Waiting != nil })
	_, chat := serveSite(t, fmt.Sprintf(`<a href="http://%s/runs/%s">Approve the refund</a>`, n.HTTP, run))
	u := visit(t, n.Process, "/")
	u.phone()
	seen := u.watchTraffic()
	u.run(chromedp.Navigate(chat))
	u.click("Approve the refund")
	u.logIn("ada", token)
	u.sees("Send “approved”…") // the link has survived the login
	u.click("Belfry")
	u.sees("Your approvals", "Waiting for your answer", `Refund(customer="Ann", amount=249.5)`, "team lead", "ask a superuser: admin")
	u.screenshot("no role")

	u.run(chromedp.Navigate(chat))
	u.click("Approve the refund")
	u.sees("team lead", "249.5", "It waits for you")
	u.screenshot("waits")
	u.click("Send “approved”…")
	u.fill("Note", "within the policy")
	u.screenshot("dialog")
	u.click("Send")
	u.sees("Your answer “approved” is recorded", "does not wait for you any more")
	u.screenshot("answered")
	for _, x := range seen.answered("/runs/" + run) {
		if x.cookie {
			t.Error("the browser sent the cookie with a link from another site")
		}
	}

	u.logOut()
	u.logIn("admin", n.token)
	u.run(chromedp.Navigate("http://" + n.HTTP + "/runs/" + run))
	u.sees("team lead: “approved” by ada", "within the policy")
}

// controls lists the buttons, switches and links to forms that the page shows.
const controls = `[...document.querySelectorAll("button, main input[type=checkbox], a[href*='new='], a[href^='/audit']")].map(c => c.ariaLabel ?? c.textContent.trim())`

// harmless matches the controls that change nothing.
var harmless = regexp.MustCompile(`^(Log out|Keyboard shortcuts|Switch to UTC|Search|Copy link|Name|Function|Next run|Runs|Failure rate|Median|p95|Details of|\d+ (new|called) run)`)

func TestAViewerSeesEveryPageWithoutErrorsOrForbiddenButtons(t *testing.T) {
	n := startClosed(t)
	token := n.addUser("vera", "viewer")
	function := n.ask("function.create", `{"name": "fails", "code": "def execute(current_user, **kwargs):\n    print('marker')\n    raise ValueError('marker')"}`).ID
	trigger := n.ask("trigger.create", `{"name": "Yearly", "cron_schedule": "@yearly", "function": "fails", "data": {"a": "marker"}, "active": false}`).ID
	item := n.ask("item.create", `{"name": "Once", "function": "fails", "key": "marker", "data": {"a": "marker"}, "after": "0s", "wait": "1m"}`)
	queued := n.ask("item.create", `{"name": "Later", "function": "fails", "after": "1d"}`).ID
	rule := n.ask("rule.create", `{"name": "Follow up", "subject": "lead", "when": "event.a != 'marker'", "key": "marker/{{ event.id }}", "after": "1d", "function": "fails", "cancel_on": [{"subject": "lost"}]}`).ID
	n.ask("message.send", `{"subject": "lead", "data": {"id": 1, "a": 1}}`)
	n.ask("message.send", `{"subject": "lead", "data": {"a": 1}}`)
	automation := n.ask("automation.create", `{"name": "Drip", "steps": [{"name": "hello", "function": "fails", "data": {"a": "marker"}, "continue_on_error": true},
		{"name": "first", "wait": {"signal": ["seen"]}}, {"name": "reply", "wait": {"signal": ["replied"], "by": ["admin"]}}]}`).ID
	waits := n.ask("automation.run", `{"id": "Drip", "data": {"a": "marker"}}`).ID
	n.ask("run.signal", `{"id": "`+waits+`", "name": "seen", "data": {"note": "marker"}}`)
	hook := n.ask("hook.create", `{"name": "shop", "subject": "shop"}`).ID
	limit := n.ask("limit.create", `{"name": "Shops", "functions": ["fails"], "group_by": "data.shop"}`).ID
	n.ask("limit.pause", `{"id": "Shops", "group": "marker", "reason": "marker"}`)
	held := n.ask("item.create", `{"name": "Held", "function": "fails", "data": {"shop": "marker"}, "after": "0s"}`).ID
	calendar := n.ask("calendar.create", `{"name": "Bank", "closed": ["sun"]}`).ID
	u := visit(t, n.Process, "/")
	seen := u.watchTraffic()
	u.logIn("vera", token)
	const hidden = "hidden for your role"
	for _, page := range [][2]string{
		{"/runs/" + waits, "Only admin can answer"}, {"/", "paused by admin"}, {"/queues", "Backlog"}, {"/queues/default", "Why work is blocked"}, {"/runs", "Once"}, {"/runs/" + item.Run, hidden},
		{"/schedules", "Yearly"}, {"/schedules/" + trigger, hidden}, {"/schedules?new=1", hidden},
		{"/items", "Later"}, {"/items/" + item.ID, hidden}, {"/items/" + queued, hidden}, {"/rules", "Follow up"}, {"/rules/" + rule, hidden},
		{"/hooks", "shop"}, {"/hooks/" + hook, hidden},
		{"/limits/" + limit, hidden}, {"/items/" + held, "the limit Shops is paused"}, {"/calendars/" + calendar, "Closed on Sundays"},
		{"/functions", "fails"}, {"/functions/" + function, hidden}, {"/automations", "Drip"}, {"/automations/" + automation, hidden},
		{"/audit", hidden}, {"/users", "superuser"}, {"/users/admin", hidden}, {"/cluster", "Event log"}, {"/executors", "Stored functions"}, {"/executors/local", "Recent runs"},
	} {
		u.run(chromedp.Navigate("http://" + n.HTTP + page[0]))
		u.sees(page[1])
		wait.Until(t, page[0]+" is loaded", func() bool { return !u.shows("text", "Loading…") })
		u.screenshots(strings.NewReplacer("/", "-", "?", "-").Replace(strings.Split(page[0], "_")[0]))
		var shown, failures []string
		u.evaluate(controls, &shown)
		u.evaluate(`[...document.querySelectorAll(".error")].map(e => e.textContent).concat(document.body.innerText.match(/undefined|NaN|marker/g) ?? [])`, &failures)
		for _, control := range shown {
			if !harmless.MatchString(control) {
				t.Errorf("%s offers %q", page[0], control)
			}
		}
		if len(failures) > 0 {
			t.Errorf("%s shows %q", page[0], failures)
		}
	}

	u.run(chromedp.Navigate("http://" + n.HTTP + "/runs?text=fails(a=1)"))
	u.sees("Your role searches only names.")
	u.click("Show all of the function fails")
	u.sees("Once")

	for _, x := range seen.answered("/api/") {
		if x.status >= http.StatusBadRequest {
			t.Errorf("%s: got status %d", x.url, x.status)
		}
	}
	n.ask("user.set_role", `{"id": "vera", "role": "editor"}`)
	u.find("control", "Audit log") // without loading the page again
}
