package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/testing/setting"
)

// No node runs in these tests.
func TestDocs(t *testing.T) {
	setting.Long(t)
	for _, c := range []struct {
		line      string
		status    int
		out, errs string
	}{
		{"docs", cmdkit.ExitDone, `^# Belfry manual\n(?s:.*)\(schedules\.md\)`, "^$"},
		{"docs daylight saving", cmdkit.ExitDone, `^Cron schedules.*\n(  .+\n)+  belfry docs schedules\.md`, "^$"},
		{"docs gdpr -o json", cmdkit.ExitDone, `^\{"hits":\[\{"title":".+?","path":"personal-data\.md`, "^$"},
		{"docs zzzz", cmdkit.ExitDone, "^$", `nothing about "zzzz"`},
		{"docs zzzz -o json", cmdkit.ExitDone, `^\{"hits":\[\]\}\n$`, "^$"},
		{"docs schedules.md", cmdkit.ExitDone, `^# Cron schedules\n\n[^<]`, "^$"},
		{"docs ../schedules.md -o json", cmdkit.ExitDone, `^\{"markdown":"# Cron schedules`, "^$"},
		{"docs run-errors.md#VariableMissing", cmdkit.ExitDone, `^## VariableMissing\n(\n[^#\n].*\n)+$`, "^$"},
		{"docs none.md", cmdkit.ExitUsage, "^$", `no page "none.md": search with belfry docs WORDS`},
		{"docs schedules.md#none", cmdkit.ExitUsage, "^$", `schedules.md has no section "none"`},
		{"docs " + strings.Repeat("a", 2001), cmdkit.ExitUsage, "^$", "give a few words"},
	} {
		status, out, errs := run(t, strings.Fields(c.line)...)
		if status != c.status || !regexp.MustCompile(c.out).MatchString(out) || !regexp.MustCompile(c.errs).MatchString(errs) {
			t.Errorf("%.50s: got the status %d, %.300q and %q; want %d, %q and %q", c.line, status, out, errs, c.status, c.out, c.errs)
		}
	}
}

func TestEachHitOfDocsNamesACommandThatPrintsIt(t *testing.T) {
	_, out, _ := run(t, "docs", "timeout")
	targets := regexp.MustCompile(`(?m)^  belfry docs (\S+\.md\S*)$`).FindAllStringSubmatch(out, -1)
	if len(targets) != 10 {
		t.Fatalf("got %d hits, want 10:\n%s", len(targets), out)
	}

	for _, target := range targets {
		if _, text, errs := run(t, "docs", target[1]); !strings.HasPrefix(text, "#") {
			t.Errorf("%s prints %.50q and %q, want a heading", target[1], text, errs)
		}
	}
}
