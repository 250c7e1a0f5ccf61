package cli

import (
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestWhatRulesCouldNotDoIsTold(t *testing.T) {
	for command, c := range map[string]struct{ reply, want string }{
		"run failures": {
			`{"failures":[],"rules":[{"rule":{"id":"rul_1","name":"follow up"},"count":50,"last":"2026-11-24T06:30:00.000Z","error":"key: it is empty"}]}`,
			`the rule "follow up" has failed on 50 messages`,
		},
	} {
		b := startBelfry(t)
		b.onRequest = func(string, []byte) string { return c.reply }
		if got := transcribe(t, b, words(command)); !strings.Contains(got, c.want) || strings.Contains(got, "nothing needs attention") {
			t.Errorf("%s prints\n%s\nwant %s", command, got, c.want)
		}
	}
}

func TestSendManyGoesOnWhileItMakesProgress(t *testing.T) {
	for name, c := range map[string]struct {
		flags      string
		taken      []int // how many messages of each request the rules leave time for
		sent, want string
	}{
		"it sends the rest":                   {"", []int{2, 2, 1}, "[5 3 1]", "sent 5 messages"},
		"a request id needs the same request": {" --request-id once", []int{2, 4, 5}, "[5 5 5]", "sent 5 messages"},
		"it stops without progress":           {"", []int{3, 0}, "[5 2]", "stopped at line 5"},
	} {
		var sent []int
		b := startBelfry(t)
		b.onRequest = func(_ string, request []byte) string {
			var in api.Messages
			_ = json.Unmarshal(request, &in)
			results := slices.Repeat([]string{`{"error":{"code":"unavailable","message":"no time"}}`}, len(in.Messages))
			copy(results, slices.Repeat([]string{`{"id":"msg_1"}`}, c.taken[len(sent)]))
			sent = append(sent, len(in.Messages))
			return `{"results":[` + strings.Join(results, ",") + `]}`
		}
		if got := transcribe(t, b, words("message send-many testdata/messages.jsonl"+c.flags)); fmt.Sprint(sent) != c.sent || !strings.Contains(got, c.want) {
			t.Errorf("%s: requests with %v messages print\n%s\nwant %s and %s", name, sent, got, c.sent, c.want)
		}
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
