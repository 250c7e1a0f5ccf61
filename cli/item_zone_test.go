package cli

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/terminal"
)

func TestANewItemNeedsATimeZoneOutsideOfUTC(t *testing.T) {
	startBelfry(t)

	for _, c := range []struct {
		machine, at, flag string
		isRefused         bool
	}{
		{"America/Chicago", "2099-01-05 09:00", "", true},
		{"Europe/London", "2099-01-05 09:00", "", true},
		{"America/Chicago", "2099-01-05 09:00", "--time-zone=UTC", false},
		{"America/Chicago", "2099-01-05T09:00:00Z", "", false},
		{"UTC", "2099-01-05 09:00", "", false},
	} {
		machine, err := time.LoadLocation(c.machine)
		if err != nil {
			t.Fatal(err)
		}

		var out bytes.Buffer
		winter := time.Date(2026, 11, 24, 12, 0, 0, 0, machine)
		term := &terminal.Terminal{Out: &out, Errs: &out, Now: func() time.Time { return winter }, IsTerminal: terminal.IsTerminal}

		args := append(strings.Fields("belfry item create --name greet --function hello "+c.flag), "--at", c.at)
		status := cmdkit.Report(term, execute(t.Context(), term, args))

		if c.isRefused != (status != 0) || c.isRefused != strings.Contains(out.String(), "add --time-zone") {
			t.Errorf("%+v: got the status %d, and %q", c, status, &out)
		}
	}
}
