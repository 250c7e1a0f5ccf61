package cli

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/terminal"
)

// In a terminal, run retry asks before it repeats a run that somebody has repeated already. A script is not asked: it
// repeats the run, or is refused with --once.
func TestRetryAsksBeforeItRepeatsARunOnceMore(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(_ string, request []byte) string {
		if bytes.Contains(request, []byte(`"once":true`)) {
			return `{"error":{"code":"conflict","field":"once","message":"ann has run it again already"}}`
		}
		return `{"id":"run_2"}`
	}
	const once, again = `admin run.retry {"id":"run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE","once":true}`, `admin run.retry {"id":"run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE"}`
	for _, test := range []struct {
		flags, answer string
		terminal      bool
		asked         bool
		requests      []string
	}{
		{"", "y\n", true, true, []string{once, again}},
		{"", "\n", true, true, []string{once}},
		{" --yes", "", true, false, []string{again}},
		{" --once", "y\n", true, false, []string{once}},
		{"", "", false, false, []string{again}},
		{" --once", "", false, false, []string{once}},
	} {
		b.takeRequests()
		var out, errs bytes.Buffer
		term := &terminal.Terminal{In: strings.NewReader(test.answer), Out: &out, Errs: &errs, IsTerminal: func(any) bool { return test.terminal }}
		status := cmdkit.Report(term, execute(t.Context(), term, words("belfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE"+test.flags)))
		requests, asked := rerunsOf(b.takeRequests()), strings.Contains(errs.String(), "run it once more? [y/N]")
		if started := requests[len(requests)-1] == again; !slices.Equal(requests, test.requests) || asked != test.asked || started != (status == cmdkit.ExitDone) {
			t.Errorf("%+v: got status %d, asked %t, the requests %q: %s", test, status, asked, requests, &errs)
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
