package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func TestCreateManyConvertsCells(t *testing.T) {
	const (
		function = `{"code":"def execute(user, refund: bool): pass"}`
		queued   = `{"status":"Queued"}`
	)

	b := startBelfry(t)
	b.hasNoItems = true
	for name, c := range map[string]struct {
		cell, flag, function, result string
		status                       int
		sent, said                   string
	}{
		"a cell that fits":   {"false", "", function, queued, cmdkit.ExitDone, `"refund":false`, "stored 1 item"},
		"another cell":       {"maybe", "", function, queued, cmdkit.ExitFailed, "", "1 refused"},
		"strict types":       {"maybe", "--strict-types", function, queued, cmdkit.ExitUsage, "", "nothing was stored"},
		"text cells":         {"false", "--text-cells", function, queued, cmdkit.ExitDone, `"refund":"false"`, "stored 1 item"},
		"text needs no read": {"007", "--text-cells", `{"error":{"code":"internal","message":"no"}}`, queued, cmdkit.ExitDone, `"refund":"007"`, "stored 1 item"},
		"text and strict":    {"false", "--text-cells --strict-types", function, queued, cmdkit.ExitUsage, "", "leave one out"},
		"stored with a type": {"false", "--text-cells", function, `{"error":{"code":"already_exists","field":"id"}}`, cmdkit.ExitDone, `"refund":"false"`, "1 stored before"},
		"a narrowed token":   {"false", "", `{"error":{"code":"forbidden","message":"no"}}`, queued, cmdkit.ExitFailed, "", "add --text-cells"},
		"a failed read":      {"false", "", `{"error":{"code":"internal","message":"no"}}`, queued, cmdkit.ExitFailed, "", "nothing was stored"},
		"stored as a string": {"false", "", function, `{"error":{"code":"already_exists","field":"id"}}`, cmdkit.ExitDone, `"refund":false`, "1 stored before"},
	} {
		file := filepath.Join(t.TempDir(), "refunds.csv")
		if err := os.WriteFile(file, []byte("name,function,data.refund\na,f,"+c.cell), 0o600); err != nil {
			t.Fatal(err)
		}

		b.onRequest = func(verb string, _ []byte) string {
			if verb == "function.get" {
				return c.function
			}
			return `{"results":[` + c.result + `]}`
		}

		status, _, errs := run(t, append([]string{"item", "create-many", file}, strings.Fields(c.flag)...)...)
		_, sent, _ := strings.Cut(strings.Join(b.takeRequests(), "\n"), "item.create_many")
		if status != c.status || !strings.Contains(errs, c.said) || !strings.Contains(sent, c.sent) || c.sent == "" && sent != "" {
			t.Errorf("%s: got status %d, %q and the request %s, want %+v", name, status, errs, sent, c)
		}
	}
}
