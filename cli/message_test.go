package cli

import (
	"strings"
	"testing"
)

func TestWhatRulesCouldNotDoIsTold(t *testing.T) {
	for command, c := range map[string]struct{ reply, want string }{
		"run failures": {
			`{"failures":[],"rules":[{"rule":{"id":"rul_1","name":"follow up"},"count":50,"last":"2026-11-24T06:30:00.000Z","error":"key: it is empty"}]}`,
			`the rule "follow up" has failed on 50 messages`,
		},
		"message send-many testdata/messages.jsonl": {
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
