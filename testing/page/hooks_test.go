package page_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// A person creates a hook, is shown its URL once, and sees what came of each delivery.
func TestAHookShowsItsURLOnceAndItsDeliveries(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	must(c.Rules().Create(patient(t), api.RuleInput{Name: new("Thank the buyer"), Subject: []string{"shop.order.paid"}, After: new("1d"), Function: &api.RefInput{IDOrName: "greets"}}))(t)

	u := visit(t, p, "/hooks")
	u.click("New webhook")
	u.fill("Name", "Shop")
	u.fill("Subject", "shop")
	u.fill("Rest of the subject from", "body.type")
	u.screenshot("form")
	u.click("Create")
	u.sees("Give this URL to the vendor")
	url := regexp.MustCompile(`http://\S+/hooks/hok_\w+`).FindString(u.text())
	for _, kind := range []string{"order.*", "order.sent", "order.paid"} {
		postToHook(t, url, `{"type":"`+kind+`"}`)
	}
	u.sees("has a wildcard", "No rule has acted", "Thank the buyer made an item")
	u.screenshot("hook")
	if out, _, _ := p.Belfry("hook", "deliveries", "Shop"); !strings.Contains(out, "Thank the buyer: created") {
		t.Errorf("belfry hook deliveries prints %q", out)
	}
	u.click("Webhooks")
	u.sees("1 webhook")
	u.screenshot("list")
	u.click("Shop")
	u.sees("Last deliveries")
	if strings.Contains(u.text(), url) {
		t.Error("the page shows the URL again")
	}
}

// A hook warns that it receives lists. A person chooses its vendor, and it takes them as batches.
func TestAVendorSetsTheOptionsOfAHook(t *testing.T) {
	p, _ := startNode(t)
	u := visit(t, p, "/hooks")
	u.click("New webhook")
	u.fill("Name", "Mail")
	u.choose("Vendor", "Twilio")
	u.screenshot("vendor")
	u.click("Create")
	u.sees("Give this URL to the vendor", "I-Twilio-Idempotency-Token")

	url := regexp.MustCompile(`http://\S+/hooks/hok_\w+`).FindString(u.text())
	const batch = `[{"event":"open"},{"event":"bounce"}]`
	postToHook(t, url, batch)
	u.sees("takes this list as one message")

	u.click("Change")
	u.choose("Vendor", "SendGrid")
	u.click("Save")
	u.sees("body.sg_event_id")
	postToHook(t, url, batch)
	u.sees("A batch of 2 elements")
	u.screenshot("batches")
}

func postToHook(t *testing.T, url, body string) {
	t.Helper()
	reply, err := http.DefaultClient.Do(must(http.NewRequestWithContext(patient(t), http.MethodPost, url, strings.NewReader(body)))(t))
	if err != nil {
		t.Fatal(err)
	}
	_ = reply.Body.Close()
}
