package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
)

// The page restores a form that the user left, with its folded settings open. The user can also start with an empty
// form.
func TestAFormRestoresWhatWasTyped(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/schedules")
	u.click("New schedule")
	u.fill("Name", "Night watch")
	u.click("More")
	u.fill("Delay each by up to", "2h")
	u.click("Runs")
	u.click("Schedules")
	u.click("New schedule")
	u.sees("this is what you typed before")
	u.find("field", "Delay each by up to") // the settings under More are open
	u.screenshot("restored")
	u.click("Start over")
	u.until("the form is empty again", `document.querySelector("[name=jitter]")?.value === "" && !document.querySelector("details").open`)
}

// A user changes the code and the settings of a function, but saves only the code. The page keeps the typed settings. It
// also keeps the note that a module is missing.
func TestSavingTheCodeKeepsTypedSettings(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/functions")
	u.click("greets")
	u.click("Settings")
	u.fill("Description", "Says hello")
	u.fill("Code of greets", "import nosuchmodule\ndef execute(current_user, **kwargs):\n    return 2\n")
	u.screenshot("both changed")
	u.click("Save the code")
	u.hears("Version 2 is saved")
	u.click("Runs")
	u.click("Functions")
	u.click("greets")
	u.sees("this is what you typed before", "does not find nosuchmodule")
	u.screenshot("restored")
	u.click("Save the settings")
	u.hears("The settings are saved")
	if f := must(c.Functions().Get(patient(t), "greets"))(t); f.Version != 2 || f.Description != "Says hello" {
		t.Errorf("got version %d with the description %q, want version 2 with \"Says hello\"", f.Version, f.Description)
	}
	u.screenshot("saved")
}

// No form takes unreadable input for a default. Each error stands at its field, and names fields by their labels.
func TestAFormRefusesAtItsFieldAndByItsLabels(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	before := must(c.Functions().Get(patient(t), "greets"))(t)
	u := visit(t, p, "/?hours=abc")
	u.sees("Timeline")

	settings := "/functions/" + before.ID
	for _, given := range []struct{ page, open, label, text, submit, field, want string }{
		{settings, "Settings", "Maximum attempts", "3 times", "Save the settings", "max_attempts", "“3 times” is not a whole number"},
		{settings, "Settings", "Backoff multiplier", "1,5", "Save the settings", "multiplier", "“1,5” is not a number"},
		{settings, "Settings", "First retry delay", "keep_worker", "Save the settings", "backoff", `"keep_worker"`},
		{"/items?new=1&function=" + before.ID, "More", "Priority", "1,5", "Create", "priority", "“1,5” is not a whole number"},
		{"/items?new=1&function=" + before.ID, "More", "Longest retry delay", "soon", "Create", "max_backoff", `"soon"`},
		{"/limits?new=1", "", "Runs at once", "1.000", "Create", "concurrency", "“1.000” is not a whole number"},
		{"/limits?new=1", "", "Runs at once", "2", "Create", "functions", "“Functions” is missing"},
		{"/cluster", "Change the retention…", "Keep for", "3m", "Show what is deleted", "keep", "“Keep for” is 3m"},
	} {
		u.evaluate("sessionStorage.clear()", nil)
		u.run(chromedp.Navigate("http://" + p.HTTP + given.page))
		if strings.Contains(given.page, "new=1") {
			u.fill("Name", "Trial")
		}
		if given.open != "" {
			u.click(given.open)
		}

		u.fill(given.label, given.text)
		u.click(given.submit)
		u.seesError(given.field, given.want)
	}

	u.run(chromedp.Navigate("http://" + p.HTTP + "/items?new=1&function=" + before.ID))
	u.fill("Name", "Trial")
	u.fillTime("run_date_time", "")
	u.click("Create")
	u.seesError("run_date_time", "“When” is missing: choose a day and a time")

	if after := must(c.Functions().Get(patient(t), "greets"))(t); after.Revision != before.Revision {
		t.Errorf("got the revision %d of the function, want %d", after.Revision, before.Revision)
	}
}

// seesError waits until the field with a name has an error that contains a text.
func (u *user) seesError(field, text string) {
	u.t.Helper()
	u.sees(text)
	u.until(fmt.Sprintf("the error %q stands at %s", text, field),
		fmt.Sprintf(`document.querySelector(".field:has([name=%s]) .error")?.textContent.includes(%q)`, field, text))
}

// A user leaves a schedule before saving a change. The page restores the typed text, also after new runs of the
// schedule, but drops it once another user has changed the schedule.
func TestAnUnsavedChangeIsKeptUntilTheScheduleChanges(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	made := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Report"), CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	u := visit(t, p, "/schedules/"+made.ID)
	u.click("Change")
	u.fill("Data", `{"name": "Ada"}`)
	u.click("Schedules")
	u.sees("Every second")
	u.click("Report")
	u.click("Change")
	u.sees("this is what you typed before")
	u.screenshot("kept")
	u.click("Schedules")
	must(c.Triggers().Update(patient(t), api.TriggerInput{ID: made.ID, Data: []byte(`{"name": "Bob"}`)}))(t)
	u.click("Report")
	u.sees(`"name": "Bob"`)
	u.click("Change")
	u.find("field", "name (optional)")
	if u.shows("text", "this is what you typed before") {
		t.Error("the page restores the typed text, although the schedule has changed since")
	}
}

// The runs of one schedule show the name of that schedule as a filter. A click on it shows all runs.
func TestTheScheduleFilterOfRunsCanBeRemoved(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	made := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Report"), CronSchedule: new("0 1 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	must(c.RunFunction(patient(t), api.Call{ID: "greets"}))(t)
	u := visit(t, p, "/schedules/"+made.ID)
	u.click("All runs")
	u.sees("0 runs")
	u.screenshot("limited")
	u.click("Only runs of Report")
	u.sees("1 run")
	u.screenshot("all")
}

// A screen reader speaks when the corner's text changes, so the second "Saved" must change it, too.
// The second form opens before the page has read the rule again, as on a slow network.
func TestTwoSavesInARow(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	rule := createRule(t, c, `{"name": "Paid", "function": "greets", "subject": "orders.paid"}`)
	u := visit(t, p, "/rules/"+rule.ID)
	u.find("control", "Change")
	u.evaluate(`void (window.fetch = (fetch => (url, init) => url.endsWith("/rule/get") ? new Promise(() => {}) : fetch(url, init))(fetch))`, nil)
	for _, name := range []string{"First", "Second"} {
		u.click("Change")
		u.fill("Name", name)
		var early bool
		if u.evaluate(call("heard", "Saved"), &early); early {
			t.Fatalf("got an announcement before %q was saved", name)
		}
		u.click("Save")
		u.hears("Saved")
		if got := must(c.Rules().Get(patient(t), rule.ID))(t).Name; got != name {
			t.Errorf("got the name %q at the announcement, want %q", got, name)
		}
	}
}
