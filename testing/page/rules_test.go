package page_test

import (
	"encoding/json/v2"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/wait"
)

func createRule(t *testing.T, c *client.Client, fields string) api.Rule {
	t.Helper()
	var in api.RuleInput
	if err := json.Unmarshal([]byte(fields), &in); err != nil {
		t.Fatal(err)
	}
	return must(c.Rules().Create(patient(t), in))(t)
}

func send(t *testing.T, c *client.Client, subject, data string) api.Sent {
	t.Helper()
	return must(c.SendMessage(patient(t), api.Message{Subject: subject, Data: []byte(data)}))(t)
}

// A user writes a rule, is warned of a key that another rule has, and tries it before saving. The page shows what it makes
// of messages, as they come. A pause and a deletion say what becomes of its items.
func TestFollowUpALeadWithARule(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	createRule(t, c, `{"name": "Other", "subject": "other", "key": "taken", "again": "replace", "function": "greets"}`)
	u := visit(t, p, "/rules")
	u.click("New rule")
	u.fill("Name", "follow <b>up</b>")
	u.fill("With the subject", "crm.lead.created")
	u.fill("Run", "greets")
	u.fill("Key", "lead")
	u.click("Create")
	u.sees("with a key and no delay")
	u.fill("After", "1d")
	u.fill("Unless this comes first", "crm.lead.closed")
	u.fill("Key", "taken")
	u.click("Create")
	u.sees("The rule “Other” has this key, too")
	u.fill("Key", "lead/{{ event.id }}")
	u.click("Test")
	u.sees("with the key lead/42")
	u.screenshot("tried")
	u.click("Create")
	u.sees("follow <b>up</b>", "When crm.lead.created happens, run greets after 1 day, unless crm.lead.closed comes first.")
	send(t, c, "crm.lead.created", `{"id": 1}`)
	send(t, c, "crm.lead.created", `{"id": 2}`)
	send(t, c, "crm.lead.closed", `{"id": 2}`)
	send(t, c, "crm.lead.created", `{"name": "without an id"}`)
	u.sees("lead/1", "Canceled", "Last error")
	u.click("Timeline")
	u.sees("Needs attention", "The rule made no item: key")
	u.click("Rules")
	u.click("follow <b>up</b>")
	u.sees("lead/1", "Canceled")
	u.click("Pause…")
	u.sees("Its 1 queued item will not start")
	u.click("Pause")
	u.hears("is paused")
	u.sees("It keeps new messages as items")

	u.click("Scheduled items")
	u.click("New item")
	u.fill("Name", "By hand")
	u.fill("What runs", "greets")
	u.fill("Key", "other/1")
	u.click("Create")
	u.click("other/1")
	u.sees("1 item")
	u.fill("Key, or", "lead/*")
	u.sees("2 items, 1 queued")
	u.click("Cancel all that match")
	u.sees("1 queued item matches: key “lead/*”")
	u.click("Keep them")

	u.click("Audit log")
	u.sees("a rule made an item", "a rule canceled an item", "a rule failed: key")
	u.click("a rule")
	u.click("Delete…")
	u.sees("This cancels its 1 queued item")
	u.click("Delete")
	u.hears("is deleted")
}

