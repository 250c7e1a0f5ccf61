package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// upgradeCallers create items at the same time.
const upgradeCallers = 4

// A cluster of the last release upgrades node by node under load, and loses nothing. Its waiting runs continue, and its
// executor, its command line and its Python client work throughout.
func TestUpgradesRollFromTheLastRelease(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	u := newUpgrade(t)
	u.keepExecutor()
	u.beginWaits(u.m.Nodes[0])
	u.restoreCluster(u.backUp(u.m.Nodes[0]))

	u.oneByOne()

	u.endWaits(u.m.Nodes[1])
	u.check()
}

// upgrade is work that begins with a former release. Only a rolling upgrade has the fields from m on.
type upgrade struct {
	t     *testing.T
	steps bool // the release has rules and steps

	m       *cluster.Members
	before  string // the program of the last release
	wheel   string // its Python package
	created atomic.Int64
}

// newUpgrade starts three nodes of the last release.
func newUpgrade(t *testing.T) *upgrade {
	t.Helper()
	u := &upgrade{t: t, steps: true, before: cluster.LastRelease(t), m: cluster.NewMembers(t, 3)}
	for _, p := range u.m.Nodes {
		p.Program = u.before
	}
	u.m.Start()
	u.wheel = strings.TrimSpace(u.runBefore(u.m.Nodes[0], "sdk", t.TempDir()))

	code := tempFile(t, "f.py", "def execute(current_user, **kwargs):\n    return kwargs.get('n')\n")
	mustRun(t, u.m.Nodes[0], "function", "create", "--name", "f", "--file", code)
	mustRun(t, u.m.Nodes[0], "trigger", "create", "--name", "each second", "--cron", "* * * * * *", "--function", "f")
	return u
}

// load creates items that are due at once, until the returned function is called. That returns when the log has grown by
// UPGRADE_MESSAGES in the meantime.
func (u *upgrade) load() (end func()) {
	u.t.Helper()
	nc, client := u.m.Conn(), u.m.Client(api.Admin)
	ctx, stop := context.WithCancel(u.t.Context())
	until := cluster.LastSeq(u.t, nc) + setting.Number[uint64](u.t, "UPGRADE_MESSAGES", 100)
	var callers sync.WaitGroup
	for range upgradeCallers {
		callers.Go(func() {
			for ctx.Err() == nil {
				u.createItem(client, u.created.Add(1))
				sleep(ctx, callEvery) // else a busy machine has no time left for the node that starts
			}
		})
	}
	return func() {
		u.t.Helper()
		wait.Until(u.t, "the log grows", func() bool { return u.t.Failed() || cluster.LastSeq(u.t, nc) >= until })
		stop()
		callers.Wait()
	}
}

// createItem creates an item that is due.
func (u *upgrade) createItem(client *client.Client, n int64) {
	item := api.ItemInput{
		ID: fmt.Sprintf("sci_%020d", n), Name: new(fmt.Sprint("item ", n)), RunDateTime: new("2020-01-01T00:00:00Z"),
		Function: &api.RefInput{IDOrName: "f"}, Data: fmt.Appendf(nil, `{"n":%d}`, n),
	}
	u.repeat(func() error { _, err := client.Items().Create(u.t.Context(), item); return err })
}

// repeat sends a request until its outcome is known, since nodes on a busy machine may answer late. The codes of allowed
// refusals are no errors.
func (u *upgrade) repeat(request func() error, allowed ...api.Code) {
	for !u.t.Failed() {
		err := request()
		refused, _ := errors.AsType[*api.Error](err)
		switch {
		case err == nil || refused != nil && slices.Contains(allowed, refused.Code):
			return
		case refused == nil || refused.Code != api.Timeout && refused.Code != api.Unavailable:
			u.t.Error(err)
		}
	}
}

// keepExecutor starts an executor of the former release, which goes on during and after the upgrade.
func (u *upgrade) keepExecutor() {
	u.t.Helper()
	executor := u.m.Executor("old", "--pool", "old")
	executor.Program = u.before
	executor.Start()
	mustRun(u.t, u.m.Nodes[0], "function", "create", "--name", "kept", "--pool", "old", "--file", tempFile(u.t, "kept.py", "def execute(current_user, **kwargs):\n    return 1\n"))
}

