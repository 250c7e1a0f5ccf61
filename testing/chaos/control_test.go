//go:build linux

package chaos

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// evidence is what the judge gets: the log, the requests of callers, and the journal of the functions.
type evidence struct {
	commits []check.Commit
	ops     []check.Op
	lines   []check.Line // of the journal
}

func (e *evidence) judge() *check.Verdict {
	v := check.Log(e.commits)
	v.Lateness = lateMax
	v.History(e.ops)
	v.Lines(e.lines)
	v.AllEnded()
	return v
}

// TestControls proves that the judge accepts the evidence of a real node, and finds each error that is planted in it.
func TestControls(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	whole := runWithoutFaults(t)
	if report := whole.judge().Report("go test -run TestControls ./testing/chaos"); report != "" {
		t.Fatal(report)
	}
	last := len(whole.lines) - 1
	for _, c := range []struct {
		name, property string
		plant          func(e *evidence)
	}{
		{"the journal lacks a run", "R6", func(e *evidence) { e.lines = slices.Delete(e.lines, last, last+1) }},
		{"the journal has a run twice", "R6", func(e *evidence) { e.lines = append(e.lines, e.lines[last]) }},
		{"the journal has a run that is not in the log", "R6", func(e *evidence) {
			e.lines = append(e.lines, check.Line{ID: "run_00000000000000000000000000", Attempt: 1, Start: e.lines[last].Start})
		}},
		{"the log lacks a commit in the middle", "L3", func(e *evidence) {
			n := len(e.commits) / 2
			e.commits = slices.Delete(e.commits, n, n+1)
		}},
		{"the log lacks its end", "L1", func(e *evidence) {
			end := slices.IndexFunc(e.commits, func(c check.Commit) bool { return c.Seq == e.ops[len(e.ops)-1].Seq })
			e.commits = e.commits[:end]
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := evidence{slices.Clone(whole.commits), slices.Clone(whole.ops), slices.Clone(whole.lines)}
			c.plant(&e)
			v := e.judge()
			if !slices.ContainsFunc(v.Violations, func(x check.Violation) bool { return x.Property == c.property }) {
				t.Errorf("the judge found %v, want a violation of %s", v.Violations, c.property)
				return
			}
			t.Log(v.First(0))
		})
	}
}

// runWithoutFaults runs ten items on a node without faults, and returns the evidence.
func runWithoutFaults(t *testing.T) evidence {
	t.Helper()
	p := cluster.New(t)
	p.Start()
	var h answers
	file := filepath.Join(t.TempDir(), "journal")
	c := connect(t, p, &h, "caller", file, 1)
	c.createJournal(t)
	for n := range 10 {
		if c.ask(t.Context(), "item", "create", map[string]any{
			"name": fmt.Sprint("item ", n), "run_date_time": stamp(time.Now()), "function": "journal", "data": map[string]any{"journal": file},
		}) == "" {
			t.Fatal("an item was not created")
		}
	}
	cluster.WaitRuns(t, p, 0)
	wait.Until(t, "all ten items are completed", func() bool {
		st, err := c.client.ClusterStatus(t.Context())
		return err == nil && st.Items["Completed"] == 10
	})
	if c.ask(t.Context(), "user", "create", map[string]any{"id": "last"}) == "" {
		t.Fatal("the user was not created")
	}
	commits := cluster.Commits(t, p.Conn())
	return evidence{commits, history.MarkReads(h.All(), commits), cluster.JournalLines(t, file)}
}
