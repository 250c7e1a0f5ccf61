package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// A user selects two of three schedules with the keyboard, pauses them with a reason, and resumes them.
func TestPauseSeveralSchedulesWithTheKeyboard(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for n := range 3 {
		must(c.Triggers().Create(patient(t), api.TriggerInput{
			Name: new(fmt.Sprint("Report ", n)), CronSchedule: new(fmt.Sprintf("0 0 %d 1 *", n+1)), Function: &api.RefInput{IDOrName: "greets"},
		}))(t)
	}
	u := visit(t, p, "/schedules?sort=name")
	u.sees("Report 2")
	u.press("j", "x", "j", "x")
	u.sees("2 selected")
	u.press("p")
	u.fill("Reason", "holidays")
	u.press("Enter")
	u.hears("2 schedules are paused")
	u.screenshot("paused")
	no := false
	paused := must(c.Triggers().List(patient(t), api.TriggerList{Active: &no}))(t).Records
	if len(paused) != 2 || paused[0].PauseReason != "holidays" || paused[0].Name == "Report 2" || paused[1].Name == "Report 2" {
		t.Errorf("the paused schedules are %v, want Report 0 and Report 1 with the reason \"holidays\"", paused)
	}
	wait.Until(t, "the page shows that both are paused", func() bool { return !u.shows("control", "Pause…") })
	u.sees("paused: holidays")
	u.press("p")
	u.sees("Resume 2 schedules?", "paused: “holidays”")
	u.screenshot("resume several")
	u.press("Ctrl Enter")
	u.hears("2 schedules are resumed")
}

// A refused form shows the error and keeps what was typed.
func TestARefusedFormKeepsWhatWasTyped(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/schedules?new=1")
	u.fill("Name", "Night watch")
	u.fill("When", "0 25 * * *")
	u.choose("What runs", "greets")
	u.fill("Data", `{"name": "Ada"}`)
	u.click("Create")
	u.sees("hour: 25 is out of range")
	u.screenshot("refused")
	u.fill("When", "0 23 * * *")
	u.click("More")
	u.fillTime("starts_at", "2100-01-02T00:00")
	u.fillTime("ends_at", "2100-01-01T00:00")
	u.press("Ctrl s")
	u.sees("“Not after” is before “Not before”")
	u.fillTime("ends_at", "")
	u.press("Ctrl s")
	u.sees("At 23:00 Berlin time every day", "Who changed it")
	made := must(c.Triggers().Get(patient(t), "Night watch"))(t)
	if string(made.Data) != `{"name":"Ada"}` {
		t.Errorf("the schedule has the data %s, want {\"name\":\"Ada\"}", made.Data)
	}
}

