package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/releases"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The releases that tests treat differently from later ones.
const (
	firstRelease     = "e03f9a2"
	releaseOfCluster = "1c2c33a"  // the first with executors of their own
	releaseOfSteps   = "d5bd543"  // the first with rules and steps
	releaseOfBackups = "dc8552f8" // the first with backups and rolling upgrades
)

// hasSteps says whether a commit has rules and steps. A commit that is no release counts as newer than all releases.
func hasSteps(commit string) bool { return commit != firstRelease && commit != releaseOfCluster }

// hasFormat3 says whether a commit has the data format 3, and with it backups and rolling upgrades.
func hasFormat3(commit string) bool { return hasSteps(commit) && commit != releaseOfSteps }

// requestedReleases returns the commits in UPGRADE_FROM, where "all" stands for all releases. make upgrade sets it.
func requestedReleases() []string {
	requested := os.Getenv("UPGRADE_FROM")
	if requested == "all" {
		return releases.All()
	}
	return strings.Fields(requested)
}

// releasesToRun returns the commits whose programs run beside the present one. Defaults to the last release.
func releasesToRun() []string {
	if requested := requestedReleases(); len(requested) > 0 {
		return requested
	}
	return []string{releases.Last()}
}

// forEachRollingRelease runs a test for those of releasesToRun that can form a cluster with the present program.
func forEachRollingRelease(t *testing.T, test func(t *testing.T, from string)) {
	for _, from := range releasesToRun() {
		if !hasFormat3(from) {
			continue
		}

		t.Run("from "+from, func(t *testing.T) {
			t.Parallel()
			test(t, from)
		})
	}
}

// upgradeCallers create items at the same time.
const upgradeCallers = 4

// Clusters and single nodes of former releases can be upgraded, and lose nothing. Programs with an older data format
// refuse what was upgraded.
func TestUpgrades(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, from := range releasesToRun() {
		t.Run("from "+from, func(t *testing.T) {
			t.Parallel()
			u := newUpgrade(t, from)
			if from != firstRelease {
				u.keepExecutor()
			}
			u.beginWaits(u.m.Nodes[0])
			if u.format3 {
				u.restoreCluster(u.backUp(u.m.Nodes[0]))
				u.oneByOne()
			} else {
				u.allTogether()
			}
			u.endWaits(u.m.Nodes[1])
			u.check()
			u.single()
		})
	}
}

// upgrade is a cluster of three nodes that begin with a former release.
type upgrade struct {
	t       *testing.T
	m       *cluster.Members
	before  string // the program of the former release
	steps   bool   // it has rules and steps
	format3 bool   // see hasFormat3
	created atomic.Int64
	// executor is one of the former release, or nil.
	executor *cluster.Process
}

func newUpgrade(t *testing.T, from string) *upgrade {
	t.Helper()
	u := &upgrade{t: t, before: cluster.Release(t, from), steps: hasSteps(from), format3: hasFormat3(from), m: cluster.NewMembers(t, 3)}
	for _, p := range u.m.Nodes {
		p.Program = u.before
	}
	u.m.Start()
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
	u.executor = u.m.Executor("old", "--pool", "old")
	u.executor.Program = u.before
	u.executor.Start()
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
}

// allTogether tries to upgrade one node. That refuses to start, so allTogether does what its message says. It makes no
// copies, since it needs none.
func (u *upgrade) allTogether() {
	u.t.Helper()
	u.load()()
	first := u.m.Nodes[0]
	if err := first.Stop(); err != nil {
		u.t.Fatal(err)
	}
	files := cluster.Fingerprint(u.t, first.Dir)
	first.Program = ""
	if message := first.StartError(1); !strings.Contains(message, "stop all nodes, copy their data directories, and start all with the newer release") {
		u.t.Errorf("the newer node refuses with %q, want it to say what to do", message)
	}
	if changed := cluster.Changed(files, cluster.Fingerprint(u.t, first.Dir)); len(changed) > 0 {
		u.t.Errorf("the refused start has changed the data directory: %v", changed)
	}
	first.Program = u.before
	first.Start()
	u.load()()

	stopAll(u.t, u.m)
	for _, p := range u.m.Nodes {
		p.Program = ""
	}
	u.m.Start()
	u.load()()
	u.isRefused(first)
}

// isRefused wants that the former release no longer starts a node, and says why. The present one does.
func (u *upgrade) isRefused(p *cluster.Process) {
	u.t.Helper()
	if err := p.Stop(); err != nil {
		u.t.Fatal(err)
	}
	p.Program = u.before
	status := 1
	if u.steps { // since that release, 2 tells systemd that another start cannot help
		status = 2
	}
	if message := p.StartError(status); !strings.Contains(message, fmt.Sprintf("has format %d, this version of belfry knows", datadir.Format)) {
		u.t.Errorf("the former release refuses to start with %q, want it to name the format", message)
	}
	p.Program = ""
	p.Start()
}

