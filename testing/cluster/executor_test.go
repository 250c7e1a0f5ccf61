package cluster_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// gateCode writes to a file that the attempt has begun, waits until the gate's file exists, and writes to the
// journal.
const gateCode = `import os, time
import valstorm

def note(path, line):
    fd = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    os.write(fd, line.encode())
    os.close(fd)

def execute(current_user, **kwargs):
    note(kwargs["journal"] + ".begun", "%s %s\n" % (kwargs["item"], valstorm.run.attempt))
    while not os.path.exists(kwargs["gate"]):
        time.sleep(0.01)
    note(kwargs["journal"], "%s %s %.6f\n" % (kwargs["item"], valstorm.run.attempt, time.time()))
`

// gate makes runs of gateCode wait until the test opens it.
type gate struct {
	t             *testing.T
	journal, file string // the paths of the journal and of the file that opens the gate
}

func newGate(t *testing.T) gate {
	dir := t.TempDir()
	return gate{t, filepath.Join(dir, "journal"), filepath.Join(dir, "gate")}
}

// open lets the runs end whose items were created with this name.
func (g gate) open(name string) {
	g.t.Helper()
	if err := os.WriteFile(g.file+name, nil, 0o600); err != nil {
		g.t.Fatal(err)
	}
}

// createItem creates an item that is due at once and waits at the gate.
func (g gate) createItem(c *client.Client, n int, name string) {
	g.t.Helper()
	g.createItemOf(c, n, "gate", name)
}

// createItemOf is like createItem, but runs another function.
func (g gate) createItemOf(c *client.Client, n int, function, name string) {
	g.t.Helper()
	data, err := json.Marshal(map[string]string{"item": itemID(n), "journal": g.journal, "gate": g.file + name})
	if err != nil {
		g.t.Fatal(err)
	}
	if _, err := c.Items().Create(wait.Context(g.t), api.ItemInput{
		ID: itemID(n), Name: new(itemID(n)), RunDateTime: new(time.Now().UTC().Format(time.RFC3339Nano)),
		Function: &api.RefInput{IDOrName: function}, Data: data,
	}); err != nil {
		g.t.Fatal(err)
	}
}

// waitBegun waits until the nth attempt of the item has begun.
func (g gate) waitBegun(item, n int) {
	g.t.Helper()
	wait.Until(g.t, "the run has begun", func() bool { return cluster.Journal(g.t, g.journal+".begun")[itemID(item)] >= n })
}

// waitWritten waits until the function of the item has written to the journal, which is its last step.
func (g gate) waitWritten(item int) {
	g.t.Helper()
	wait.Until(g.t, "the function has written to the journal", func() bool { return cluster.Journal(g.t, g.journal)[itemID(item)] > 0 })
}

// createIn creates a function that runs in a pool.
func createIn(t *testing.T, c *client.Client, pool, name, code string) {
	t.Helper()
	if _, err := c.Functions().Create(wait.Context(t), api.FunctionInput{Name: &name, Code: &code, Pool: &pool}); err != nil {
		t.Fatal(err)
	}
}

// nodeWithoutExecutor starts a single node without an executor of its own.
func nodeWithoutExecutor(t *testing.T) *cluster.Process {
	t.Helper()
	p := cluster.New(t, "--no-exec")
	p.Start()
	return p
}

func start(p *cluster.Process) *cluster.Process {
	p.Start()
	return p
}