// A user moves all items that match a filter to an hour later. Other items keep their time.
func TestMoveManyItems(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for _, name := range []string{"Reminder 1", "Reminder 2", "Invoice"} {
		must(c.Items().Create(patient(t), api.ItemInput{Name: &name, Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2100-01-01T00:00:00Z")}))(t)
	}
	u := visit(t, p, "/items?name=reminder")
	u.sees("2 items")
	u.until("the page counts the days to the items as a calendar does", `(at => at?.textContent.endsWith(
		"in " + Math.round((new Date(at.dateTime).setHours(0, 0, 0, 0) - new Date().setHours(0, 0, 0, 0)) / 86400000) + " d"))(document.querySelector("td time"))`)
	u.click("Move all that match")
	u.fill("By", "1 hour")
	u.click("Move 2 items")
	wait.Until(t, "only the two reminders are due an hour later", func() bool {
		later, err := c.Items().List(t.Context(), api.ItemList{ItemFilter: api.ItemFilter{DueAfter: "2100-01-01T01:00:00Z"}})
		return err == nil && len(later.Records) == 2 && later.Records[0].Name != "Invoice" && later.Records[1].Name != "Invoice"
	})
}

// A user selects items in the list, cancels one and moves two others. The list begins with the item that is due
// first.
func TestSelectItemsAndCancelOrMoveThem(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for _, day := range []string{"3", "1", "4", "2"} {
		must(c.Items().Create(patient(t), api.ItemInput{Name: new("Day " + day), Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2100-01-0" + day + "T00:00:00Z")}))(t)
	}
	u := visit(t, p, "/items")
	u.sees("Day 4")
	u.press("j", "x")
	u.sees("1 selected")
	u.press("c")
	u.sees("1 queued item is selected")
	u.click("Cancel 1 item")
	u.hears("1 item is canceled")
	u.sees("4 items, 3 queued")
	u.sees("Canceled")
	u.click("Select Day 2")
	u.click("Select Day 4")
	u.sees("2 selected")
	u.screenshot("selected")
	u.click("Move…")
	u.choose("How", "Each one earlier")
	u.fill("By", "5M")
	u.click("Move 2 items")
	u.sees("Write it like 30m, 2h or 1d.")
	u.fill("By", "+40000d 250ms")
	u.click("Move 2 items")
	u.sees("2 items would be due in the past", "Run at once")
	u.choose("How", "Each one later")
	u.fill("By", "1h")
	u.click("Move 2 items")
	u.hears("2 items are moved")
	var got []string
	for _, i := range must(c.Items().List(patient(t), api.ItemList{Order: api.OrderDue}))(t).Records {
		got = append(got, fmt.Sprint(i.Name, " ", i.Status, " ", i.RunDateTime))
	}
	if want := "Day 2 Queued 2100-01-02T01:00:00.000Z, Day 3 Queued 2100-01-03T00:00:00.000Z, Day 4 Queued 2100-01-04T01:00:00.000Z, Day 1 Canceled 2100-01-01T00:00:00.000Z"; strings.Join(got, ", ") != want {
		t.Errorf("the items are %s, want %s", strings.Join(got, ", "), want)
	}
}

// A button uses the filter that the user has just typed, even if the list does not show it yet. If more items match
// before the user confirms, the page asks again.
func TestAButtonUsesTheFilterThatWasJustTyped(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	item := func(name string) {
		must(c.Items().Create(patient(t), api.ItemInput{Name: &name, Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2100-01-01T00:00:00Z")}))(t)
	}
	for _, name := range []string{"Mail 14", "Mail 15", "Invoice"} {
		item(name)
	}
	u := visit(t, p, "/items?name=mail")
	u.sees("2 items")
	u.clickOn("field", "Name")
	u.press("End")
	u.write(" 15")
	u.click("Cancel all that match")
	u.sees("1 queued item", "“mail 15”", "Cancel 1 item")
	u.screenshot("what is canceled")
	item("Mail 150")
	u.click("Cancel 1 item")
	u.sees("2 items match now, not 1")
	u.click("Cancel 2 items")
	wait.Until(t, "only the two items that match \"mail 15\" are canceled", func() bool {
		left, err := c.Items().List(t.Context(), api.ItemList{ItemFilter: api.ItemFilter{Status: api.Queued}})
		return err == nil && len(left.Records) == 2 && !strings.Contains(left.Records[0].Name+left.Records[1].Name, "15")
	})
}

// Two users change the same schedule. The page shows the first change to the second user, and asks which one to keep.
func TestThePageAsksBeforeItOverwritesAnotherChange(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	made := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Report"), CronSchedule: new("0 1 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	u := visit(t, p, "/schedules/"+made.ID+"?edit=1")
	u.fill("When", "0 3 1 1 *")
	must(c.Triggers().Update(patient(t), api.TriggerInput{ID: made.ID, CronSchedule: new("0 2 1 1 *"), Description: new("For the board")}))(t)
	u.click("Save")
	u.sees("others have changed it", "0 1 1 1 * → 0 2 1 1 *")
	u.screenshot("conflict")
	if now := must(c.Triggers().Get(patient(t), made.ID))(t); now.CronSchedule != "0 2 1 1 *" {
		t.Errorf("the schedule is %s before the second user chose, want 0 2 1 1 *", now.CronSchedule)
	}
	u.click("Save mine")
	u.sees("Who changed it", "0 2 1 1 * → 0 3 1 1 *")
	u.screenshot("history")
	if now := must(c.Triggers().Get(patient(t), made.ID))(t); now.CronSchedule != "0 3 1 1 *" || now.Description != "For the board" {
		t.Errorf("the schedule is %s with the description %q, want 0 3 1 1 * and \"For the board\"", now.CronSchedule, now.Description)
	}
}

// The page asks before it creates an item that is long overdue, since the year may be a typing error.
func TestThePageAsksBeforeItRunsAnOverdueItem(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/items?new=1")
	u.fill("Name", "Late")
	u.choose("What runs", "greets")
	u.fillTime("run_date_time", "2020-01-02T09:00")
	u.click("Create")
	u.sees("2 Jan 2020, 09:00 was")
	u.screenshot("overdue")
	if items := must(c.Items().List(patient(t), api.ItemList{}))(t).Records; len(items) != 0 {
		t.Errorf("there are %d items before the user confirmed, want none", len(items))
	}
	u.click("Run it at once")
	u.sees("Late", "Completed")
}

func TestAFormStaysWhenItsItemRuns(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	item := must(c.Items().Create(patient(t), api.ItemInput{Name: new("Reminder"), Function: &api.RefInput{IDOrName: "greets"}, RunDateTime: new("2100-01-01T00:00:00Z")}))(t)

	u := visit(t, p, "/items/"+item.ID+"?edit=1")
	u.fill("Name", "Corrected")
	must(c.Items().Update(patient(t), api.ItemInput{ID: item.ID, RunDateTime: new("2020-01-01T00:00:00Z")}))(t)
	u.sees("This item can no longer be changed: it has run with its saved settings")
	u.screenshot("too late")

	u.click("Save")
	u.sees("Not saved: it has run")
	u.until("the form keeps what was typed", `document.querySelector("[name=name]").value === "Corrected"`)
	u.click("Cancel")
	u.sees("Reminder", "Completed")
}

// A user pauses all schedules of a function and resumes them together. A schedule that was paused before stays paused.
func TestResumeOnlyWhatWasPausedTogether(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for n, name := range []string{"Broken", "Report", "Reminder"} {
		must(c.Triggers().Create(patient(t), api.TriggerInput{Name: &name, CronSchedule: new(fmt.Sprintf("0 %d 1 1 *", n)), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	}
	must(c.PauseTrigger(patient(t), api.Pause{ID: "Broken", Reason: "wrong customers"}))(t)
	u := visit(t, p, "/functions/"+must(c.Functions().Get(patient(t), "greets"))(t).ID)
	u.click("Pause all that use it")
	u.fill("Reason", "new provider")
	u.click("Pause all")
	u.hears("2 schedules paused")
	u.click("Resume what is paused")
	u.sees("“new provider”", "“wrong customers”")
	u.screenshot("resume")
	u.click("Resume")
	u.hears("2 schedules are resumed")
	no := false
	if paused := must(c.Triggers().List(patient(t), api.TriggerList{Active: &no}))(t).Records; len(paused) != 1 || paused[0].Name != "Broken" {
		t.Errorf("the paused schedules are %v, want only Broken", paused)
	}
}

// A user brings back two deleted schedules. Each has its id and its settings again, and the paused one stays paused. If
// the function of a schedule is gone, the page says so.
func TestBringBackADeletedSchedule(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("gone"), Code: new(greetsCode)}))(t)
	was := map[string]api.Trigger{}
	for _, in := range []api.TriggerInput{
		{Name: new("Report"), CronSchedule: new("0 0 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}, Data: []byte(`{"name":"Ada"}`), Jitter: new("1m")},
		{Name: new("Backup"), CronSchedule: new("0 0 2 1 *"), Function: &api.RefInput{IDOrName: "greets"}},
		{Name: new("Orphan"), CronSchedule: new("0 0 3 1 *"), Function: &api.RefInput{IDOrName: "gone"}},
	} {
		was[*in.Name] = must(c.Triggers().Create(patient(t), in))(t)
		if *in.Name == "Backup" {
			was["Backup"] = must(c.PauseTrigger(patient(t), api.Pause{ID: "Backup", Reason: "holidays"}))(t)
		}
		must(c.Triggers().Delete(patient(t), api.Delete{ID: was[*in.Name].ID}))(t)
	}
	must(c.Functions().Delete(patient(t), api.Delete{ID: was["Orphan"].Function.ID}))(t)
	u := visit(t, p, "/schedules")
	u.sees("There is no schedule yet")
	u.click("Deleted schedules")
	for _, name := range []string{"Report", "Backup"} {
		u.click("Restore " + name)
		u.sees("greets")
		u.screenshot(name)
		u.press("Ctrl Enter")
		u.sees("Next 5 runs", "restored")
		if name == "Backup" {
			u.sees("Paused by admin", "holidays")
		}
		before, now := was[name], must(c.Triggers().Get(patient(t), was[name].ID))(t)
		if now.Name != name || now.Active != before.Active || string(now.Data) != string(before.Data) || now.Jitter != before.Jitter || now.CronSchedule != before.CronSchedule {
			t.Errorf("the schedule is %v, want %v", now, before)
		}
		u.evaluate("history.back()", nil)
		u.sees("Deleted schedules", "Orphan")
	}
	wait.Until(t, "the page lists no schedule that is back", func() bool { return !u.shows("control", "Restore Backup") })
	u.click("Restore Orphan")
	u.press("Ctrl Enter")
	u.sees("there is no function")
	u.screenshot("orphan")
}

func TestTheTimelineNamesTheUserWhoPausedAndNotALaterOne(t *testing.T) {
	n := startClosed(t)
	n.ask("function.create", `{"name": "f", "code": "def execute(current_user, **kwargs): pass"}`)
	id := n.ask("trigger.create", `{"name": "Yearly", "cron_schedule": "@yearly", "function": "f"}`).ID
	ada := closedNode{n.Process, t, n.addUser("ada", "editor")}
	ada.ask("trigger.pause", `{"id": "`+id+`", "reason": "broken"}`)
	n.ask("trigger.update", `{"id": "`+id+`", "cron_schedule": "@monthly"}`)
	u := visit(t, n.Process, "/")
	u.logIn("ada", ada.token)
	u.sees("paused by ada: “broken”")
}