// A team makes the Slack function within the form of a starter, sends a test, and hears of a failure. A name
// with quotes selects its schedule.
func TestHearOfFailuresFromTheStarters(t *testing.T) {
	var told atomic.Value
	slack := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the test waits for the whole text
		if told.Load() == nil {
			_, _ = io.WriteString(w, `{"ok":false,"error":"channel_is_archived"}`)
		}
		told.Store(string(body))
	}))
	t.Cleanup(slack.Close)
	p, c := startNode(t)
	createGreets(t, c)
	const name = `Ann's "backup" \ db`
	backup := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new(name), CronSchedule: new("0 0 1 1 *"), Function: &api.RefInput{IDOrName: "greets"}, Data: []byte(`{"name": "bad"}`)}))(t)

	u := visit(t, p, "/rules")
	u.click("Tell us when any schedule fails")
	u.click("Slack…")
	u.fill("SLACK_WEBHOOK_URL", slack.URL)
	u.fill("Name of the function", "greets")
	u.click("Create the function")
	u.seesError("name", "another function is named")
	if stored := must(c.Secrets(patient(t)))(t).Secrets; len(stored) > 0 {
		t.Errorf("the refused function has left the secrets %v", stored)
	}

	u.fill("Name of the function", "slack")
	u.screenshot("dialog")
	u.click("Create the function")
	u.click("Send a test")
	u.sees("Failed", "channel_is_archived")
	u.click("Send a test")
	u.sees("The test is sent")
	u.screenshot("sent")
	u.click("Create")
	u.sees("When any schedule fails, run slack, at most once an hour.")
	u.click("Schedules")
	u.click("Run " + name)
	u.click("Run now")
	wait.Until(t, "Slack hears of the failure", func() bool { return strings.Contains(told.Load().(string), "this name is taken") })

	u.click("Rules")
	u.click("Tell us when a schedule has not succeeded")
	u.fill("Which schedule", name)
	u.click("Rules")
	u.click("Tell us when a schedule has not succeeded")
	u.sees("this is what you typed before", "The rule knows it by its name")
	u.find("control", "Send a test") // the form has chosen slack
	u.screenshot("late")
	u.click("Create")
	u.sees("When “"+name+"” has not succeeded for 26 hours, run slack.", "Queued", backup.ID)
	must(c.Triggers().Delete(patient(t), api.Delete{ID: backup.ID}))(t)
	u.sees("Canceled")

	u.click("Rules")
	u.click("A schedule fails")
	u.fill("Test it on", name)
	u.click("Test")
	u.sees("It would run slack")

	u.click("Functions")
	u.click("New function")
	u.find("control", "Slack") // until the templates are loaded, the next click would hit "Webhooks"
	u.click("Webhook")
	u.screenshot("template")
	u.click("Create")
	u.click("Send a test")
	u.sees("A secret is missing")
	u.screenshot("missing")
	u.setSecret("Set WEBHOOK_URL", slack.URL)
	u.click("Send a test")
	u.sees("The test is sent")
}

// The form changes one field of a rule, and leaves the others as they were written, also those that no choice can say.
func TestTheFormOfARuleLosesNothing(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/rules")
	for says, fields := range map[string]string{
		"When a.* or b.> happens": `"subject": ["a.*", "b.>"], "when": "event.a\nand event.b", "key": "k/{{ event.id }}", "again": "add", "data": {},
			"cancel_on": [{"subject": ["c", "d"], "when": "event.c", "key": "k/{{ event.other }}"}]`,
		"When belfry.feed.run.*.failed happens": `"subject": "belfry.feed.run.*.failed", "when": "event.trigger.name == 'a' and (event.reason == '') or (event.attempt > 1)", "data": {"id": 12345678901234567890}`,
		"its items are canceled":                `"subject": "heartbeat", "key": "beat", "after": "1h", "cancel_on_prune": true`,
		"When “backup” has not succeeded":       `"subject": ["belfry.feed.trigger.*.created", "belfry.feed.run.*.completed"], "when": "event.trigger.name == 'backup'", "key": "backup", "after": "26h"`,
	} {
		before := createRule(t, c, `{"name": "Odd", "function": "greets", `+fields+`}`)
		u.click("Odd")
		u.sees(says)
		u.click("Change")
		u.fill("Name", "Renamed")
		u.click("Save")
		u.hears("Saved")
		if after := must(c.Rules().Get(patient(t), "Renamed"))(t); !reflect.DeepEqual(after.RuleSpec, before.RuleSpec) {
			t.Errorf("got %+v, want %+v", after.RuleSpec, before.RuleSpec)
		}
		must(c.DeleteRule(patient(t), api.RuleDelete{Delete: api.Delete{ID: before.ID}, CancelItems: true}))(t)
		u.click("Rules")
		u.sees("There is no rule yet")
	}
}
