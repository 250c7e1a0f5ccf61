package page_test

import (
	"encoding/json/jsontext"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestThePageShowsATaskAndItsMessages(t *testing.T) {
	const taskID = "7c9e6679-7425-40de-944b-e07fc1f90ae7"

	p, c := startNode(t)
	task := eventlog.Task{Name: "shop.mail", App: "shop.celery", Module: "shop.tasks", Signature: "order: int, *cc, note='a, *b', loud=False"}
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: &task.Name, Task: &task}))(t)
	item := must(c.Items().Create(patient(t), api.ItemInput{
		Name: new(taskID), Key: new(taskID + "/1"), After: new("0s"), Function: &api.RefInput{IDOrName: f.ID}, Pool: new("High"),
		Data: jsontext.Value(`{"loud":true,"_celery":{"id":"` + taskID + `","args":[42,"ann"],"chord":"callback"}}`),
	}))(t)

	u := visit(t, p, "/runs?text="+taskID)
	u.sees("With this task id")
	u.screenshot("search")
	u.click("Open the item")
	u.sees(`shop.mail(order=42, "ann", loud=True)`, "Task id", `"order": 42`, `"loud": true`, `"*args"`, "High", "It is blocked because")
	u.screenshot("item")
	if text := u.text(); strings.Contains(text, "callback") || strings.Contains(text, "runs fail") {
		t.Errorf("the page shows the envelope, or misses an argument: %s", text)
	}
	u.click("The rest of the message")
	u.sees("callback")

	u.click("Copy…")
	u.fill("Name", "copy")
	u.screenshot("copy")
	u.click("Create")
	u.hears("copy is scheduled")
	copied := must(c.Items().Get(patient(t), "copy"))(t)
	if copied.Pool != item.Pool || string(copied.Data) != `{"loud":true,"_celery":{"args":[42,"ann"]}}` {
		t.Errorf("the copy has the pool %q and %s, want the same pool and only the arguments", copied.Pool, copied.Data)
	}

	u.click("shop.mail")
	u.sees("shop.tasks", "no timeout, no memory limit")
	u.click("Settings")
	u.fill("Timeout", "90s")
	if u.shows("control", "Save the code") || u.shows("field", "Sandbox") {
		t.Error("the page of a task offers to change its code or its sandbox")
	}
	u.click("Save the settings")
	u.hears("The settings are saved")

	u.fill("order", "7")
	u.press("Ctrl Enter")
	u.sees("no executor serves it")
	u.screenshot("task")
	u.click("Open the run")
	u.sees(`"order": 7`)

	u.press("Ctrl k")
	u.write("42")
	u.sees(`shop.mail(order=42, "ann", loud=True)`, "Queued")
	u.press("Escape")

	unlock := eventlog.Task{Name: "celery.chord_unlock"}
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: &unlock.Name, Task: &unlock}))(t)
	u.click("Functions")
	u.sees("Show 1 built-in task")
	if u.shows("text", unlock.Name) {
		t.Error("the list of functions shows a built-in task")
	}
	u.click("Show 1 built-in task")
	u.sees(unlock.Name)

	u.press("Ctrl k")
	u.write(taskID)
	u.sees(taskID + " · shop.mail")
}
