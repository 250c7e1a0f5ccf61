package page_test

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// parameters are those that pages read from their address, except those that open a form or choose among the others.
var parameters = []string{
	"hours", "minutes", "period", "sort", "by", "range", "due", "since", "until", "due_after", "due_before", "from", "to", "status", "state",
	"cursor", "version", "with", "entity", "function", "pool", "failure", "except_messages",
}

// The harness fails the test at each exception of the page.
func TestAnUnreadableAddressLeavesNoPageBlank(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	schedule := must(c.Triggers().Create(patient(t), api.TriggerInput{Name: new("Yearly"), CronSchedule: new("@yearly"), Function: &api.RefInput{IDOrName: "greets"}}))(t)

	u := visit(t, p, "/")
	u.sees("Timeline")
	u.evaluate("user.watchRequests()", nil)

	for _, value := range []string{"abc", "constructor", "-1e99", "2026-13-45"} {
		query := url.Values{}
		for _, name := range parameters {
			query.Set(name, value)
		}

		for page, heading := range map[string]string{
			"/?": "Timeline", "/queues?": "Queues", "/queues/50%?": "Pool 50%", "/schedules?": "Schedules", "/functions?": "Functions",
			"/runs?": "Runs", "/runs?range=between&": "Runs", "/items?": "Scheduled items", "/items?due=between&": "Scheduled items",
			"/audit?range=between&": "Audit log", "/schedules/" + schedule.ID + "?ledger=1&": "Ledger of",
			"/functions/" + schedule.Function.ID + "?": "greets",
		} {
			address := page + query.Encode()
			u.until(fmt.Sprintf("%s with %s shows its heading", page, value), call("open", address, heading))
		}
	}
}
