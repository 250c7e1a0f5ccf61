package cli

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

func TestRetryNamesTheFlagThatRepeatsWork(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(_ string, request []byte) string {
		if bytes.Contains(request, []byte(`"repeat":true`)) {
			return `{"id":"run_2"}`
		}
		return `{"error":{"code":"conflict","field":"repeat","message":"the run has completed: to do the work once more, set repeat"}}`
	}

	for flags, isRefused := range map[string]bool{"": true, " --yes": true, " --once": true, " --repeat": false} {
		var out, errs bytes.Buffer
		term := &terminal.Terminal{In: strings.NewReader("y\n"), Out: &out, Errs: &errs, IsTerminal: func(any) bool { return true }}
		status := cmdkit.Report(term, execute(t.Context(), term, words("belfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE"+flags)))

		if (status != cmdkit.ExitDone) != isRefused || strings.Contains(errs.String(), "add --repeat") != isRefused {
			t.Errorf("%q: got the status %d and %q, want a refusal that names the flag: %t", flags, status, &errs, isRefused)
		}
	}
}

func rerunsOf(requests []string) []string {
	return slices.DeleteFunc(requests, func(request string) bool { return !strings.HasPrefix(request, "admin run.retry ") })
}

func TestRetryAsksBeforeARerunThatCannotHelp(t *testing.T) {
	const warning = "it cannot start the body of its chord"
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string { return `{"id":"run_2","rerun_warning":"` + warning + `"}` }

	for answer, want := range map[string]int{"y\n": 1, "\n": 0} {
		var out, errs bytes.Buffer
		term := &terminal.Terminal{In: strings.NewReader(answer), Out: &out, Errs: &errs, IsTerminal: func(any) bool { return true }}
		cmdkit.Report(term, execute(t.Context(), term, words("belfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE")))

		reruns := rerunsOf(b.takeRequests())
		if len(reruns) != want || !strings.Contains(errs.String(), warning) {
			t.Errorf("the answer %q: got the reruns %q, want %d after the warning: %s", answer, reruns, want, &errs)
		}
	}
}
