package cluster_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// fiveStepsCode has five steps, and fails unless each gives its result. By the number of the run, the third one is a
// plain step, a sleep, a wait for a signal or a call. The fourth step of run 0 lasts until a file exists.
const fiveStepsCode = `import json, os, time
import valstorm

def note(journal, what):
    line = json.dumps([what, valstorm.run.id, valstorm.run.attempt, time.time_ns()]) + "\n"
    fd = os.open(journal, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    os.write(fd, line.encode())
    os.close(fd)

def execute(current_user, journal, n, **kwargs):
    def step(name):
        ran = []
        def work():
            note(journal, "step " + name)
            ran.append(name)
            if n == 0 and name == "four":
                open(journal + ".held", "w").close()
                while not os.path.exists(journal + ".released"):
                    time.sleep(0.02)
            return [n, name]
        assert valstorm.step(name, work) == [n, name]
        if ran:
            note(journal, "stored " + name)

    note(journal, "begin")
    step("one")
    step("two")
    if n % 4 == 0:
        step("three")
    elif n % 4 == 1:
        valstorm.sleep(0.3)
    elif n % 4 == 2:
        assert valstorm.wait_for("go").data == n
    else:
        assert valstorm.call("journal", {"journal": journal})["attempt"] > 0
    step("four")
    step("five")
    note(journal, "end")
`

// fiveSteps starts runs of fiveStepsCode, and signals them.
type fiveSteps struct {
	t       *testing.T
	client  *client.Client
	journal string
	runs    int
}

// start creates the functions, and an item for each run. All are due at once.
func (f *fiveSteps) start() {
	create(f.t, f.client, "journal", cluster.JournalCode)
	must[api.Function](f.t)(f.client.Functions().Create(wait.Context(f.t), api.FunctionInput{Name: new("five"), Code: new(fiveStepsCode), Timeout: new("10m")}))
	inParallel(f.t, f.runs, func(n int) error {
		_, err := f.client.Items().Create(wait.Context(f.t), api.ItemInput{
			ID: itemID(n), Name: new("five"), After: new("0s"), Function: &api.RefInput{IDOrName: "five"},
			Data: fmt.Appendf(nil, `{"journal":%q,"n":%d}`, f.journal, n),
		})
		if err == nil && n%8 == 2 {
			return f.signal(n)
		}
		return err
	})
}

func (f *fiveSteps) signal(n int) error {
	ctx := client.WithRequestID(wait.Context(f.t), fmt.Sprint("signal-", n))
	_, err := f.client.SignalRun(ctx, api.Signal{ID: itemID(n), Name: "go", Data: fmt.Append(nil, n)})
	return err
}

// stored returns how many steps the code was told are stored.
func (f *fiveSteps) stored() int {
	raw, _ := os.ReadFile(f.journal) // it may not exist yet
	return bytes.Count(raw, []byte(`["stored `))
}

// killDuringSteps starts runs, and calls kill when they have stored two steps each on average. Then one step is in
// progress, and the runs that get their signal after the kill are open, however fast the machine is.
func killDuringSteps(t *testing.T, url string, kill func(), conn func() *nats.Conn) {
	t.Helper()
	c := must[*client.Client](t)(client.Connect(wait.Context(t), client.Config{URL: url, Timeout: 3 * time.Second}))
	t.Cleanup(c.Close)
	f := &fiveSteps{t: t, client: c, journal: filepath.Join(t.TempDir(), "journal"), runs: setting.Number(t, "KILL9_RUNS", 16)}
	begin := time.Now()
	f.start()
	wait.Until(t, "the runs are under way", func() bool {
		_, err := os.Stat(f.journal + ".held")
		return err == nil && f.stored() >= 2*f.runs
	})
	before := f.stored()
	kill()
	if err := os.WriteFile(f.journal+".released", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	inParallel(t, f.runs, func(n int) error {
		if n%8 != 6 {
			return nil
		}
		return f.signal(n)
	})
	waitForItemsToEnd(t, c, f.runs)
	took := time.Since(begin)

	v, lines := check.Log(cluster.Commits(t, conn())), cluster.JournalLines(t, f.journal)
	v.Lines(lines)
	v.AllEnded()
	v.AllResolved()
	cluster.Report(t, v)
	for _, i := range v.Items {
		if i.Status != string(api.Completed) || i.Steps() != 5 {
			t.Errorf("item %s is %s with %d steps, want Completed with 5", i.ID, i.Status, i.Steps())
		}
	}
	if len(v.Items) != f.runs || len(v.Runs) != f.runs/4 || v.Openings < 2 {
		t.Errorf("the log has %d items, %d calls and %d elections, want %d, %d and at least 2", len(v.Items), len(v.Runs), v.Openings, f.runs, f.runs/4)
	}
	began := 0
	for _, line := range lines {
		began += len(line.Steps)
	}
	plain := 4*f.runs + (f.runs+3)/4
	t.Logf("%d runs in %v, killed after %d of %d plain steps; %d steps in progress ran again; %d attempts, %d events; the judge: %v",
		f.runs, took.Round(time.Millisecond), before, plain, began-plain, len(lines), v.Events, v.Outcome())
}

// inParallel calls do for the numbers below count, several at a time. An error ends the test.
func inParallel(t *testing.T, count int, do func(n int) error) {
	t.Helper()
	const callers = 32
	var calling sync.WaitGroup
	for first := range callers {
		calling.Go(func() {
			for n := first; n < count && !t.Failed(); n += callers {
				if err := do(n); err != nil {
					t.Errorf("number %d: %v", n, err)
				}
			}
		})
	}
	if calling.Wait(); t.Failed() {
		t.FailNow()
	}
}

func waitForItemsToEnd(t *testing.T, c *client.Client, items int) {
	t.Helper()
	wait.Until(t, "all items have ended", func() bool {
		status, err := c.ClusterStatus(wait.Context(t))
		return err == nil && status.Items[api.Completed]+status.Items[api.Failed] == items
	})
}

// No step is lost, and none runs again after its end was stored, although the node is killed in the middle.
func TestStepsKill9OfOneNode(t *testing.T) {
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	killDuringSteps(t, p.URL, func() {
		p.Kill()
		p.Start()
	}, p.Conn)
}

// The same holds if the leader of three nodes is killed. It starts again when another one leads.
func TestStepsKill9OfTheLeader(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3)
	m.Start()
	r := newRoles(t, m)
	r.waitSettled()
	leader := r.leader()
	other := m.Nodes[(slices.Index(m.Nodes, leader)+1)%len(m.Nodes)]
	killDuringSteps(t, m.URL(), func() {
		leader.Kill()
		wait.Until(t, "another node leads", func() bool {
			status, err := other.Status(wait.Context(t))
			return err == nil && status.Leader != "" && status.Leader != leader.Name
		})
		m.StartOf(leader)
	}, m.Conn)
}
