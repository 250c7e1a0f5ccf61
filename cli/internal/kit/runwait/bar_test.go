package runwait

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
)

func TestTheBarFitsItsStream(t *testing.T) {
	const (
		first = "[#####---------------] 29% (0.29 of 1): 5%d rows"
		last  = "belfry: [####################] 100% (2000000 of 10)\n"
	)
	drawn := func(text string) string { return "\r\x1b[Kbelfry: \x1b[?7l" + text + "\x1b[?7h" }

	for name, c := range map[string]struct {
		isTerminal, hidden bool
		want               string
	}{
		"a pipe gets few lines":    {want: "belfry: " + first + "\nbelfry: 20 done\n" + last},
		"a terminal gets one line": {isTerminal: true, want: drawn(first) + drawn("10 done") + drawn("20 done") + "\r\x1b[K" + last},
		"JSON gets nothing":        {isTerminal: true, hidden: true},
	} {
		var errs strings.Builder
		now := time.Unix(0, 0)
		bar := Bar{hidden: c.hidden, term: &terminal.Terminal{
			Errs: &errs, Now: func() time.Time { return now }, IsTerminal: func(any) bool { return c.isTerminal },
		}}

		for _, progress := range []*eventlog.Progress{nil, {Done: 0.29, Total: 1, Note: "5%d rows"}, {Done: 10}, {Done: 20}} {
			bar.Show(progress, false)
			now = now.Add(barLinePause / 2)
		}
		for range 2 { // with --follow, two responses tell of the end
			bar.Show(&eventlog.Progress{Done: 2e6, Total: 10}, true)
		}

		if errs.String() != c.want {
			t.Errorf("%s: got %q, want %q", name, errs.String(), c.want)
		}
	}
}
