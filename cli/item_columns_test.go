package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func TestCreateManyMapsColumns(t *testing.T) {
	const (
		stored    = `{"code":"def execute(user, to, amount: float = 0): pass"}`
		typed     = `{"task":{"name":"f","signature":"to","schema":"{\"properties\":{\"to\":{}}}"}}`
		forbidden = `{"error":{"code":"forbidden","message":"no"}}`
		sheet     = "Date;Time;To;Amount\n2099-01-05;16:15;ann;"
	)

	b := startBelfry(t)
	b.hasNoItems = true
	for name, c := range map[string]struct {
		file, flags, function string
		status                int
		sent, said            string
	}{
		"proposals":         {sheet, "--function f", stored, cmdkit.ExitDone, `"run_date_time":"2099-01-05 16:15"`, `"To"=data.to`},
		"two encodings":     {"# coding: cp1252\n" + sheet + "\n2099-01-06;9:00;Ren\xe9", "--function f --encoding latin-1 --column Amount=", stored, cmdkit.ExitDone, "René", "stored 2 items"},
		"an encoding":       {sheet + "\n2099-01-06;9:00;Ren\xe9", "--function f --encoding latin-1 --column Amount=", stored, cmdkit.ExitDone, "René", "stored 2 items"},
		"a dry run":         {sheet, "--function f --dry-run", stored, cmdkit.ExitDone, "", "would send 1 item"},
		"a question":        {sheet + "1.200", "--function f", stored, cmdkit.ExitFailed, "", "with --decimal-mark point or comma"},
		"its answer":        {sheet + "1.200", "--function f --decimal-mark ,", stored, cmdkit.ExitDone, `"amount":1200.0`, "stored 1 item"},
		"a past row":        {sheet + "\n2001-01-05;9:00;bob", "--function f", stored, cmdkit.ExitFailed, "ann", "stored 1 item, 1 refused"},
		"an unset argument": {sheet, "--function f --column To=", stored, cmdkit.ExitUsage, "", "--column COLUMN=data.to"},
		"an unknown one":    {sheet, "--function f --set data.cc=bob", typed, cmdkit.ExitUsage, "", `no parameter "cc"`},
		"a narrowed token":  {sheet, "--function f", forbidden, cmdkit.ExitFailed, "", "nothing was stored"},
		"without flags":     {sheet, "", stored, cmdkit.ExitUsage, "", "--function and --column"},
		"a day first":       {"name,run_date_time,function\na,04.03.2099 09:00,f", "", stored, cmdkit.ExitFailed, "", "--date-order dmy or mdy"},
	} {
		file := filepath.Join(t.TempDir(), "visits.csv")
		if err := os.WriteFile(file, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}

		b.onRequest = func(verb string, request []byte) string {
			if verb == "function.get" {
				return c.function
			}

			results := strings.Repeat(`{"status":"Queued"},`, strings.Count(string(request), `"id"`))
			return `{"results":[` + strings.TrimSuffix(results, ",") + `]}`
		}

		status, _, errs := run(t, append([]string{"item", "create-many", file}, strings.Fields(c.flags)...)...)
		_, sent, _ := strings.Cut(strings.Join(b.takeRequests(), "\n"), "item.create_many")
		if status != c.status || !strings.Contains(errs, c.said) || !strings.Contains(sent, c.sent) || c.sent == "" && sent != "" {
			t.Errorf("%s: got status %d, %q and the request %s, want %+v", name, status, errs, sent, c)
		}
	}
}
