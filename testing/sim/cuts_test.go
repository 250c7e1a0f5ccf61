package sim

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
)

// logWithCuts returns the whole log of a world in which a sweep restates a step. Cuts come at once, so that runs outlast them.
func logWithCuts(t *testing.T) (commits []check.Commit, purged int) {
	t.Helper()
	for seed := uint64(1); seed <= worldsMax; seed++ {
		w, v := run(t, seed, func(w *World) {
			w.plan.cuts, w.plan.cutGrace, w.plan.kinds = true, time.Millisecond, []string{faultExecKill}
		})
		if len(v.Violations) > 0 {
			t.Fatal(v.Report(""))
		}
		if commits = w.commits(); len(w.purged) > 0 && slices.ContainsFunc(commits, func(c check.Commit) bool {
			return strings.Contains(string(c.Body), `{"kind":"`+eventlog.RestatedStep+`","key"`)
		}) {
			return commits, len(w.purged)
		}
	}
	t.Fatal("no world has restated a step")
	return nil, 0
}

// Each case changes a sound log as a faulty product would have written it.
func TestTheJudgeFindsFaultsOfHistory(t *testing.T) {
	sound, purged := logWithCuts(t)
	const row = `"data":\{"kind":"`
	for name, c := range map[string]struct {
		from       int    // the commits that the log has lost
		old, wrong string // a regular expression, and its replacement
		want       string // likewise, for a violation
	}{
		"a changed byte":                  {0, `"version":"sim"`, `"version":"sin"`, "H1: .* it was changed"},
		"no copy before the first change": {0, row + `job","key"`, `"data":{"kind":"other","key"`, "H3: .* is not restated since the mark"},
		"no copy of the code of a claim":  {0, row + `function","key"`, `"data":{"kind":"other","key"`, "H3: .*claimed .* is not restated since the mark"},
		"a sweep without rules":           {0, row + `rule","key"`, `"data":{"kind":"other","key"`, "H3: the cut .* loses .* rule "},
		"a sweep without steps":           {0, row + `step","key"`, `"data":{"kind":"other","key"`, "H3: the cut .* loses .* step 1 of"},
		"a cut that names no mark":        {0, `"first_seq":\d+,"since"`, `"first_seq":2,"since"`, "H3: .* not a mark"},
		"a restated revision":             {0, `("modified_by":"\w+","revision":)`, `${1}9`, "H2: .* with the revision"},
		"a restated attempt":              {0, `"run":\{"attempt":`, `"run":{"attempt":9`, "H2: .* with the attempt"},
		"a restated number of steps":      {0, `("progress":\{"version":\d+,"steps":)`, `${1}9`, "H2: .* with the number of steps"},
		"a purge beyond the cut":          {purged + 1, `^$`, ``, "L3: the log begins at sequence " + strconv.Itoa(purged+2)},
		"a purge before the cut is clear": {purged, `"done":true`, `"done":false`, "L3: the log begins"},
		"a changed byte after a cut":      {1, `"source":`, `"source": `, "H1: .* it was changed"},
		"a wrong revision after a cut":    {purged, `("entity":"(item|run)","revision":)`, `${1}9`, "L6: "},
	} {
		t.Run(name, func(t *testing.T) {
			commits, old := slices.Clone(sound[c.from:]), regexp.MustCompile(c.old)
			for n := range commits {
				commits[n].Body = old.ReplaceAll(commits[n].Body, []byte(c.wrong))
			}
			found, want := check.Log(commits).Violations, regexp.MustCompile(c.want)
			if !slices.ContainsFunc(found, func(x check.Violation) bool { return want.MatchString(x.String()) }) {
				t.Errorf("the judge reports %v, want %q", found[:min(len(found), 3)], c.want)
			}
		})
	}
}
