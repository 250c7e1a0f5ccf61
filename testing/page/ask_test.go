package page_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// Each button that starts or ends work asks first, also if the user presses its key or clicks twice. Escape changes
// nothing, and the focus returns to the button. The safe button has the focus, and Ctrl Enter confirms.
func TestWhatStartsOrEndsWorkAsksFirst(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	greets := api.RefInput{IDOrName: "greets"}
	active := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Report"), CronSchedule: new("0 0 1 1 *"), Function: &greets}))(t)
	paused := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Backup"), CronSchedule: new("0 0 1 1 *"), Function: &greets, Active: new(false)}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{Name: new("Invoice"), Function: &greets, RunDateTime: new("2100-01-01T00:00:00Z")}))(t)
	slow := must(c.RunFunction(patient(t), api.Call{ID: "greets", Data: []byte(`{"takes": 3600}`)}))(t)
	wait.Until(t, "the run has begun", func() bool {
		run, err := c.GetRun(t.Context(), slow.ID)
		return err == nil && run.Status == api.Processing
	})
	u := visit(t, p, "/")
	for _, action := range []struct{ path, control, question string }{
		{"/schedules", "Run Report now", "Run Report now?"},
		{"/schedules", "Report is active", "Pause Report?"},
		{"/schedules", "Backup is active", "Resume Backup?"},
		{"/schedules/" + active.ID, "Run now…", "Run Report now?"},
		{"/schedules/" + active.ID, "Pause…", "Pause Report?"},
		{"/schedules/" + active.ID, "Delete…", "Delete Report?"},
		{"/schedules/" + paused.ID, "Resume…", "Resume Backup?"},
		{"/", "Resume…", "Resume Backup?"},
		{"/items/" + item.ID, "Run now…", "Run Invoice now?"},
		{"/items/" + item.ID, "Cancel…", "Cancel Invoice?"},
		{"/runs/" + slow.ID, "Cancel…", "Cancel greets(takes=3600)?"},
	} {
		u.run(chromedp.Navigate("http://" + p.HTTP + action.path))
		at := u.click(action.control)
		u.run(chromedp.MouseClickXY(at.X, at.Y, chromedp.ClickCount(2)))
		u.sees(action.question)
		u.press("Escape")
		u.until(action.path+": the focus is on "+action.control, `!document.querySelector("dialog") && document.activeElement.matches("button")`)

		if action.question != "Pause Report?" { // its reason has the focus
			u.press("Enter")
			u.hasFocus("dialog button[type=button]", "")
			u.press("Enter")
			u.until(action.path+": the dialog is closed", `!document.querySelector("dialog")`)
		}
	}
	if runs := must(c.ListRuns(patient(t), api.RunList{}))(t).Records; len(runs) != 1 || runs[0].Status != api.Processing {
		t.Errorf("the runs are %v, want only the one that goes on", runs)
	}
	if now := must(c.Triggers().Get(patient(t), active.ID))(t); now.Revision != active.Revision {
		t.Errorf("the schedule changed to %v", now)
	}
	u.press("c", "Ctrl Enter")
	u.sees("Canceled")
	u.click("Schedules")
	u.sees("Report")
	u.press("j", "r")
	u.sees("now?")
	u.press("Ctrl Enter")
	u.sees("1 run, 0 failed")
}

// The name of a tab begins with what tells it apart from others: the record, or the filter of a list.
func TestTheNamesOfTabsTellThemApart(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	trigger := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Nightly backup"), CronSchedule: new("0 0 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{Name: new("Invoice"), Function: &api.RefInput{IDOrName: "greets"}, Data: []byte(`{"name": "bad"}`), RunDateTime: new("2020-01-01T00:00:00Z"), Wait: longest}))(t)
	u := visit(t, p, "/")
	for _, page := range [][2]string{
		{"/", "Timeline · Belfry"},
		{"/schedules", "Schedules · Belfry"},
		{"/schedules?new=1", "New schedule · Schedules · Belfry"},
		{"/schedules/" + trigger.ID, "Nightly backup · Schedules · Belfry"},
		{"/schedules/" + trigger.ID + "?edit=1", "Change Nightly backup · Schedules · Belfry"},
		{"/items/" + item.ID, "Invoice · Scheduled items · Belfry"},
		{"/runs?status=Failed", "Failed · Runs · Belfry"},
		{"/runs/" + item.Run, "✕ 1 Jan 01:00 Invoice · Runs · Belfry"},
		{"/functions/" + item.Function.ID, "greets · Functions · Belfry"},
	} {
		u.run(chromedp.Navigate("http://" + p.HTTP + page[0]))
		u.until(page[0]+" is named "+page[1], fmt.Sprintf("document.title === %q", page[1]))
	}
}
