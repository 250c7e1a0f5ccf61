package page_test

import (
	"regexp"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// A user builds a campaign, a webhook and a rule in the web UI. The customer's reply ends the run without its reminder.
func TestAWebhookEndsACampaignEarly(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("mail"), Code: new(mailCode)}))(t)

	u := visit(t, p, "/hooks")
	u.click("New webhook")
	u.fill("Name", "Replies")
	u.fill("Subject", "mail.replied")
	u.click("Create")
	u.sees("Give this URL to the vendor")
	url := regexp.MustCompile(`http://\S+/hooks/hok_\w+`).FindString(u.text())

	u.buildCampaign()
	u.click("Run…")
	u.fill("Key", "drip/bob@example.com")
	u.fill("email", "bob@example.com")
	u.screenshots("run dialog")
	u.press("Ctrl Enter")
	u.sees("Send “replied”…")

	u.beginNew("Rules", "New rule", "Hear replies")
	u.fill("With the subject", "mail.replied")
	u.choose("Then", "send a signal")
	u.fill("Signal", "replied")
	u.fill("Key", "drip/{{ event.from }}")
	u.fill("Data of the message", `{"from": "bob@example.com"}`)
	u.click("Test")
	u.sees("It would send the signal “replied”")
	u.screenshots("rule form")
	u.click("Create")
	u.sees("When mail.replied happens, send the signal “replied”")

	postToHook(t, url, `{"from": "eve@example.com"}`)
	postToHook(t, url, `{"from": "bob@example.com"}`)
	u.sees("found no unfinished run", "signaled a run")
	u.screenshots("rule")
	u.click("a run")
	u.sees("Completed", "timed_out is false")
	u.screenshots("run")
}

func (u *user) buildCampaign() {
	u.beginNew("Automations", "New automation", "Drip")
	u.fill("Name of the step", "first reply")
	u.choose("What it does", "Wait for a signal")
	u.fill("Signals", "replied")
	u.fill("For at most", "3d")

	u.click("Add a step")
	u.hasFocus("[name=step-1-name]", "")
	u.write("reminder")
	u.choose("Run this step", "if “first reply” timed out")
	u.choose("What runs", "mail")
	u.fill("to", "{{ data.email }}")
	u.fill("text", `Any "news"?`)
	u.screenshots("automation form")

	u.click("Create")
	u.sees("Last runs", "if “first reply” timed out", `Any "news"?`)
	u.screenshots("automation")
}

func TestTheFormOfARuleShowsRequiredFields(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("mail"), Code: new(mailCode)}))(t)

	u := visit(t, p, "/rules?new=1")
	u.fill("With the subject", "lead")
	u.choose("Run", "mail")
	u.sees("each message must have “to”, “text”")
	u.fill("to", "{{ event.id }}")
	u.click("Test")
	u.sees(`the function mail needs "text"`)
	u.screenshots("missing argument")
}
