package cli

import (
	"strings"
	"testing"
)

func TestATableFallsBackToWholeRecordsOnAnEarlierNode(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(_ string, request []byte) string {
		switch {
		case strings.Contains(string(request), `"brief"`):
			return `{"error":{"code":"invalid","field":"brief","message":"there is no field \"brief\" here: take it out"}}`
		case strings.Contains(string(request), `"cursor"`):
			return `{"records":[{"name":"second"}],"next":""}`
		}
		return `{"records":[{"name":"first"}],"next":"c"}`
	}

	for _, command := range []string{"item list", "run list", "item search x", "run search x"} {
		status, out, errs := run(t, strings.Fields(command+" --all")...)
		if status != 0 || !strings.Contains(out, "first") || !strings.Contains(out, "second") {
			t.Errorf("%s: got status %d, %q, %q, want both pages", command, status, out, errs)
		}
	}
}

func TestJSONHasWholeRecordsUnlessAskedToBeBrief(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string { return `{"records":[],"next":""}` }

	for _, command := range []string{"item list", "run list", "item search x", "run search x"} {
		for flags, want := range map[string]bool{"": true, "-o json": false, "-o json --brief": true} {
			run(t, strings.Fields(command+" "+flags)...)

			requests := strings.Join(b.takeRequests(), "\n")
			if strings.Contains(requests, `"brief":true`) != want {
				t.Errorf("%s %s sends %s, want brief to be %t", command, flags, requests, want)
			}
		}
	}
}
