package cluster_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// backups restores the last backup that began during a cut, and that of a node that was killed after it.
func (c *cuts) backups() {
	during, stopped := filepath.Join(c.t.TempDir(), "during.tar"), filepath.Join(c.t.TempDir(), "stopped.tar")
	last, purged := c.nodes[len(c.nodes)-1], c.ask()
	wait.Until(c.t, "the stream is purged between two backups", func() bool {
		if _, message, status := last.Belfry("backup", during); status != 0 && !strings.Contains(message, "try again") {
			c.t.Fatal(message)
		}
		return purged()
	})
	last.Kill()
	mustRun(c.t, last, "backup", stopped, "--data", last.Dir)
	last.Start()
	for _, file := range []string{during, stopped} {
		mustRun(c.t, last, "backup", "--check", file)
		again := *c
		if len(c.nodes) == 1 {
			again.nodes = []*cluster.Process{cluster.New(c.t)}
			mustRun(c.t, last, "restore", file, "--data", again.nodes[0].Dir)
		} else {
			again.nodes = cluster.NewMembers(c.t, len(c.nodes)).Nodes
			again.nodes[1].Args = []string{"--restore", file}
		}
		again.startAll(c.program)
		mustRun(c.t, again.nodes[0], "cluster", "resume", "--overdue", "run")
		again.rebuild()
		again.finish()
		again.stopAll()
	}
}

// rebuild starts all nodes again without their stores.
func (c *cuts) rebuild() {
	c.stopAll()
	for _, p := range c.nodes {
		if err := os.RemoveAll(filepath.Join(p.Dir, datadir.StoreDir)); err != nil {
			c.t.Fatal(err)
		}
	}
	c.startAll(c.program)
}

// lostFile removes the file with the mark of the last cut. A single node refuses to start, and a member gets a new copy.
func (c *cuts) lostFile() {
	p := c.nodes[len(c.nodes)-1]
	for n := range 48 { // more than a file holds
		create(c.t, c.client, "large"+itemID(n), "def execute(current_user, **kwargs):\n    pass\n#"+strings.Repeat("x", 200_000))
	}
	if err := p.Stop(); err != nil {
		c.t.Fatal(err)
	}
	if err := os.Remove(firstBlock(c.t, p)); err != nil {
		c.t.Fatal(err)
	}
	if len(c.nodes) == 1 {
		if message := p.StartError(2); !strings.Contains(message, "the files before it are missing") {
			c.t.Errorf("the node refuses with %q, want it to name the missing files", message)
		}
		return
	}
	if p.Start(); len(movedAside(c.t, p)) != 1 {
		c.t.Errorf("%s has moved %v aside, want its copy", p.Name, movedAside(c.t, p))
	}
	c.finish()
}

// absentMember keeps a member down through two cuts. It then catches up, and keeps its copy.
func (c *cuts) absentMember() {
	absent := c.nodes[2]
	absent.Kill()
	for range 2 {
		c.items++
		createWithRetry(c.t, c.client, c.items, time.Now(), c.journal) // so a leader is elected
		c.cut()
	}
	for range 2 {
		absent.Kill()
		absent.Start()
		mustRun(c.t, absent, "audit", "verify")
	}
	if slices.ContainsFunc(c.nodes, func(p *cluster.Process) bool { return len(movedAside(c.t, p)) > 0 }) {
		c.t.Error("a member has taken its copy for damaged")
	}
}

func (c *cuts) initCluster() {
	c.stopAll()
	single := c.nodes[0]
	c.nodes = cluster.NewMembers(c.t, 3).Nodes
	c.nodes[0].InitFrom(single)
	c.startAll(c.program)
	c.nodes[0].RunAsNode()
	c.cut()
	c.rebuild()
	c.finish()
}

// external cuts the stream on an external NATS, which a new node then adopts.
func (c *cuts) external() {
	url := cluster.NewNATS(c.t, 1, cluster.JetStream).URL()
	c.nodes = cluster.NewMembersOn(c.t, url, 1).Nodes
	c.startAll(c.program)
	c.leaveWork()
	c.cut()
	c.rebuild()
	c.stopAll()
	c.nodes = cluster.NewMembersOn(c.t, url, 1, "--adopt").Nodes
	c.startAll(c.program)
	mustRun(c.t, c.nodes[0], "cluster", "resume", "--overdue", "run")
	c.finish()
}

// ofRelease opens the stored directories of a former release, limits and cuts their history, and finishes their work.
func (c *cuts) ofRelease(from, archive string, nodes ...*cluster.Process) {
	c.nodes = nodes
	c.waits.steps = hasSteps(from)
	loadRelease(c.t, from, archive, nodes...)

	c.startAll(c.program)
	c.leaveItem()
	must[api.HistoryLimits](c.t)(c.client.SetHistory(wait.Context(c.t), api.HistorySet{Keep: new(api.KeepMin)}))
	c.cut()
	c.rebuild()
	c.finish()
}
