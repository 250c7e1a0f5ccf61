package compare

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// shownMax is how many differences of one verb a log reports.
const shownMax = 3

// settings returns the earlier program and the files of the logs.
func settings(t *testing.T) (program string, logs []string) {
	t.Helper()
	if program = os.Getenv("COMPARE_WITH"); program == "" {
		t.Skip("this test needs a second program, so only make compare runs it")
	}
	logs, err := filepath.Glob(filepath.Join(os.Getenv("REQUESTS_LOGS"), "*.json"))
	if err != nil || len(logs) == 0 {
		t.Fatalf("the directory REQUESTS_LOGS has no logs (%v): run make compare", err)
	}
	return program, logs
}

// compareOn starts both programs on a log, and compares all reads. It calls prepare with the process of this program first.
func compareOn(t *testing.T, program string, log []eventlog.Message, prepare func(*cluster.Process)) *reads {
	t.Helper()
	dir := restore(t, program, log)
	until := time.Now().UTC().Format(time.RFC3339Nano)
	before, after := startOnCopy(t, program, dir), startOnCopy(t, "", dir)
	prepare(after)
	r := &reads{pair: newPair(t, before.Conn(), after.Conn()), until: until}
	r.all(log)
	return r
}

// TestAnswersAreTheSame proves that this program answers each read as the program COMPARE_WITH does, for each log in the
// directory REQUESTS_LOGS. For every second log this program restarts first, so that it answers from what it has saved.
func TestAnswersAreTheSame(t *testing.T) {
	program, logs := settings(t)
	answered, refused := map[string]int{}, map[string]int{}
	for n, file := range logs {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".json"), func(t *testing.T) {
			log := readLog(t, file)
			r := compareOn(t, program, log, func(p *cluster.Process) {
				if n/2%2 == 1 { // the seeds take turns with one node and three
					must(t, p.Stop())
					p.Start()
				}
			})
			for _, verb := range slices.Sorted(maps.Keys(r.differences)) {
				found := r.differences[verb]
				t.Errorf("%d answers of %s differ, such as:\n%s", len(found), verb, strings.Join(sample(found, shownMax), "\n"))
			}
			for verb, count := range r.answered {
				answered[verb] += count
			}
			maps.Copy(refused, r.refused)
			t.Logf("%d commits, %d items, %d runs: compared %d answers and %d refusals",
				len(log), len(r.records["item"]), len(r.records["run"]), sum(r.answered), sum(r.refused))
		})
	}
	t.Logf("answers by verb: %v", answered)
	for verb := range refused {
		if answered[verb] == 0 && !isPartial() {
			t.Errorf("the earlier program has refused each request of %s: correct the requests", verb)
		}
	}
}

// isPartial reports whether -run selects some of the logs. A single log may lack a kind of record.
func isPartial() bool { return strings.Contains(flag.Lookup("test.run").Value.String(), "/") }

func sum(counts map[string]int) (all int) {
	for _, count := range counts {
		all += count
	}
	return all
}

// TestControl proves that the comparison finds a difference: one program has an item more, and has renamed a function.
func TestControl(t *testing.T) {
	program, logs := settings(t)
	r := compareOn(t, program, readLog(t, logs[0]), func(p *cluster.Process) {
		ctx, c := wait.Context(t), p.Client(api.Admin)
		answer, err := c.Ask(ctx, "function", "list", fields{})
		must(t, err)
		function := decode[page](t, answer).Records[0].ID
		_, err = c.Ask(ctx, "function", "update", fields{"id": function, "name": "planted"})
		must(t, err)
		_, err = c.Ask(ctx, "item", "create", fields{"name": "planted", "function": function, "after": "1h"})
		must(t, err)
	})
	for _, verb := range []string{"function.get", "function.list", "item.list", "item.count", "item.cancel_many", "run.timeline"} {
		if len(r.differences[verb]) == 0 {
			t.Errorf("the comparison found no difference in %s", verb)
		}
	}
}
