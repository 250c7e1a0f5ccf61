package cli

import (
	"bytes"
	"strings"
	"testing"
)

func TestTheTimelineOfAnOlderNodeDoesNotCallLateWorkUpcoming(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string {
		return `{"rows":[{"function":{"name":"hello"},"future":[{"count":400}]}],"due":400}`
	}

	var shown bytes.Buffer
	status := Main(t.Context(), words("belfry run timeline"), nil, &shown, &shown)

	text := shown.String()
	if status != 0 || !strings.Contains(text, "400 are due") || strings.Contains(text, "upcoming") {
		t.Errorf("got status %d and %q, want 400 due runs", status, text)
	}
}
