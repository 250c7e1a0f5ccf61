package cluster_test

import (
	"encoding/json/v2"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// runOfKey waits until the run with a key is as the test wants it.
func runOfKey(t *testing.T, p *cluster.Process, key, what string, is func(api.Run) bool) (run api.Run) {
	t.Helper()
	wait.Until(t, "the run "+what, func() bool {
		run = api.Run{}
		if err := json.Unmarshal([]byte(mustRun(t, p, "run", "get", "--key", key, "-o", "json")), &run); err != nil {
			t.Fatal(err)
		}
		return is(run)
	})
	return run
}

func runHasEnded(run api.Run) bool { return run.Status == api.Completed || run.Status == api.Failed }

// The release gave items ids without their step. A run of it finds its items, and its later steps get their own.
// The stored run has scheduled three items: outside of steps, in a step that has ended, and in a step that waits for its
// next try. Two later steps schedule items with the same names. The run returns all five ids.
func TestUpgradesKeepTheItemsOfTheFirstReleaseWithSteps(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	loadRelease(t, releaseOfSteps, "scheduled-items", p)

	p.Start()
	run := runOfKey(t, p, "k", "has ended", runHasEnded)
	items := cluster.Judge(t, p.Conn()).Items
	for id := range items {
		if strings.Count(string(run.Result), id) != 1 {
			t.Errorf("the run is %s with the result %s, want %s once in it", run.Status, run.Result, id)
		}
	}
	if len(items) != 5 {
		t.Errorf("there are %d items, want 5", len(items))
	}
}

// untilTheGate has a step that goes on until a file exists.
const untilTheGate = `import os, time, valstorm
def first(gate):
    open(gate + ".begun", "w").close()
    while not os.path.exists(gate):
        time.sleep(0.01)
    print("first")
def execute(current_user, gate, **data):
    valstorm.step("first", first, gate)
    valstorm.step("second", print, "second")
    return valstorm.run.link
`

// A stopped executor ends the step in progress, and hands the run back. That is no loss, and the run keeps its output.
func TestAStoppedExecutorHandsARunBackBetweenSteps(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t, "--no-exec", "--url", "https://belfry.example.com/"))
	one, gate := start(p.Executor("one", "--grace", "10m")), filepath.Join(t.TempDir(), "gate")
	mustRun(t, p, "function", "create", "--name", "f", "--on-executor-loss", "fail", "--file", tempFile(t, "f.py", untilTheGate))
	mustRun(t, p, "function", "run", "f", "--key", "k", "--data", fmt.Sprintf(`{"gate":%q}`, gate))
	wait.Until(t, "the step has begun", func() bool { _, err := os.Stat(gate + ".begun"); return err == nil })
	stopped := make(chan error, 1)
	go func() { stopped <- one.Stop() }()
	waitLogged(t, one, "this executor stops")
	if err := os.WriteFile(gate, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := <-stopped; err != nil {
		t.Fatal(err)
	}
	start(p.Executor("two"))
	run := runOfKey(t, p, "k", "has ended", runHasEnded)
	if link := `"https://belfry.example.com/runs/` + run.ID + `"`; string(run.Result) != link || run.Attempt != 2 || run.Executor != "two" {
		t.Errorf("attempt %d on %s is %s with %s, want attempt 2 on two with %s", run.Attempt, run.Executor, run.Status, run.Result, link)
	}
	if logs := mustRun(t, p, "run", "logs", run.ID); !regexp.MustCompile(`^.* first\n.* second\n$`).MatchString(logs) {
		t.Errorf("the output is %q, want that of each step once", logs)
	}
	cluster.Judge(t, p.Conn())
}

// The example of a billing fails after its summary. Its retry bills the rest, and each customer once.
func TestTheRetryOfTheBillingBillsTheRest(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p, journal := start(cluster.New(t)), filepath.Join(t.TempDir(), "bills")
	bill := fmt.Sprintf("def execute(current_user, customer, **data):\n    assert customer <= 1\n    with open(%q, 'a') as f: f.write(f'{customer}\\n')\n    return 10\n", journal)
	create(t, p.Client(api.Admin), "bill", bill)
	create(t, p.Client(api.Admin), "billing", readManual(t, "../../exec/workflows/billing.py"))
	mustRun(t, p, "function", "run", "billing", "--key", "k", "--data", `{"count":3}`)
	first := runOfKey(t, p, "k", "has ended", runHasEnded)
	if logs := mustRun(t, p, "run", "logs", first.ID); first.Status != api.Failed || !strings.Contains(logs, "billed 10 EUR; failed: [2, 3]") {
		t.Fatalf("the run is %s with the output %q, want a failure after the summary", first.Status, logs)
	}
	mustRun(t, p, "function", "update", "bill", "--file", tempFile(t, "bill.py", strings.Replace(bill, "<= 1", "<= 3", 1)))
	mustRun(t, p, "run", "retry", first.ID, "--keep-steps")
	second := runOfKey(t, p, "k", "is repeated", func(run api.Run) bool { return run.ID != first.ID && runHasEnded(run) })
	if bills := fmt.Sprint(cluster.Journal(t, journal)); string(second.Result) != `{"total":30,"failed":[]}` || bills != "map[1:1 2:1 3:1]" {
		t.Errorf("the retry is %s with %s, and the bills are %s", second.Status, second.Result, bills)
	}
}