// A function runs with the Python of its pool's executor, and cannot read the executor's credentials.
func TestEachPoolHasItsOwnPython(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	venv := filepath.Join(t.TempDir(), "venv")
	if out, err := exec.Command("python3", "-m", "venv", "--without-pip", venv).CombinedOutput(); err != nil {
		t.Skipf("python3 cannot create a virtual environment: %v %s", err, out)
	}
	p := nodeWithoutExecutor(t)
	c := p.Client(api.Admin)
	const code = `import os, sys

def execute(current_user, **kwargs):
    own = [open("/proc/self/" + name, "rb").read().decode("latin-1") for name in ("environ", "cmdline")]
    parent = open("/proc/%d/cmdline" % os.getppid(), "rb").read().decode("latin-1")
    files = [os.readlink("/proc/self/fd/" + fd) for fd in os.listdir("/proc/self/fd") if os.path.islink("/proc/self/fd/" + fd)]
    return {"prefix": sys.prefix, "seen": "\n".join(own + [parent] + files)}
`
	name := "where red"
	_, err := c.Functions().Create(t.Context(), api.FunctionInput{Name: &name, Code: new(code), Pool: new("red")})
	if refused, ok := errors.AsType[*api.Error](err); !ok || refused.Code != api.Unavailable {
		t.Fatalf("a create without an executor in the pool: got %v, want the error unavailable", err)
	}
	red := start(p.Executor("red-1", "--pool", "red", "--slots", "2"))
	blue := start(p.Executor("blue-1", "--pool", "blue", "--python", filepath.Join(venv, "bin", "python")))
	key, err := os.ReadFile(filepath.Join(p.Dir, "executors.key"))
	if err != nil {
		t.Fatal(err)
	}
	for pool, inVenv := range map[string]bool{"red": false, "blue": true} {
		createIn(t, c, pool, "where "+pool, code)
		run, err := c.RunFunction(t.Context(), api.Call{ID: "where " + pool, Wait: "1m"})
		if err != nil || run.Status != api.Completed || run.Executor != pool+"-1" {
			t.Fatalf("the run in the pool %s is %+v, want one that %s-1 completed: %v", pool, run, pool, err)
		}
		var got struct{ Prefix, Seen string }
		if err := json.Unmarshal(run.Result, &got); err != nil {
			t.Fatal(err)
		}
		if (got.Prefix == venv) != inVenv {
			t.Errorf("the pool %s runs the Python in %s, want the one in %s: %t", pool, got.Prefix, venv, inVenv)
		}
		if strings.Contains(got.Seen, strings.TrimSpace(string(key))) || strings.Contains(got.Seen, "executors.key") {
			t.Errorf("a function in the pool %s can read the credentials: %s", pool, got.Seen)
		}
	}
	var shown string
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("cluster status: %s", shown)
		}
	})
	wait.Until(t, "cluster status shows both executors with no busy slots", func() bool {
		var status int
		shown, _, status = p.Belfry("cluster", "status")
		return status == 0 && strings.Contains(shown, "red-1     red   yes    0/2") && strings.Contains(shown, "blue-1    blue  yes    0/")
	})
	for _, e := range []*cluster.Process{red, blue} {
		if err := e.Stop(); err != nil {
			t.Errorf("an executor ends after SIGTERM with %v, want exit status 0: %s", err, e.Stderr())
		}
	}
	cluster.Judge(t, p.Conn())
}

// A node lets a live executor check new code, even if another one of the pool was killed half a second ago.
func TestLiveExecutorChecksNewCode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	killed := start(p.Executor("one", "--pool", "pair"))
	start(p.Executor("two", "--pool", "pair"))
	c := p.Client(api.Admin)
	wait.Until(t, "the node knows both executors", func() bool {
		st, err := c.ClusterStatus(t.Context())
		return err == nil && len(st.Executors) == 2
	})
	killed.Kill()
	time.Sleep(500 * time.Millisecond) // the NATS server has noticed the end of the connection, the node has not
	answer, err := p.Conn().Request("belfry.api.admin.function.create",
		[]byte(`{"name":"after","pool":"pair","code":"def execute(current_user, **kwargs):\n    return 1\n"}`), wait.Timeout)
	if err != nil || !strings.Contains(string(answer.Data), `"name":"after"`) {
		t.Fatalf("function.create is answered %s, want the new function: %v", answer.Data, err)
	}
}

