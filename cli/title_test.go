package cli

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// Scripts read the tables of a pipe, so these have names in place of titles. The other columns are the same.
func TestOnlyATerminalGetsTitles(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string {
		return `{"records":[{"id":"run_1","name":"t1","key":"k","title":"pay(id=7)","status":"Failed","function":{"name":"pay"}}],
			"now":"2026-11-24T12:00:00Z","late":2,"rows":[{"function":{"name":"pay"},"late":2,"future":[{"count":3,"late":2}]},
			{"trigger":{"id":"sts_1","name":"sync"},"next":"2026-11-24T11:00:00Z"}]}`
	}

	for _, c := range []struct{ line, piped, shown string }{
		{"item list", "ID NAME KEY STATUS", "ID TITLE KEY STATUS"},
		{"run list", "Failed 0 t1 k pay", "Failed 0 pay(id=7) k pay"},
		{"run search 7", "Failed t1 k", "Failed pay(id=7) k"},
		{"run timeline", "RUNNING LATE UPCOMING NEXT pay 0 0 0 2 1 late since", "RUNNING LATE UPCOMING NEXT pay 0 0 0 2 1 late since"},
		{"run timeline", "sync 0 0 0 0 0 behind since 2026", "sync 0 0 0 0 0 behind since 2026"},
	} {
		for isTerminal, want := range map[bool]string{false: c.piped, true: c.shown} {
			var out, errs bytes.Buffer
			term := &terminal.Terminal{Out: &out, Errs: &errs, Now: time.Now, IsTerminal: func(any) bool { return isTerminal }}

			err := execute(t.Context(), term, strings.Fields("belfry "+c.line))
			if got := strings.Join(strings.Fields(out.String()), " "); err != nil || !strings.Contains(got, want) {
				t.Errorf("%s prints %q with the error %v, want %q", c.line, got, err, want)
			}
		}
	}
}
