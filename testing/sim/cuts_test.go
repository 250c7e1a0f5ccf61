package sim

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/setting"
)

// logWithCuts returns the whole log of a world, and how many of its commits were purged. Cuts come at once, so that runs
// outlast them.
func logWithCuts(t *testing.T, seed uint64) (commits []check.Commit, purged int) {
	t.Helper()
	w, v := run(t, seed, func(w *World) {
		w.plan.cuts, w.plan.cutGrace, w.plan.kinds = true, time.Millisecond, []string{faultExecKill}
	})
	if len(v.Violations) > 0 {
		t.Fatal(v.Report(""))
	}
	return w.commits(), len(w.purged)
}

// Each case changes a sound log as a faulty product would have written it. A world may lack the event that a case needs,
// such as a step that is open at a cut. Then the next world is tried.
func TestTheJudgeFindsFaultsOfHistory(t *testing.T) {
	setting.Long(t)
	found := map[string]bool{}
	for seed := uint64(1); seed <= worldsMax && (seed == 1 || slices.Contains(slices.Collect(maps.Values(found)), false)); seed++ {
		sound, purged := logWithCuts(t, seed)
		for name, c := range faultsOfHistory(purged) {
			found[name] = found[name] || purged > 0 && c.isFoundIn(sound)
		}
	}
	for name, is := range found {
		if !is {
			t.Errorf("in no world does the judge report %s", name)
		}
	}
}

type faultOfHistory struct {
	from       int    // the commits that the log has lost
	old, wrong string // a regular expression, and its replacement
	want       string // likewise, for a violation
}

func (c faultOfHistory) isFoundIn(sound []check.Commit) bool {
	commits, old, want := slices.Clone(sound[c.from:]), regexp.MustCompile(c.old), regexp.MustCompile(c.want)
	for n := range commits {
		commits[n].Body = old.ReplaceAll(commits[n].Body, []byte(c.wrong))
	}
	return slices.ContainsFunc(check.Log(commits).Violations, func(x check.Violation) bool { return want.MatchString(x.String()) })
}

func faultsOfHistory(purged int) map[string]faultOfHistory {
	const row = `"data":\{"kind":"`
	return map[string]faultOfHistory{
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
	}
}
