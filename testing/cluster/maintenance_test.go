package cluster_test

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// terminate sends SIGTERM to processes at once. The returned function waits until each has exited with status 0.
func terminate(t *testing.T, all ...*cluster.Process) (awaitExit func()) {
	t.Helper()
	for _, p := range all {
		if err := syscall.Kill(p.Pid(), syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
	}

	return func() {
		t.Helper()
		for _, p := range all {
			if err := p.Wait(wait.Timeout); err != nil {
				t.Errorf("%s ends with %v, want exit status 0\n%s", p.Name, err, p.Stderr())
			}
		}
	}
}

func (g gate) wantRanOnce(c *client.Client, item int) {
	g.t.Helper()
	var run api.Run
	wait.Until(g.t, "the run has ended", func() bool {
		var err error
		run, err = c.GetRun(wait.Context(g.t), "run_"+strings.TrimPrefix(itemID(item), "sci_"))
		return err == nil && run.Status.Final()
	})

	if begun := cluster.Journal(g.t, g.journal+".begun")[itemID(item)]; begun != 1 || run.Status != api.Completed {
		g.t.Errorf("the code of item %d began %d times and is %s, want once and Completed", item, begun, run.Status)
	}
}

func readiness(p *cluster.Process) int {
	response, err := http.Get("http://" + p.HTTP + "/readyz")
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	return response.StatusCode
}

// awaitIdleNodes returns when all nodes but one have ended their own runs, and either wait for those of others or have left.
func awaitIdleNodes(t *testing.T, nodes []*cluster.Process) {
	t.Helper()
	wait.Until(t, "the idle nodes wait or have left", func() bool {
		idle := 0
		for _, p := range nodes {
			if !p.Runs() || strings.Contains(p.Stderr(), "stops when the results of the runs in progress are stored") {
				idle++
			}
		}
		return idle >= len(nodes)-1
	})
}

// The run on a node and the run on a standalone executor outlast the idle nodes' own shutdown.
func TestAFullStopLosesNoResult(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--grace", "10m")
	m.Start()
	standalone := m.Executor("x", "--pool", "far", "--grace", "10m")
	standalone.Start()
	t.Cleanup(standalone.Kill)
	c := m.Client(api.Admin)
	g := newGate(t)
	create(t, c, "gate", gateCode)
	createIn(t, c, "far", "far", gateCode)
	g.createItem(c, 1, "")
	g.createItemOf(c, 2, "far", "far")
	g.waitBegun(1, 1)
	g.waitBegun(2, 1)

	awaitExit := terminate(t, append([]*cluster.Process{standalone}, m.Nodes...)...)
	awaitIdleNodes(t, m.Nodes)
	for _, p := range m.Nodes {
		if status := readiness(p); status == http.StatusOK {
			t.Errorf("/readyz of the stopping node %s responds %d", p.Name, status)
		}
	}
	g.createItem(c, 3, "") // accepted, and started only after the restart
	g.open("")
	g.wantRanOnce(c, 1)
	g.open("far")
	awaitExit()
	if begun := cluster.Journal(t, g.journal+".begun")[itemID(3)]; begun != 0 {
		t.Error("a run began during the shutdown")
	}

	m.Start()
	c = m.Client(api.Admin)
	for item := 1; item <= 3; item++ {
		g.wantRanOnce(c, item)
	}
	cluster.Judge(t, m.Conn())
}

func TestAStoppingNodeServesUntilItsRunsHaveEnded(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--grace", "10m")
	p.Start()
	c := p.Client(api.Admin)
	g := newGate(t)
	create(t, c, "gate", gateCode)
	g.createItem(c, 1, "")
	g.waitBegun(1, 1)

	awaitExit := terminate(t, p)
	wait.Until(t, "/readyz fails", func() bool { return readiness(p) == http.StatusServiceUnavailable })
	proxied{t: t, client: http.DefaultClient, url: "http://" + p.HTTP}.wants(http.StatusOK, "/api/user/create", `{"id":"ann"}`)
	g.createItem(c, 2, "")
	g.open("")
	awaitExit()

	p.Start()
	g.wantRanOnce(p.Client(api.Admin), 1)
	g.wantRanOnce(p.Client(api.Admin), 2)
}

func TestAStoppingExecutorKeepsItsResultUntilTheNodeIsBack(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec")
	p.Start()
	executor := p.Executor("x", "--grace", "10m")
	executor.Start()
	t.Cleanup(executor.Kill)
	c := p.Client(api.Admin)
	g := newGate(t)
	create(t, c, "gate", gateCode)
	g.createItem(c, 1, "")
	g.waitBegun(1, 1)

	p.Kill()
	awaitExit := terminate(t, executor)
	g.open("")
	wait.Until(t, "the executor waits or has left", func() bool {
		return !executor.Runs() || strings.Contains(executor.Stderr(), "stops when a leader has stored its results")
	})
	p.Start()

	awaitExit()
	g.wantRanOnce(p.Client(api.Admin), 1)
}

// hintIn returns the arguments of the last command of belfry that a text names.
func hintIn(t *testing.T, text string) []string {
	t.Helper()
	at := strings.LastIndex(text, "belfry cluster ")
	if at < 0 {
		t.Fatalf("%q names no command", text)
	}

	hint, _, _ := strings.Cut(text[at:], "\n")
	hint, _, _ = strings.Cut(hint, `"`)
	return strings.Fields(hint)[1:]
}

func TestADrainWaitsForResultsAndLastsUntilItsHintIsFollowed(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	g := newGate(t)
	create(t, c, "gate", gateCode)
	g.createItem(c, 1, "")
	g.waitBegun(1, 1)

	_, stderr, status := p.Belfry("cluster", "drain", "local", "--timeout", "1s")
	if status != 1 || !strings.Contains(stderr, "waiting for 1 run: run_") {
		t.Fatalf("a drain with a run in progress exits with %d and prints %q, want 1 and the run", status, stderr)
	}
	mustRun(t, p, hintIn(t, stderr)...)
	g.createItem(c, 2, "")
	g.waitBegun(2, 1)
	g.open("")

	hints := []func(printed string) string{
		func(printed string) string { return printed },
		func(string) string { return mustRun(t, p, "cluster", "status") },
		func(string) string { return mustRun(t, p, "run", "failures", "--overdue-after", "1ms") },
	}
	item := 2
	for _, name := range [][]string{nil, {"local"}} {
		for n, hint := range hints {
			printed := mustRun(t, p, append([]string{"cluster", "drain"}, name...)...)
			item++
			g.createItem(c, item, "")
			if n == 0 { // a drain has stored all results, and survives a crash
				p.Kill()
				p.Start()
				c = p.Client(api.Admin)
			}
			wait.Until(t, "the item says that it is drained", func() bool {
				got, err := c.Items().Get(wait.Context(t), itemID(item))
				return err == nil && got.Held != nil && got.Held.Reason == api.HeldDrained
			})

			mustRun(t, p, hintIn(t, hint(printed))...)
			g.wantRanOnce(c, item)
		}
	}
	g.wantRanOnce(c, 1)
	g.wantRanOnce(c, 2)
	cluster.Judge(t, p.Conn())
}

func TestADrainFailsIfItsExecutorIsLostWithARun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec")
	p.Start()
	executor := p.Executor("x")
	executor.Start()
	c := p.Client(api.Admin)
	g := newGate(t)
	create(t, c, "gate", gateCode)
	g.createItem(c, 1, "")
	g.waitBegun(1, 1)
	if printed := mustRun(t, p, "cluster", "drain", "--undo"); !strings.Contains(printed, "had no drain") {
		t.Errorf("an undo without a drain prints %q", printed)
	}

	failure := make(chan string, 1)
	beginDrain := func() {
		go func() {
			stdout, stderr, status := p.Belfry("cluster", "drain")
			failure <- fmt.Sprint(status, stdout, stderr)
		}()
		wait.Until(t, "the drain has begun", func() bool {
			status, err := c.ClusterStatus(wait.Context(t))
			return err == nil && status.Drained
		})
	}

	// The hint after the undo of another name ends the drain, and the waiting command asks to be repeated.
	beginDrain()
	mustRun(t, p, hintIn(t, mustRun(t, p, "cluster", "drain", "x", "--undo"))...)
	if got := <-failure; !strings.HasPrefix(got, "1") || !strings.Contains(got, "run the command again") {
		t.Errorf("the undone drain ends with %q, want status 1 and the advice to repeat it", got)
	}

	_, refusal, _ := p.Belfry("cluster", "drain", "y")
	if listed := mustRun(t, p, hintIn(t, refusal)...); !strings.Contains(listed, "\nx ") {
		t.Errorf("the hint for an unknown name prints %q, want the executor x", listed)
	}

	beginDrain()
	executor.Kill()

	if got := <-failure; !strings.HasPrefix(got, "1") || !strings.Contains(got, "was stopped or lost with 1 run: run_") {
		t.Errorf("the drain ends with %q, want status 1 and the lost run", got)
	}
	if printed := mustRun(t, p, "cluster", "drain"); !strings.Contains(printed, "all other results") {
		t.Errorf("the repeated drain prints %q, want that it does not claim all results", printed)
	}
}