// oneByOne upgrades node by node under load. Each release leads nodes of the other one, and one node goes back once.
func (u *upgrade) oneByOne() {
	u.t.Helper()
	const present = "" // the program of this checkout
	first := u.m.Nodes[0]
	last := u.m.Nodes[2]

	moveLeadTo(u.t, u.m, last)
	u.restartUnderLoad(first, present)

	moveLeadTo(u.t, u.m, first)
	u.restartUnderLoad(u.m.Nodes[1], present)
	mustRun(u.t, last, "audit", "verify")

	u.restartUnderLoad(first, u.before)
	u.restartUnderLoad(first, present)
	u.restartUnderLoad(last, present)
}

// restartUnderLoad stops a node and starts it with a program, while callers create items.
func (u *upgrade) restartUnderLoad(p *cluster.Process, program string) {
	u.t.Helper()
	endLoad := u.load()
	defer endLoad()

	if err := p.Stop(); err != nil {
		u.t.Fatal(err)
	}
	u.checkLog(p)

	p.Program = program
	p.Start()
	u.useFormerClients(p)
}

// runBefore runs a command of the last release against a node, and returns its output.
func (u *upgrade) runBefore(p *cluster.Process, args ...string) (out string) {
	u.t.Helper()
	wait.Until(u.t, "the cluster is available for "+strings.Join(args, " "), func() bool {
		var errs strings.Builder
		cmd := exec.CommandContext(u.t.Context(), u.before, args...)
		cmd.Env = append(os.Environ(), "BELFRY_NATS="+p.URL)
		cmd.Stderr = &errs

		printed, err := cmd.Output()
		if err != nil && !strings.HasPrefix(errs.String(), "belfry: unavailable: ") {
			u.t.Fatalf("belfry %s of the last release: %v: %s", strings.Join(args, " "), err, &errs)
		}

		out = string(printed)
		return err == nil
	})
	return out
}

// formerClientCode runs a function, and waits for its result.
const formerClientCode = `from valstorm.client import Client
run = Client().function.run(id="kept", wait="1m")
print(run["status"], run["executor"])
`

// useFormerClients runs a function on the executor of the last release, through that release's command line and Python client.
func (u *upgrade) useFormerClients(p *cluster.Process) {
	u.t.Helper()
	u.runBefore(p, "function", "run", "kept", "--wait")
	u.runBefore(p, "run", "list")
	u.runBefore(p, "cluster", "status")

	python := exec.CommandContext(u.t.Context(), "python3", "-B", "-c", formerClientCode)
	python.Env = append(os.Environ(), "PYTHONPATH="+u.wheel, "BELFRY_HTTP=http://"+p.HTTP)
	python.Stderr = u.t.Output()
	prints(u.t, python, "Completed old\n")
}

// check wants that all items have run, and that the log is sound.
func (u *upgrade) check() {
	u.t.Helper()
	client := u.m.Client(api.Admin)
	wait.Until(u.t, "all items have run", func() bool {
		status, err := client.ClusterStatus(u.t.Context())
		return err == nil && status.Items[api.Completed] == int(u.created.Load())
	})
	u.checkSteps(client)
	for _, p := range u.m.Nodes {
		u.checkLog(p)
	}
	mustRun(u.t, u.m.Nodes[0], "audit", "verify")
	stopAll(u.t, u.m)
}

// checkSteps wants that a function with steps runs on the executor of the former release.
func (u *upgrade) checkSteps(client *client.Client) {
	u.t.Helper()
	code := "import valstorm\n\ndef execute(current_user, **kwargs):\n    return valstorm.step('one', int, '1')\n"
	mustRun(u.t, u.m.Nodes[0], "function", "create", "--name", "lasting", "--pool", "old", "--file", tempFile(u.t, "lasting.py", code))
	run := must[api.Run](u.t)(client.RunFunction(u.t.Context(), api.Call{ID: "lasting"}))
	if run = must[api.Run](u.t)(client.WaitRun(wait.Context(u.t), run.ID)); run.Status != api.Completed || run.Executor != "old" {
		u.t.Errorf("a run with steps is %s on %q, want Completed on old", run.Status, run.Executor)
	}
}

// checkLog wants that a node has not taken the events of the other release for a damaged log.
func (u *upgrade) checkLog(p *cluster.Process) {
	u.t.Helper()
	if log := p.Stderr(); strings.Contains(log, "breaks a rule") || strings.Contains(log, "differently") {
		u.t.Errorf("%s reports a damaged log:\n%s", p.Name, log)
	}
}