// If an executor is killed during a run, another one of the pool repeats the run.
func TestRunOfAKilledExecutorIsRepeated(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	c := p.Client(api.Admin)
	executors := map[string]*cluster.Process{}
	for _, name := range []string{"one", "two"} {
		executors[name] = start(p.Executor(name, "--pool", "pair"))
	}
	createIn(t, c, "pair", "gate", gateCode)
	g := newGate(t)
	g.createItem(c, 1, "")
	g.waitBegun(1, 1)
	run, err := c.GetRun(wait.Context(t), "run_"+strings.TrimPrefix(itemID(1), "sci_"))
	if err != nil {
		t.Fatal(err)
	}
	executors[run.Executor].Kill()
	g.waitBegun(1, 2)
	g.open("")
	waitEnded(t, c)

	v := cluster.Judge(t, p.Conn())
	v.AllEnded()
	v.Journal(cluster.Journal(t, g.journal))
	cluster.Report(t, v)
	i := v.Items[itemID(1)]
	if len(i.Claims) != 2 || i.Claims[0].Executor != run.Executor || i.Claims[1].Executor == run.Executor || i.Status != string(api.Completed) {
		t.Errorf("the item is %s with the claims %+v, want Completed with a claim of each executor", i.Status, i.Claims)
	}
	if n := cluster.Journal(t, g.journal)[itemID(1)]; n != 1 {
		t.Errorf("the function ran to its end %d times, want once", n)
	}
}

// A killed executor can start again at once under the same name, and repeats its run.
func TestKilledExecutorRestartsUnderItsName(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	c := p.Client(api.Admin)
	e := start(p.Executor("one"))
	create(t, c, "gate", gateCode)
	g := newGate(t)
	g.createItem(c, 1, "")
	g.waitBegun(1, 1)
	e.Kill()
	e.Start()
	g.waitBegun(1, 2)
	g.open("")
	waitEnded(t, c)
	v := cluster.Judge(t, p.Conn())
	v.AllEnded()
	cluster.Report(t, v)
	if i := v.Items[itemID(1)]; len(i.Claims) != 2 || i.Claims[0].Incarnation == i.Claims[1].Incarnation || i.Status != string(api.Completed) {
		t.Errorf("the item is %s with the claims %+v, want Completed with claims of two incarnations", i.Status, i.Claims)
	}
}

// Runs on a separate executor go on while the node is down. The node then gets the results of a run that ended
// meanwhile and of one that ends later.
func TestANodeRestartsWhileAnExecutorRuns(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	c := p.Client(api.Admin)
	e := start(p.Executor("one", "--slots", "2"))
	create(t, c, "gate", gateCode)
	g := newGate(t)
	g.createItem(c, 1, "meanwhile")
	g.createItem(c, 2, "after")
	g.waitBegun(1, 1)
	g.waitBegun(2, 1)
	p.Kill()
	g.open("meanwhile")
	g.waitWritten(1)
	time.Sleep(6 * time.Second) // until the executor takes the leader for dead
	p.Start()
	wait.Until(t, "the first result is stored", func() bool {
		i, err := c.Items().Get(t.Context(), itemID(1))
		return err == nil && i.Status == api.Completed
	})
	g.open("after")
	waitEnded(t, c)
	v := cluster.Judge(t, p.Conn())
	v.AllEnded()
	v.Journal(cluster.Journal(t, g.journal))
	cluster.Report(t, v)
	for n := range 2 {
		if i := v.Items[itemID(n+1)]; len(i.Claims) != 1 || i.Status != string(api.Completed) {
			t.Errorf("item %d is %s with the claims %+v, want Completed with one claim", n+1, i.Status, i.Claims)
		}
		if wrote := cluster.Journal(t, g.journal)[itemID(n+1)]; wrote != 1 {
			t.Errorf("the function of item %d ran %d times, want once", n+1, wrote)
		}
	}
	if !e.Runs() {
		t.Errorf("the executor has ended, want it to run on: %s", e.Stderr())
	}
}

