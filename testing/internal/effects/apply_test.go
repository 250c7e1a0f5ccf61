package effects_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// apply deploys a project whose functions write their names. The command must end with a status and print some words.
func (n *node) apply(toml, functions, flags string, status int, words string) {
	n.t.Helper()
	dir := n.t.TempDir()
	n.must(os.WriteFile(filepath.Join(dir, "belfry.toml"), []byte("project = 'p'\n"+toml), 0o600))
	for name := range strings.FieldsSeq(functions) {
		code := "# /// script\n# [tool.belfry]\n# ///\n" + n.code("note('"+name+"')")
		n.must(os.WriteFile(filepath.Join(dir, name+".py"), []byte(code), 0o600))
	}

	out, errs, got := n.process.Belfry(append([]string{"apply", dir}, strings.Fields(flags)...)...)
	if got != status || !strings.Contains(out+errs, words) || status != 0 && !strings.Contains(errs, "nothing was stored") {
		n.t.Fatalf("apply %s ends with %d, want %d and %q:\n%s%s", flags, got, status, words, out, errs)
	}
}

func TestApplyReleasesAPausedLimitOnlyWhenToldTo(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const (
		limit   = "[[limit]]\nname = '%s'\nfunctions = [%s]\ngroup_by = '%s'\n"
		both    = "'bill', 'mail'"
		refused = "add --release-paused"
	)
	split := fmt.Sprintf(limit+limit, "api", "'mail'", "data.n", "billing", "'bill'", "data.n")

	n := startNode(t)
	n.apply(fmt.Sprintf(limit, "api", both, "data.n"), "bill mail", "", 0, "3 created")
	n.do("limit.pause", fields{"id": "api", "group": "acme"})
	run := n.item("bill", "acme")
	n.apply(fmt.Sprintf(limit, "api", both, "data.other"), "bill mail", "", 1, "are paused")
	n.apply(split, "bill mail", "", 1, refused)

	n.do("limit.pause", fields{"id": "api"})
	n.apply(split, "bill mail", "--dry-run", 1, refused)
	n.apply(split, "bill mail", "--overwrite", 1, refused)
	n.apply("", "bill mail", "--prune", 1, refused)
	n.apply(fmt.Sprintf(limit, "api", both, "data.n")+"concurrency = 3\n", "bill mail", "", 0, "1 updated")
	if notes := n.notes(); len(notes) > 0 {
		t.Fatalf("%v ran during the pause", notes)
	}

	n.apply(split, "bill mail", "--release-paused", 0, "no longer blocks")
	n.awaitEnd(run)
}

func TestPruneKeepsAFunctionThatAWaitingRunWillCall(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const drip = "[[automation]]\nname = 'drip'\nsteps = [{name = 'w', wait = {signal = ['go']}}, {name = 'mail', function = '%s'}]\n"

	n := startNode(t)
	n.apply(fmt.Sprintf(drip, "old"), "old", "", 0, "2 created")
	run := ask[api.Run](n, "automation.run", fields{"id": "drip"}).ID
	n.awaitRun(run, "waits", func(r api.Run) bool { return r.Waiting != nil })

	n.apply(fmt.Sprintf(drip, "new"), "new", "--prune", 0, "will still call")
	n.do("run.signal", fields{"id": run, "name": "go"})
	if ended := n.awaitEnd(run); ended.Status != api.Completed || !slices.Equal(n.notes(), []string{"old"}) {
		t.Fatalf("the run is %s, and has called %v", ended.Status, n.notes())
	}

	n.apply(fmt.Sprintf(drip, "new"), "new", "--prune", 0, "1 deleted")
}

func TestAFunctionThatMovesBetweenLimitsStaysLimited(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const limits = "limit = [{name = 'a', functions = [%s], rate = '1/1d'}, {name = 'b', functions = [%s], rate = '1/1d'}]"

	n := startNode(t)
	n.apply(fmt.Sprintf(limits, "'bill', 'x'", "'y'"), "bill x y", "", 0, "5 created")
	n.awaitEnd(n.item("bill", 0))
	second := n.item("bill", 1)
	for number := range 20 {
		n.item("bill", number+2)
	}

	n.apply(fmt.Sprintf(limits, "'x'", "'y', 'bill'"), "bill x y last", "", 0, `(21 unfinished) move to the limit "b"`)
	n.awaitEnd(second)
	n.awaitEnd(n.item("last", 0))

	if notes := n.notes(); !slices.Equal(notes, []string{"bill", "bill", "last"}) {
		t.Errorf("these have run: %v", notes)
	}
}
