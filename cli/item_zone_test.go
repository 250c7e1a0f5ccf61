package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// executeIn runs a command in winter, on a machine with that time zone.
func executeIn(t *testing.T, zone string, args []string) (status int, output string) {
	t.Helper()

	machine, err := time.LoadLocation(zone)
	if err != nil {
		t.Fatal(err)
	}

	var out bytes.Buffer
	winter := time.Date(2026, 11, 24, 12, 0, 0, 0, machine)
	term := &terminal.Terminal{Out: &out, Errs: &out, Now: func() time.Time { return winter }, IsTerminal: terminal.IsTerminal}

	status = cmdkit.Report(term, execute(t.Context(), term, append([]string{"belfry"}, args...)))
	return status, out.String()
}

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
		args := append(strings.Fields("item create --name greet --function hello "+c.flag), "--at", c.at)
		status, out := executeIn(t, c.machine, args)

		if c.isRefused != (status != 0) || c.isRefused != strings.Contains(out, "add --time-zone") {
			t.Errorf("%+v: got the status %d, and %q", c, status, out)
		}
	}
}

func TestAMoveNeedsATimeZoneOutsideOfUTCUnlessItsItemsHaveOne(t *testing.T) {
	b := startBelfry(t)

	for records, isRefused := range map[string]bool{`{"time_zone":"Asia/Tokyo"}`: false, `{"time_zone":"Asia/Tokyo"},{}`: true} {
		b.onRequest = func(string, []byte) string { return `{"records":[` + records + `]}` }

		for _, command := range []string{"item update --key k", "item update-many --name greet --dry-run"} {
			_, out := executeIn(t, "America/Chicago", append(strings.Fields(command), "--at", "2099-01-05 09:00"))
			if isRefused != strings.Contains(out, "add --time-zone") {
				t.Errorf("%s of %s prints %q", command, records, out)
			}
		}
	}
}

func TestAnImportNeedsATimeZoneOutsideOfUTC(t *testing.T) {
	startBelfry(t)

	file := filepath.Join(t.TempDir(), "items.csv")
	if err := os.WriteFile(file, []byte("name,run_date_time,function\ngreet,2099-01-05 09:00,hello\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	for flag, isRefused := range map[string]bool{"": true, "--time-zone=UTC": false} {
		status, out := executeIn(t, "America/Chicago", append(strings.Fields("item create-many --dry-run "+flag), file))
		if isRefused != (status != 0) || isRefused != strings.Contains(out, "add --time-zone") {
			t.Errorf("with %q: got the status %d, and %q", flag, status, out)
		}
	}
}
