package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/node/api"
)

func TestWhatRulesCouldNotDoIsTold(t *testing.T) {
	for command, c := range map[string]struct{ reply, want string }{
		"run failures": {
			`{"failures":[],"rules":[{"rule":{"id":"rul_1","name":"follow up"},"count":50,"last":"2026-11-24T06:30:00.000Z","error":"key: it is empty"}]}`,
			`the rule "follow up" has failed on 50 messages`,
		},
		"message send-many testdata/messages.jsonl": { // the second answer makes no progress
			`{"results":[{},{},{},{"error":{"code":"unavailable","message":"no time"}},{"error":{"code":"unavailable","message":"no time"}}]}`,
			"stopped at line 5",
		},
	} {
		b := startBelfry(t)
		b.onRequest = func(string, []byte) string { return c.reply }
		if got := transcribe(t, b, words(command)); !strings.Contains(got, c.want) || strings.Contains(got, "nothing needs attention") {
			t.Errorf("%s prints\n%s\nwant %s", command, got, c.want)
		}
	}
}

func TestSendManySendsWhatTheRulesLeftNoTimeFor(t *testing.T) {
	var taken []string
	startBelfry(t).onRequest = func(_ string, request []byte) string {
		var in struct {
			Messages []api.Message `json:"messages"`
		}
		_ = json.Unmarshal(request, &in)
		results, before := make([]string, len(in.Messages)), len(taken)
		for place, m := range in.Messages {
			switch {
			case m.Subject == "":
				results[place] = `{"error":{"code":"invalid","message":"subject is missing"}}`
			case len(taken) == before+2:
				results[place] = `{"error":{"code":"unavailable","message":"no time"}}`
			default:
				results[place], taken = `{"id":"msg_1"}`, append(taken, fmt.Sprint(place, " ", m.Subject))
			}
		}
		return `{"results":[` + strings.Join(results, ",") + `]}`
	}
	status, out, errs := run(t, "message", "send-many", "testdata/messages.jsonl")
	const want = "0 crm.lead.created, 1 crm.lead.created, 2 crm lead, 3 crm.lead.closed, 4 crm.lead.seen"
	if got := strings.Join(taken, ", "); status != 0 || got != want || !strings.HasPrefix(out, "sent 5 messages") {
		t.Errorf("Belfry took %s, want %s; the status is %d, with %q and %q", got, want, status, out, errs)
	}
}

func TestAWrongCancelOnNamesItsField(t *testing.T) {
	startBelfry(t)
	for field, value := range map[string]string{`"holds"`: `0`, `"hold"`: `"0s"`, `"when"`: `true`} {
		_, _, errs := run(t, "rule", "update", "follow up", "--cancel-on", `{"subject":"u",`+field+`:`+value+`}`)
		if !strings.Contains(errs, "in the field "+field) {
			t.Errorf("got %q, want an error that names %s", errs, field)
		}
	}
}