// An executor with a bad flag, bad credentials or a name in use does not start, and names the problem in one line.
func TestExecutorsThatAreRefused(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	start(p.Executor("one"))
	otherKey := tempFile(t, "other.key", strings.Repeat("5a", 32))
	if err := os.Chmod(otherKey, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		executor string
		args     []string
		status   int
		want     string // in the error
	}{
		"the credentials are those of another node":   {"two", []string{"--credentials", otherKey}, 1, "executors.key"},
		"the file with credentials is missing":        {"two", []string{"--credentials", filepath.Join(t.TempDir(), "none")}, 1, "--credentials"},
		"the name is that of the node's own executor": {"local", nil, 1, "--name"},
		"the name is invalid":                         {"Two", nil, 2, "a-z"},
		"the pool is invalid":                         {"two", []string{"--pool", "a.b"}, 2, "a-z"},
		"Python is missing":                           {"two", []string{"--python", "/no/such/python"}, 2, "Python"},
		"the name is in use":                          {"one", nil, 1, "another executor named one is alive"},
	} {
		t.Run(name, func(t *testing.T) {
			e := p.Executor(c.executor, c.args...)
			if message := e.StartError(c.status); !strings.Contains(message, c.want) {
				t.Errorf("the executor fails with %q, want %q in it", message, c.want)
			}
		})
	}
	// The first executor still works.
	c := p.Client(api.Admin)
	create(t, c, "quick", "def execute(current_user, **kwargs):\n    return 1\n")
	run, err := c.RunFunction(t.Context(), api.Call{ID: "quick", Wait: "1m"})
	if err != nil || run.Status != api.Completed || run.Executor != "one" {
		t.Errorf("a run afterwards is %+v, want one that the first executor completed: %v", run, err)
	}
}

// A client without credentials cannot publish on the subjects of executors, even from the same machine.
func TestClientCannotActAsExecutor(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	start(p.Executor("one"))
	refused := make(chan error, 16)
	nc, err := nats.Connect(p.URL, nats.Timeout(wait.Timeout), nats.Name("one"), nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { refused <- err }))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	for _, subject := range []string{"belfry.announce.one", "belfry.result.one.3", "belfry.logs.one.run_1.1", "belfry.exec.one.stored", "belfry.run.default.one"} {
		if err := nc.Publish(subject, []byte("{}")); err != nil {
			t.Fatal(err)
		}
		select {
		case err := <-refused:
			if !errors.Is(err, nats.ErrPermissionViolation) || !strings.Contains(err.Error(), subject) {
				t.Errorf("%s: got %v, want a permissions violation for this subject", subject, err)
			}
		case <-time.After(wait.Timeout):
			t.Errorf("%s: the message was accepted, want a permissions violation", subject)
		}
	}
}

// A stopped executor waits for its runs as long as --grace says. Another executor repeats a run that has not ended by
// then.
func TestAStoppedExecutorLetsRunsEndWithinItsGrace(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	c := p.Client(api.Admin)
	for _, test := range []struct {
		grace    string
		attempts int
	}{{"60s", 1}, {"0s", 2}} {
		t.Run(test.grace, func(t *testing.T) {
			pool, g := "grace-"+test.grace, newGate(t)
			e := start(p.Executor(pool+"-one", "--pool", pool, "--grace", test.grace))
			createIn(t, c, pool, pool, gateCode)
			g.createItemOf(c, test.attempts, pool, "")
			g.waitBegun(test.attempts, 1)
			idle := start(p.Executor(pool+"-idle", "--pool", "idle"))
			stopped, idleStopped, begun := make(chan error, 1), make(chan time.Duration, 1), time.Now()
			go func() { stopped <- e.Stop() }()
			go func() { _ = idle.Stop(); idleStopped <- time.Since(begun) }() // only the time matters
			usual := <-idleStopped
			if test.attempts == 1 {
				select {
				case err := <-stopped:
					t.Errorf("the executor ended with %v during the run, want it to wait: %s", err, e.Stderr())
				case <-time.After(7 * time.Second): // longer than the default grace
				}
			} else {
				if err := <-stopped; err != nil {
					t.Errorf("without grace the executor ends with %v, want exit status 0: %s", err, e.Stderr())
				}
				if took := time.Since(begun); took > usual+4500*time.Millisecond {
					t.Errorf("without grace the executor ended after %v, and one without runs after %v; want less than the default grace between them", took, usual)
				}
				start(p.Executor(pool+"-two", "--pool", pool))
				g.waitBegun(test.attempts, 2)
			}
			g.open("")
			waitEnded(t, c)
			if test.attempts == 1 {
				if err := <-stopped; err != nil {
					t.Errorf("the executor ends with %v, want exit status 0: %s", err, e.Stderr())
				}
			}
			i := cluster.Judge(t, p.Conn()).Items[itemID(test.attempts)]
			if len(i.Claims) != test.attempts || i.Status != string(api.Completed) {
				t.Errorf("the item is %s with the claims %+v, want Completed with %d", i.Status, i.Claims, test.attempts)
			}
		})
	}
}