// single upgrades a single node.
func (u *upgrade) single() {
	u.t.Helper()
	p := cluster.New(u.t)
	p.Program = u.before
	p.Start()
	mustRun(u.t, p, "function", "create", "--name", "f", "--file", tempFile(u.t, "f.py", "def execute(current_user, **kwargs):\n    return 1\n"))
	mustRun(u.t, p, "trigger", "create", "--name", "each second", "--cron", "* * * * * *", "--function", "f")
	mustRun(u.t, p, "item", "create", "--name", "a", "--at", time.Now().Add(time.Second).UTC().Format(time.RFC3339Nano), "--function", "f") // former nodes refuse --in
	u.beginWaits(p)
	if u.format3 {
		u.restoreSingle(u.backUp(p))
	}
	if err := p.Stop(); err != nil {
		u.t.Fatal(err)
	}
	p.Program = ""
	p.Start()
	if !u.format3 {
		u.isRefused(p)
	}
	u.endWaits(p)
	client := p.Client(api.Admin)
	wait.Until(u.t, "the item has run", func() bool {
		status, err := client.ClusterStatus(u.t.Context())
		return err == nil && status.Items[api.Completed] == 1
	})
	mustRun(u.t, p, "trigger", "create", "--name", "in Berlin", "--cron", "0 9 * * *", "--time-zone", "Europe/Berlin", "--function", "f")
	mustRun(u.t, p, "audit", "verify")
}

// check wants that all items have run, and that the log is sound.
func (u *upgrade) check() {
	u.t.Helper()
	client := u.m.Client(api.Admin)
	wait.Until(u.t, "all items have run", func() bool {
		status, err := client.ClusterStatus(u.t.Context())
		return err == nil && status.Items[api.Completed] == int(u.created.Load())
	})
	if u.executor != nil {
		run := must[api.Run](u.t)(client.RunFunction(u.t.Context(), api.Call{ID: "kept", Wait: "1m"}))
		if run.Status != api.Completed || run.Executor != "old" {
			u.t.Errorf("a run on the executor of the former release is %s on %q, want Completed on old", run.Status, run.Executor)
		}
		u.checkSteps(client)
	}
	for _, p := range u.m.Nodes {
		u.checkLog(p)
	}
	mustRun(u.t, u.m.Nodes[0], "audit", "verify")
	stopAll(u.t, u.m)
}

// checkSteps wants that a function with steps runs on the executor of the former release if that has steps. Else it
// waits for a newer one.
func (u *upgrade) checkSteps(client *client.Client) {
	u.t.Helper()
	code := "import valstorm\n\ndef execute(current_user, **kwargs):\n    return valstorm.step('one', int, '1')\n"
	mustRun(u.t, u.m.Nodes[0], "function", "create", "--name", "lasting", "--pool", "old", "--file", tempFile(u.t, "lasting.py", code))
	run := must[api.Run](u.t)(client.RunFunction(u.t.Context(), api.Call{ID: "lasting"}))
	if u.steps {
		if run = must[api.Run](u.t)(client.WaitRun(wait.Context(u.t), run.ID)); run.Status != api.Completed || run.Executor != "old" {
			u.t.Errorf("a run with steps is %s on %q, want Completed on old", run.Status, run.Executor)
		}
		return
	}
	later := must[api.Run](u.t)(client.RunFunction(u.t.Context(), api.Call{ID: "kept", Wait: "1m"}))
	if run = must[api.Run](u.t)(client.GetRun(u.t.Context(), run.ID)); later.Status != api.Completed || run.Status != api.Queued || run.Executor != "" {
		u.t.Errorf("a run with steps is %s on %q, and a later one without is %s; want Queued on no executor, and Completed", run.Status, run.Executor, later.Status)
	}
	start(u.m.Executor("new", "--pool", "old"))
	if run = must[api.Run](u.t)(client.WaitRun(wait.Context(u.t), run.ID)); run.Status != api.Completed || run.Executor != "new" {
		u.t.Errorf("a run with steps is %s on %q, want Completed on new", run.Status, run.Executor)
	}
}

// checkLog wants that a node has not taken the events of the other release for a damaged log.
func (u *upgrade) checkLog(p *cluster.Process) {
	u.t.Helper()
	if log := p.Stderr(); strings.Contains(log, "breaks a rule") || strings.Contains(log, "differently") {
		u.t.Errorf("%s reports a damaged log:\n%s", p.Name, log)
	}
}
