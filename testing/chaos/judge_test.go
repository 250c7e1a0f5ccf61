//go:build linux

package chaos

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
)

// judge stops the processes and judges the round: the log, the answers to callers, and the journal of the functions.
func (s *storm) judge() *check.Verdict {
	s.t.Helper()
	s.checkHealth()
	commits := cluster.Commits(s.t, s.node.Conn())
	for _, p := range []*cluster.Process{s.executor, s.node} {
		if err := p.Stop(); err != nil {
			s.errorf("a process did not stop cleanly at the end of the round: %v: %s", err, p.Stderr())
		}
	}
	v, ops := check.Log(commits), s.answers.All()
	v.Reproduce = fmt.Sprintf("CHAOS_SEED=%d CHAOS_MINUTES=1 go test -v -run TestStorm ./testing/chaos", s.seed)
	if s.length == shortRound {
		v.Reproduce = fmt.Sprintf("CHAOS_SEED=%d go test -v -run TestStorm ./testing/chaos", s.seed)
	}
	v.Lateness = lateMax
	v.Faults(s.faults)
	v.Readiness(s.ready)
	v.History(history.MarkReads(ops, commits))
	v.Lines(cluster.JournalLines(s.t, s.journal))
	v.Owned("local")
	v.AllEnded()
	if report := v.Report(v.Reproduce); report != "" {
		s.errorf("%s\nevidence: %s", report, s.keep(commits, ops))
	}
	for _, found := range s.answers.unexpected() {
		s.errorf("%s\nreproduce: %s", found, v.Reproduce)
	}
	if err := v.Enough(check.Minimum{Ops: 50, Events: 100, Faults: faultsMin, Ended: 20}); err != nil {
		s.errorf("%v", err)
	}
	var n attemptCounts
	n.add(v, s.faults)
	fmt.Printf("chaos: seed %d: %s, %d commits, %d events, %d runs of triggers and calls, items ended %v, in %s: %s\n  faults: %s\n  %s\n",
		s.seed, outcomes(ops), v.Commits, v.Events, len(v.Runs), v.Counts(), time.Since(s.began).Round(time.Second), v.Outcome(), faultCounts(s.faults), &n)
	return v
}

// keep writes the evidence to a new folder, and returns its path.
func (s *storm) keep(commits []check.Commit, ops []check.Op) string {
	dir, err := os.MkdirTemp("", fmt.Sprintf("chaos-%d-", s.seed))
	s.must(err)
	var log []byte
	for _, c := range commits {
		log = fmt.Appendf(log, "%d %s %s\n", c.Seq, c.Subject, c.Body)
	}
	for name, content := range map[string]any{"ops.json": ops, "faults.json": s.faults, "lines.json": cluster.JournalLines(s.t, s.journal)} {
		raw, err := json.Marshal(content)
		s.must(err)
		s.must(os.WriteFile(filepath.Join(dir, name), raw, 0o600))
	}
	s.must(os.WriteFile(filepath.Join(dir, "log"), log, 0o600))
	return dir
}

// outcomes says how many operations had which outcome.
func outcomes(ops []check.Op) string {
	count := map[check.Outcome]int{}
	for n := range ops {
		count[ops[n].Outcome]++
	}
	text := fmt.Sprintf("%d operations", len(ops))
	for _, o := range []check.Outcome{check.Acknowledged, check.Refused, check.Unavailable, check.Unknown} {
		text += fmt.Sprintf(", %d %s", count[o], o)
	}
	return text
}

// faultCounts says how many faults there were of each kind.
func faultCounts(faults []check.Fault) string {
	count := map[string]int{}
	for _, f := range faults {
		count[f.Kind]++
	}
	var all []string
	for _, kind := range slices.Sorted(maps.Keys(count)) {
		all = append(all, fmt.Sprintf("%d %s", count[kind], kind))
	}
	return strings.Join(all, "; ")
}

// tally is the sum of all rounds.
type tally struct {
	rounds, ops, unknown, events, runs, lines int
	attempts                                  attemptCounts
	thrown                                    map[string]int
}

func (t *tally) add(s *storm, v *check.Verdict) {
	t.ops, t.events = t.ops+len(s.answers.All()), t.events+v.Events
	t.unknown += s.answers.Count(check.Unknown)
	t.runs, t.lines = t.runs+len(v.Runs), t.lines+len(cluster.JournalLines(s.t, s.journal))
	t.attempts.add(v, s.faults)
	for _, f := range s.faults {
		t.thrown[f.Kind]++
	}
}

// String returns the sums and the table of faults.
func (t *tally) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d rounds, %d operations (%d unknown), %d events, %d runs of triggers and calls, %d lines in journals;\n%s\n\n",
		t.rounds, t.ops, t.unknown, t.events, t.runs, t.lines, &t.attempts)
	b.WriteString("| fault | thrown |\n|---|---|\n")
	for _, kind := range slices.Sorted(maps.Keys(t.thrown)) {
		fmt.Fprintf(&b, "| %s | %d |\n", kind, t.thrown[kind])
	}
	return b.String()
}
