package page_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"

	"github.com/belfryhq/belfry/node/api"
)

const prose = "Dear Jo,\n\njust fix 2 pics, OK?\n"

// typeText presses a key for each character. Before Enter, the page gets the time to open the forms of earlier keys.
func (u *user) typeText(text string) {
	u.t.Helper()

	for _, character := range text {
		switch key := string(character); key {
		case "\n":
			u.untilIdle()
			u.send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kb.KeyDown, Key: "Enter", Text: "\r", WindowsVirtualKeyCode: '\r'})
		case " ":
			u.press(key)
		default: // only the space bar acts on its release, and each event takes time
			u.send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kb.KeyDown, Key: key, Text: key})
		}
	}
	u.untilIdle()
}

func (u *user) untilIdle() {
	u.t.Helper()
	u.until("the page has its responses", "user.isIdle()")
}

// reopen shows a page as it is at first, without a dialog, a selection or a focused control.
func (u *user) reopen(page shownPage) {
	u.t.Helper()

	u.press("Escape")
	u.evaluate(call("open", "/nowhere"), nil)
	u.until(page.path+" shows "+page.text, call("open", page.path, page.text))
}

// shownPage is an address, and a text that the page shows when it has loaded.
type shownPage struct{ path, text string }

// addRecordOfEachKind returns each list and a page of each kind of record.
func addRecordOfEachKind(n closedNode) []shownPage {
	function := n.ask("function.create", `{"name": "pay", "code": "def execute(current_user, **kwargs):\n    raise ValueError('declined')"}`).ID
	trigger := n.ask("trigger.create", `{"name": "Payroll", "cron_schedule": "@yearly", "starts_at": "2100-01-01T00:00:00Z", "function": "pay"}`).ID
	failed := n.ask("function.run", `{"id": "pay", "wait": "1m"}`).ID
	item := n.ask("item.create", `{"name": "Reminder", "function": "pay", "after": "1d"}`).ID
	rule := n.ask("rule.create", `{"name": "Follow up", "subject": "lead", "function": "pay"}`).ID
	hook := n.ask("hook.create", `{"name": "Bakery", "subject": "bakery"}`).ID
	calendar := n.ask("calendar.create", `{"name": "Bank", "closed": ["sat"]}`).ID
	limit := n.ask("limit.create", `{"name": "Gateway", "functions": ["pay"]}`).ID
	automation := n.ask("automation.create", `{"name": "Drip", "steps": [{"name": "reply", "wait": {"signal": ["replied"]}}]}`).ID
	waits := n.ask("automation.run", `{"id": "Drip"}`).ID
	n.ask("variable.set", `{"name": "MODE", "value": "live"}`)

	return []shownPage{
		{"/", "declined"}, {"/secrets", "MODE"}, {"/audit", "Payroll"}, {"/cluster", "local"},
		{"/executors", "Stored functions"}, {"/executors/local", "Python"},
		{"/schedules", "Payroll"}, {"/schedules/" + trigger, "Payroll"},
		{"/calendars", "Bank"}, {"/calendars/" + calendar, "Bank"},
		{"/items", "Reminder"}, {"/items/" + item, "Reminder"},
		{"/rules", "Follow up"}, {"/rules/" + rule, "Follow up"},
		{"/hooks", "Bakery"}, {"/hooks/" + hook, "Bakery"},
		{"/queues", "default"}, {"/queues/default", "Executors"},
		{"/runs", "Drip"}, {"/runs?status=Failed", "declined"}, {"/runs/" + failed, "declined"}, {"/runs/" + waits, "replied"},
		{"/functions", "pay"}, {"/functions/" + function, "Test run"},
		{"/limits", "Gateway"}, {"/limits/" + limit, "Gateway"},
		{"/automations", "Drip"}, {"/automations/" + automation, "Drip"},
		{"/users", "(you)"}, {"/users/" + api.Admin, "New token"},
	}
}

func requireEachPage(t *testing.T, pages []shownPage) {
	t.Helper()

	for _, path := range pagePaths(t) {
		folder, isRecord := strings.CutSuffix(path, "greets")
		covers := func(page shownPage) bool {
			return page.path == path || isRecord && strings.HasPrefix(page.path, folder)
		}
		if !slices.ContainsFunc(pages, covers) {
			t.Fatalf("the test does not type on %s: add the page to addRecordOfEachKind", path)
		}
	}
}

