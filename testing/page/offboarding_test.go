package page_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestASuperuserHandsOverTheWorkOfAPerson(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Args = []string{"--login", "--no-exec"}
	p.Start()

	n := closedNode{p, t, p.Token(api.Admin)}
	n.ask("user.create", `{"id": "ada", "is_superuser": true}`)
	n.ask("user.create", `{"id": "bob"}`)
	n.ask("user.create", `{"id": "eve"}`)
	n.ask("user.set_role", `{"id": "eve", "role": "viewer"}`)
	n.ask("automation.create", `{"name": "Refund", "steps": [{"name": "w", "wait": {"signal": ["approved"], "by": ["{{ data.by }}"]}}]}`)
	n.ask("automation.run", `{"id": "Refund", "data": {"by": "eve"}}`)

	ada := closedNode{p, t, p.Token("ada")}
	ada.ask("automation.run", `{"id": "Refund", "data": {"by": "ada"}}`)
	ada.ask("trigger.create", `{"name": "<b>Payroll</b>", "cron_schedule": "@yearly", "automation": "Refund", "active": false}`)
	ada.ask("hook.create", `{"name": "Shop", "subject": "shop"}`)
	ada.ask("user.token_create", `{"id": "bob", "name": "deploys"}`)

	u := visit(t, p, "/users/ada")
	u.logIn(api.Admin, n.token)
	u.sees("by machine:")
	u.click("Delete the user…")
	u.sees("eve (viewer)")
	u.choose("Who takes over", "eve")
	u.sees("would refuse all deliveries")
	u.choose("Who takes over", "bob")
	u.sees("bob gets: 1 schedule, 1 webhook, 1 unfinished run, 1 approval", "<b>Payroll</b>", "token “deploys” of bob")
	u.screenshot("preview")
	u.click("Revoke the token “deploys” of bob now")
	u.until("the token has left the preview", `!document.querySelector("dialog").innerText.includes("deploys")`)
	u.click("Hand over and delete")
	u.sees("3 users")

	n.ask("user.delete", `{"id": "eve"}`)
	u.run(chromedp.Navigate("http://" + p.HTTP + "/"))
	u.sees("because eve was deleted")
	u.screenshot("attention")
	u.click("Hand over…")
	u.sees("bob (editor)")
	u.choose("Who takes over", "bob")
	u.sees("bob gets: 1 approval")

	n.ask("user.create", `{"id": "eve", "restore": true}`)
	n.ask("trigger.create", `{"name": "Other", "cron_schedule": "@yearly", "automation": "Refund"}`) // the Timeline reloads
	u.until("the dialog outlasts its entry", `!document.querySelector(".undone") && document.querySelector("dialog[open]")`)
	n.ask("user.delete", `{"id": "eve"}`)
	u.click("Hand over")
	u.until("nothing needs attention", `!document.querySelector(".undone")`)
}

func TestRunsAreCanceledInBulk(t *testing.T) {
	p, c := startNode(t)
	waits := createAutomation(t, c, `{"name": "Waits", "steps": [{"name": "w", "wait": {"signal": ["go"]}}]}`)
	create := func(name, at string) string {
		return must(c.Items().Create(patient(t), api.ItemInput{Name: &name, Automation: &api.RefInput{IDOrName: waits.ID}, RunDateTime: &at}))(t).ID
	}
	const past, future = "2020-01-01T00:00:00Z", "2090-01-01T00:00:00Z"
	canceled := map[string]bool{create("future", future): false, create("one", past): true, create("two", past): true, create("three", past): true}

	u := visit(t, p, "/runs")
	u.sees("3 runs", "three")
	u.click("Select one")
	u.click("Cancel…")
	u.click("Cancel 1 run")
	u.hears("1 run canceled")
	u.hasFocus("h1", "Runs") // not on the button that has taken the place of "Cancel…"

	u.click("Cancel all unfinished…")
	u.sees("Cancel 2 unfinished runs?")
	u.screenshot("question")
	canceled[create("after the preview", past)] = false
	u.until("the page behind the dialog counts the new run", `document.querySelector("main .head").innerText.includes("4 runs")`)
	u.click("Cancel 2 runs")
	u.hears("2 runs canceled")

	for id, want := range canceled {
		if item := must(c.Items().Get(patient(t), id))(t); (item.Status == api.Canceled) != want {
			t.Errorf("%s is %s", item.Name, item.Status)
		}
	}
}
