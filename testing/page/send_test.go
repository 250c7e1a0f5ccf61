package page_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestARulesPageSendsAMessage(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	rule := createRule(t, c, `{"name": "Follow up", "subject": "lead.*", "key": "lead/{{ event.id }}", "after": "1d", "function": "greets"}`)
	createRule(t, c, `{"name": "Tell sales", "subject": "lead.created", "after": "1d", "function": "greets"}`)

	u := visit(t, p, "/rules/"+rule.ID)
	u.click("Send a message…")
	u.click("Send")
	u.sees("has a wildcard")
	u.fill("Subject", "lead.created")
	u.click("Send")
	u.sees("the message has no event.id")
	u.fill("Data", `{"id": 9007199254740993, "text": "`+strings.Repeat("long", 50)+`", "zip": "at the end"}`)
	u.screenshot("form")
	u.click("Send")
	u.sees("Follow up made an item", "lead/9007199254740993")
	u.click("Done")
	u.click("longlong")
	u.until("all data of the message can be read", `document.querySelector("main").innerText.includes("at the end")`)

	for _, step := range []struct{ subject, outcome string }{
		{"lead.created", "Tell sales made an item"},
		{"lead.created", "This message is a duplicate"},
		{"leads.created", "No rule acted on the message"},
	} {
		u.click("Send a message…")
		u.fill("Subject", step.subject)
		u.fill("Data", `{"id": 2}`)
		u.fill("Id", "second")
		u.choose("Send it to", "all rules")
		u.click("Send")
		u.sees(step.outcome)
		u.screenshot(step.outcome)
		u.click("Done")
	}

	items := must(c.Items().List(patient(t), api.ItemList{}))(t).Records
	if len(items) != 3 {
		t.Errorf("there are %d items, want one of the first message and two of the second", len(items))
	}
}

func TestASenderSendsAMessageToAllRules(t *testing.T) {
	n := startClosed(t)
	n.ask("function.create", `{"name": "mail", "code": "def execute(current_user, **kwargs): pass"}`)
	rule := n.ask("rule.create", `{"name": "Follow up", "subject": "lead", "after": "1d", "function": "mail"}`)
	n.ask("rule.create", `{"name": "Strict", "subject": "lead", "key": "{{ event.id }}", "again": "replace", "function": "mail"}`)

	u := visit(t, n.Process, "/rules/"+rule.ID)
	u.logIn("sam", n.addUser("sam", "sender"))
	u.click("Send a message…")
	u.sees("All rules with this subject get the message.")
	u.click("Send")
	u.sees("Follow up made an item", "Strict failed")

	if strings.Contains(u.text(), "undefined") {
		t.Errorf("the page prints a field that the role hides:\n%s", u.text())
	}
}
