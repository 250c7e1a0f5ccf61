package page_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/testing/wait"
)

// offer is a page, a text that shows it loaded, and the roles that see each of its buttons.
type offer struct {
	path, shows string
	buttons     map[string]string
}

// addWorkOfAdmin returns the pages of work that runs as admin. They begin with a paused schedule and a failed run, and end with the function.
func addWorkOfAdmin(n closedNode) []offer {
	function := n.ask("function.create", `{"name": "pay", "code": "def execute(current_user, **kwargs):\n    raise ValueError('marker')"}`).ID
	trigger := n.ask("trigger.create", `{"name": "Payroll", "cron_schedule": "@yearly", "function": "pay", "data": {"a": "marker"}, "active": false}`).ID
	failed := n.ask("item.create", `{"name": "Once", "function": "pay", "data": {"a": 1}, "after": "0s", "wait": "1m"}`).Run
	queued := n.ask("item.create", `{"name": "Later", "function": "pay", "after": "1d"}`).ID
	rule := n.ask("rule.create", `{"name": "Follow up", "subject": "lead", "function": "pay", "active": false}`).ID
	n.ask("automation.create", `{"name": "Drip", "steps": [{"name": "reply", "wait": {"signal": ["replied"]}}]}`)
	waits := n.ask("automation.run", `{"id": "Drip"}`).ID

	const (
		stop   = "operator editor maintainer"
		start  = "operator maintainer"
		create = "editor maintainer"
		change = "maintainer"
	)
	return []offer{
		{"/schedules/" + trigger, "marker", map[string]string{
			"Resume…": start, "Run now…": start, "Run with other data…": change, "Change": change, "Delete…": change, "Copy…": create,
		}},
		{"/runs/" + failed, "marker", map[string]string{"Rerun…": stop}},
		{"/schedules", "Payroll", map[string]string{"Payroll is active": start, "Run Payroll now": start, "New schedule": create}},
		{"/items/" + queued, "Later", map[string]string{"Cancel…": stop, "Move…": change, "Run now…": start}},
		{"/rules/" + rule, "Follow up", map[string]string{"Resume…": start, "Change": change, "Delete…": change}},
		{"/runs/" + waits, "replied", map[string]string{"Cancel…": stop, "Skip the wait…": change, "Send “replied”…": create}},
		{"/functions/" + function, "What uses it", map[string]string{"Versions": "auditor " + stop, "Save the code Ctrl S": create}},
	}
}

func TestEachRoleSeesTheButtonsThatWork(t *testing.T) {
	n := startClosed(t)
	offers := addWorkOfAdmin(n)
	u := visit(t, n.Process, "/")
	seen := u.watchTraffic()
	u.logIn("ada", n.addUser("ada", "auditor"))

	for _, role := range []string{"auditor", "editor", "maintainer", "operator"} {
		n.ask("user.set_role", `{"id": "ada", "role": "`+role+`"}`)
		for _, page := range offers {
			u.run(chromedp.Navigate("http://" + n.HTTP + page.path))
			u.sees(page.shows)
			wait.Until(t, page.path+" is loaded", func() bool { return !u.shows("text", "Loading…") })
			u.screenshot(role + strings.ReplaceAll(strings.Split(page.path, "_")[0], "/", "-"))

			var shown []string
			u.evaluate(controls, &shown)
			for button, roles := range page.buttons {
				if slices.Contains(shown, button) != strings.Contains(roles, role) {
					t.Errorf("%s as %s offers %q, want %q only for %s", page.path, role, shown, button, roles)
				}
			}
		}
	}

	u.until("an operator reads the code", `document.querySelector(".code")?.shadowRoot?.textContent.includes("ValueError")`)

	u.run(chromedp.Navigate("http://" + n.HTTP + offers[0].path))
	u.click("Resume…")
	u.click("Resume")
	u.find("control", "Pause…")

	u.run(chromedp.Navigate("http://" + n.HTTP + offers[1].path))
	u.click("Rerun…")
	u.sees("the same user (admin)")
	u.screenshot("rerun")
	u.click("Rerun")
	u.sees("an earlier run")

	for _, x := range seen.answered("/api/") {
		if x.status == http.StatusForbidden {
			t.Errorf("%s was forbidden", x.url)
		}
	}
}

func TestAnOperatorHandlesTheWorkOfAnother(t *testing.T) {
	n := startClosed(t)
	offers := addWorkOfAdmin(n)
	u := visit(t, n.Process, offers[3].path)
	u.logIn("ada", n.addUser("ada", "operator"))

	u.click("Run now…")
	u.click("Run now")
	u.sees("ValueError")

	u.run(chromedp.Navigate("http://" + n.HTTP + "/runs"))
	u.click("Cancel all unfinished…")
	u.click("Cancel 1 run")
	u.hears("1 run canceled")
}

func TestAPersonNarrowsAToken(t *testing.T) {
	n := startClosed(t)
	u := visit(t, n.Process, "/users/admin")
	u.logIn("admin", n.token)

	u.click("New token…")
	u.fill("What it is for", "web shop")
	u.choose("It may", "only call the operations that I list")
	u.fill("Operations", "item.creat")
	u.click("Create the token")
	u.sees("is not an operation")
	u.screenshot("form")

	u.choose("It may", "only schedule and cancel items")
	u.click("Create the token")
	u.sees("It may call only item.cancel, item.create")
	token := u.secret()
	u.sees("web shop", "only item.cancel, item.create")

	u.click("New token…")
	u.choose("It may", "only enqueue, cancel and read the work of some functions")
	u.fill("Functions", "shop.*, Send mail")
	u.click("Create the token")
	u.sees("for the functions Send mail, shop.*")
	u.secret()
	u.sees("for the functions Send mail, shop.*: only")

	u.click("New token…")
	u.choose("It may", "only enqueue, cancel and read the work of a project")
	u.fill("Project", "crm")
	u.click("Also manage schedules")
	u.screenshot("project")
	u.click("Create the token")
	u.sees("trigger.update, for the project crm", "belfry.api.admin~")
	u.secret()
	u.sees("for the project crm: only")
	u.screenshot("list")

	u.logOut()
	u.fill("Name", "admin")
	u.fill("Token", token)
	u.click("Log in")
	u.sees("narrowed token cannot log in")
}