// lastEventOfUsers returns the newest event that a user has caused.
func (u *user) lastEventOfUsers() (event string) {
	u.t.Helper()

	u.evaluate(`(request => {
		request.open("POST", "/api/audit/events", false)
		request.setRequestHeader("Content-Type", "application/json")
		request.send('{"by_users": true, "newest": true, "limit": 1, "strong": true}')
		return JSON.stringify(JSON.parse(request.responseText).events[0])
	})(new XMLHttpRequest())`, &event)
	return event
}

// openings returns keys that reach each shortcut of the page: directly, on a focused row, and on a selected row.
func (u *user) openings() (all []string) {
	u.t.Helper()

	for _, way := range []struct{ keys, buttons string }{
		{"", "main .head"},
		{"j", "main :is(tr, li, .line):focus-within"},
		{"jx", "main:has([data-key=x]:checked) .head"},
	} {
		if way.keys != "" {
			u.press(way.keys[len(way.keys)-1:])
		}

		var keys []string
		u.evaluate(call("shortcuts", way.buttons), &keys)
		for _, key := range keys {
			all = append(all, way.keys+key)
		}
	}
	return all
}

// The first shortcut in a text decides where the rest goes, so a line also begins with each shortcut of the page.
func TestProseOutsideTheFieldsChangesNothing(t *testing.T) {
	n := startClosed(t)
	pages := addRecordOfEachKind(n)
	requireEachPage(t, pages)

	u := visit(t, n.Process, "/")
	u.resize(1000, 250, false) // a small window is drawn faster
	u.logIn(api.Admin, n.token)
	u.sees("declined")
	u.evaluate("user.watchRequests()", nil)
	before := u.lastEventOfUsers()

	check := func(page shownPage, text string) {
		if last := u.lastEventOfUsers(); last != before {
			t.Errorf("%s: typing %q has stored %s", page.path, text, last)
			before = last
		}
	}

	for _, page := range pages {
		u.reopen(page)
		openings := u.openings() // leaves the first row focused and selected
		u.typeText(prose)
		check(page, "jx"+prose)

		for _, opening := range openings {
			u.reopen(page)
			u.typeText(opening)
			u.typeText("a 1\n\n")
			check(page, opening+"a 1\n\n")
		}
	}
}

func TestKeysDoNotConfirmByAccident(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	createItems(t, c, "Later", 2, "2100-01-01T00:00:00Z")
	must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"name": "bad"}`), Wait: longest}))(t)

	u := visit(t, p, "/")
	u.sees("Needs attention")
	u.evaluate("user.watchRequests()", nil)

	// Actions on all records have no key, and their confirmations are safe although they load late.
	for page, safe := range map[shownPage]string{{"/items", "Cancel all that match…"}: "Keep them", {"/runs?status=Failed", "Rerun all failed…"}: "Cancel"} {
		u.reopen(page)
		u.typeText("cmr")
		u.hasFocus("h1", "")

		u.click(page.text)
		u.hasFocus("dialog button", safe)
		u.screenshot(safe)
	}

	// A clicked button keeps the focus, but the spaces of a text do not press it again.
	u.reopen(shownPage{"/functions/greets", "Test run"})
	u.click("Run Ctrl")
	u.sees("hello nobody")
	before := u.lastEventOfUsers()
	u.typeText("Hi all\n")

	// A reason that misses its field leaves the dialog open. Neither there nor after a text do habitual keys confirm.
	item := must(c.Items().List(patient(t), api.ItemList{}))(t).Records[0]
	u.reopen(shownPage{"/items/" + item.ID, "Cancel…"})
	u.click("Cancel…")
	u.hasFocus("dialog button", "Keep")
	u.typeText("bad address")
	u.press("Ctrl s")
	u.hasFocus("dialog button", "Keep")

	u.press("Escape")
	u.typeText("sorry")
	u.sees("No field has the focus")
	u.press("Ctrl Enter")

	// A second Enter does not answer the question of a form.
	u.reopen(shownPage{"/items?new=1", "What runs"})
	u.choose("What runs", "greets")
	u.fillTime("run_date_time", "2020-01-01T00:00")
	u.fill("Name", "Late")
	u.typeText("\n\n")
	if last := u.lastEventOfUsers(); last != before {
		t.Fatalf("the keys have stored %s", last)
	}
	u.sees("Run it at once")
}
