package cli

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/testing/setting"
)

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Error(err)
	}
	return string(text)
}

func TestEachHelpEndsWithAPageOfTheManual(t *testing.T) {
	setting.Long(t)
	pointer := regexp.MustCompile(`\n\nManual: belfry docs (\S+)\n$`)
	unused := guides()
	var pages []string

	app := cmdkit.NewApp(&terminal.Terminal{}, version(), commands())
	walk(app.Commands, nil, func(_ *cli.Command, path []string) {
		delete(unused, strings.Join(path, " "))

		_, help, _ := run(t, append(slices.Clone(path), "--help")...)
		found := pointer.FindStringSubmatch(help)
		if found == nil {
			t.Errorf("the help of %v names no page: add one to guides", path)
			return
		}
		pages = append(pages, found[1])
	})

	for path := range unused {
		t.Errorf("guides has a page for %q, which is not a command", path)
	}

	slices.Sort(pages)
	for _, page := range slices.Compact(pages) {
		if status, out, errs := run(t, "docs", page); status != cmdkit.ExitDone || !strings.HasPrefix(out, "#") {
			t.Errorf("belfry docs %s: got status %d and standard error %q, want the page", page, status, errs)
		}
	}
}

func TestTheStandardTermsAreAliases(t *testing.T) {
	for alias, name := range map[string]string{"schedule": "trigger", "webhook": "hook"} {
		_, want, _ := run(t, name, "list", "--help")
		if status, got, _ := run(t, alias, "list", "--help"); status != cmdkit.ExitDone || got != want {
			t.Errorf("%s list --help: got status %d and %q, want the help of %s list", alias, status, got, name)
		}
	}
}

func TestOnlyAnErrorOfBelfryPointsToTheManual(t *testing.T) {
	const id = "run_01KAQ3V9M2Z8Y4T6R1W5X7FA1L"
	b := startBelfry(t)

	for failure, wantAnchor := range map[string]string{
		`{"type":"VariableMissing","message":"no"}`:                                       "variablemissing",
		`{"type":"Timeout","message":"no","traceback":"time.sleep(9)"}`:                   "timeout",
		`{"type":"Timeout","message":"no","traceback":"requests.exceptions.Timeout: no"}`: "",
		`{"type":"ValueError","message":"no"}`:                                            "",
	} {
		b.onRequest = func(string, []byte) string {
			return `{"id":"` + id + `","status":"Failed","error":` + failure + `}`
		}

		for line, wantStatus := range map[string]int{
			"run get " + id:               cmdkit.ExitDone,
			"run logs " + id:              cmdkit.ExitDone,
			"run retry " + id + " --wait": cmdkit.ExitFailed,
		} {
			status, out, errs := run(t, strings.Fields(line)...)
			_, anchor, _ := strings.Cut(errs, "belfry: for help, run belfry docs run-errors.md#")
			if status != wantStatus || strings.TrimSpace(anchor) != wantAnchor || strings.Contains(out, "belfry docs") {
				t.Errorf("%s with %s: got status %d, output %q and standard error %q; want a last note with the anchor %q", line, failure, status, out, errs, wantAnchor)
			}
		}
	}
}
