//go:build linux

package chaos

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// TestFrozenExecutorControl proves that a node ignores the result of an executor that was frozen until another one
// repeated its run. It also proves that the judge finds the error in a log that accepts this result.
func TestFrozenExecutorControl(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec", "--executor-timeout", "5s")
	p.Start()
	frozen, other := p.Executor("one"), p.Executor("two")
	frozen.Start()
	var h answers
	file := filepath.Join(t.TempDir(), "journal")
	c := connect(t, p, &h, "caller", file, 1)
	c.createJournal(t)
	id := c.ask(t.Context(), "item", "create", map[string]any{
		"name": "long", "run_date_time": stamp(time.Now()), "function": "journal", "data": map[string]any{"journal": file, "seconds": 2},
	})
	waitForAttempt := func(attempt int) {
		t.Helper()
		wait.Until(t, fmt.Sprintf("attempt %d has begun", attempt), func() bool {
			return slices.ContainsFunc(cluster.JournalLines(t, file), func(l check.Line) bool { return l.Attempt == attempt })
		})
	}
	waitForAttempt(1)
	signalAll(syscall.SIGSTOP, []int{frozen.Pid()}) // its Python process still completes the run
	other.Start()
	waitForAttempt(2)
	signalAll(syscall.SIGCONT, []int{frozen.Pid()})
	wait.Until(t, "the item is completed", func() bool {
		i, err := c.client.Items().Get(t.Context(), id)
		return err == nil && i.Status == api.Completed
	})
	// The other executor needed two seconds. Meanwhile the first one has sent its report several times.
	if err := frozen.Stop(); err != nil {
		t.Errorf("the executor did not stop cleanly: %v: %s", err, frozen.Stderr())
	}
	commits := cluster.Commits(t, p.Conn())
	whole := evidence{commits, history.MarkReads(h.All(), commits), cluster.JournalLines(t, file)}
	v := whole.judge()
	if report := v.Report("go test -run TestFrozenExecutorControl ./testing/chaos"); report != "" {
		t.Fatal(report)
	}
	if claims := v.Items[id].Claims; len(claims) != 2 || claims[0].Executor != "one" || claims[1].Executor != "two" {
		t.Fatalf("the claims are %+v, want one of each executor", claims)
	}
	forged := 0
	for n := range whole.commits {
		forged += forgeCompletion(t, &whole.commits[n], id)
	}
	if forged != 1 {
		t.Fatalf("the log has %d completions of the item, want 1", forged)
	}
	v = whole.judge()
	if !slices.ContainsFunc(v.Violations, func(x check.Violation) bool { return x.Property == "R2" }) {
		t.Errorf("the judge found %v, want a violation of R2", v.Violations)
	}
}

// forgeCompletion changes the completion of an item in a commit, as if the frozen executor had completed the first
// attempt. It returns the number of changed events.
func forgeCompletion(t *testing.T, c *check.Commit, id string) (forged int) {
	t.Helper()
	var events []map[string]any
	d := json.NewDecoder(bytes.NewReader(c.Body))
	d.UseNumber()
	if err := d.Decode(&events); err != nil {
		t.Fatal(err)
	}
	for _, e := range events {
		if e["subject"] == id && strings.HasSuffix(e["type"].(string), "item.completed") {
			data := e["data"].(map[string]any)
			data["attempt"], data["executor"] = 1, "one"
			forged++
		}
	}
	if forged > 0 {
		body, err := json.Marshal(events)
		if err != nil {
			t.Fatal(err)
		}
		c.Body = body
	}
	return forged
}
