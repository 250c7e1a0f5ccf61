package page_test

import "testing"

// A user asks why a customer got no mail. The page shows the withheld item and the mistyped subject, and finds keys.
func TestWhyACustomerGotNoMail(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	rule := createRule(t, c, `{"name": "follow up", "subject": "lead.created", "key": "lead/{{ event.id }}/mail", "after": "1d", "function": "greets",
		"cancel_on": [{"subject": "lead.closed", "holds": "1h"}]}`)
	send(t, c, "lead.created", `{"id": 41}`)
	send(t, c, "lead.closed", `{"id": 42}`)
	send(t, c, "lead.created", `{"id": 42}`)
	send(t, c, "leads.created", `{"id": 43}`)
	u := visit(t, p, "/rules")
	u.sees("Messages that no rule matched", "leads.created", "No rule has this subject")
	u.click("follow up")
	u.sees("made no item, because a canceling or a newer message came first lead/42/mail", "(suppression window 1h)")
	send(t, c, "lead.created", `{"name": "<b>Ann</b>"}`)
	u.sees("failed: key: the message has no event.id", "<b>Ann</b>")
	u.screenshot("messages")

	u.click("Change")
	u.fill("Unless this comes first", `[{"subject": "lead.lost", "holds": "0s"}]`)
	u.click("Save")
	u.sees("lead.lost (suppression window 0s)")
	if got := must(c.Rules().Get(patient(t), rule.ID))(t).CancelOn; got[0].Holds == nil {
		t.Errorf("the form has stored %+v, want holds", got)
	}

	u.press("Ctrl k")
	u.fill("A name, a key, an id", "lead/41")
	u.sees("lead/41/mail · follow up")
	u.press("Enter")
	u.sees("Queued", "lead/41/mail")
}
