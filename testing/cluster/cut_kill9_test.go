package cluster_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/releases"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// trapCode kills its process at a step of a cut, if it can remove the file of that step. A commit is stored by then.
const trapCode = `type trap struct {
	eventlog.Log
	dir string
}

func (p trap) at(step string) {
	if os.Remove(p.dir+"/../../kill-at-"+step) == nil {
		self, _ := os.FindProcess(os.Getpid())
		_ = self.Kill()
		select {}
	}
}

func (p trap) Append(ctx context.Context, node string, after uint64, id string, body []byte) error {
	if err := p.Log.Append(ctx, node, after, id, body); err != nil {
		return err
	}
	events, _ := eventlog.Decode(body)
	restated := 0
	for _, e := range events {
		if verb := string(e.Type()); e.Entity == eventlog.EntityHistory {
			p.at(verb[len("belfry.history."):])
		}
		if _, is := e.Data.(*eventlog.HistoryRestated); is {
			restated++
		}
	}
	if restated > 50 {
		p.at("sweep")
	}
	return nil
}

func (p trap) purge(purge func(context.Context, uint64) error) func(context.Context, uint64) error {
	return func(ctx context.Context, before uint64) error {
		if info, err := p.Info(ctx); err != nil || info.FirstSeq >= before { // each new leader repeats the last purge
			return err
		}
		p.at("purge")
		err := purge(ctx, before)
		if err == nil {
			p.at("purged")
		}
		return err
	}
}

`

// laterItems are enough for a sweep of several commits.
const laterItems = 1500

// Each part has real processes with waiting runs and items that are due later. CUTS adds rounds, a cluster and releases.
func TestCuts(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const made, after = "n.scheduler = scheduler.New(cfg)", "// checkFormer returns"
	program := cluster.BuildChanged(t,
		cluster.Change{File: "node/server/init.go", Old: after, New: trapCode + after},
		cluster.Change{File: "node/server/scheduler.go", Old: made, New: "p := trap{cfg.Log, n.cfg.DataDir}; cfg.CutGrace, cfg.Log, cfg.Purge = 2e9, p, p.purge(cfg.Purge); " + made})
	parts := map[string]func(*cuts){"kills of a single node": func(c *cuts) { c.begin(1, program); c.kills(); c.backups(); c.lostFile() }}
	if os.Getenv("CUTS") != "" {
		parts["kills in a cluster"] = func(c *cuts) { c.begin(3, program); c.kills(); c.absentMember(); c.backups(); c.lostFile() }
		parts["a single node becomes a cluster"] = func(c *cuts) { c.begin(1, program); c.cut(); c.initCluster() }
		parts["an external NATS"] = (*cuts).external
		for _, from := range releases.All() {
			parts["a single node of "+from] = func(c *cuts) { c.ofRelease(from, "single", cluster.New(c.t)) }
			parts["a cluster of "+from] = func(c *cuts) { c.ofRelease(from, "cluster", cluster.NewMembers(c.t, 3).Nodes...) }
		}
	}
	for name, part := range parts {
		t.Run(name, func(t *testing.T) {
			part(&cuts{t: t, program: program, waits: &upgrade{t: t, steps: true}, journal: filepath.Join(t.TempDir(), "journal")})
		})
	}
}

// cuts is a Belfry whose history is cut.
type cuts struct {
	t                *testing.T
	program, journal string
	nodes            []*cluster.Process
	client           *client.Client
	waits            *upgrade
	items            int // that are acknowledged, and must run; item 0 is due in a year
}

// begin starts the nodes, and leaves work that waits.
func (c *cuts) begin(nodes int, program string) {
	if nodes == 1 {
		c.nodes = []*cluster.Process{cluster.New(c.t)}
	} else {
		c.nodes = cluster.NewMembers(c.t, nodes).Nodes
	}
	c.startAll(program)
	c.leaveWork()
}

func (c *cuts) leaveWork() {
	c.leaveItem()
	c.waits.beginWaits(c.nodes[0])
}

// leaveItem creates the item that is due in a year.
func (c *cuts) leaveItem() {
	create(c.t, c.client, "journal", journalCode)
	createWithRetry(c.t, c.client, 0, time.Now().AddDate(1, 0, 0), c.journal)
}

func (c *cuts) startAll(program string) {
	c.t.Helper()
	for _, p := range c.nodes {
		p.Program = program
		if err := p.Begin(); err != nil {
			c.t.Fatal(err)
		}
	}
	for _, p := range c.nodes {
		if err := p.Ready(); err != nil {
			c.t.Fatal(err)
		}
	}
	c.client = c.nodes[0].Client(api.Admin)
}

func (c *cuts) stopAll() {
	c.t.Helper()
	for _, p := range c.nodes {
		if err := p.Stop(); err != nil {
			c.t.Fatal(err)
		}
	}
}

// ask asks for a cut, and returns a function that says whether the stream is purged.
func (c *cuts) ask() (purged func() bool) {
	js := must[jetstream.JetStream](c.t)(jetstream.New(c.nodes[0].Conn()))
	asked := cluster.LastSeq(c.t, js.Conn())
	_, _ = c.client.CutHistory(wait.Context(c.t)) // a kill may come before the answer
	return func() bool {
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		stream, err := js.Stream(ctx, cluster.Stream)
		return err == nil && stream.CachedInfo().State.FirstSeq > asked
	}
}

func (c *cuts) cut() { wait.Until(c.t, "the stream is purged", c.ask()) }

// kills kills the leader at each step of a cut, while a caller creates items.
func (c *cuts) kills() {
	queueMany(c.t, c.client, laterItems, c.journal)
	ctx, stop := context.WithCancel(c.t.Context())
	var caller sync.WaitGroup
	defer caller.Wait()
	defer stop()
	caller.Go(func() {
		for ; ctx.Err() == nil && createWithRetry(c.t, c.client, c.items+1, time.Now(), c.journal); sleep(ctx, 50*time.Millisecond) {
			c.items++
		}
	})
	steps := []string{"padded", "begun", "sweep", "cut", "cleared", "purge", "purged"}
	file := func(step string) string { return filepath.Join(c.nodes[0].Dir, "..", "..", "kill-at-"+step) }
	for range setting.Number(c.t, "CUTS", 1) {
		for _, step := range steps {
			if err := os.WriteFile(file(step), nil, 0o600); err != nil {
				c.t.Fatal(err)
			}
		}
		purged, revived := c.ask(), 0
		for n, step := range steps {
			wait.Until(c.t, "a node is killed at the step "+step, func() bool {
				revived += c.revive()
				_, err := os.Stat(file(step))
				return err != nil && revived > n // the file goes a moment before the process
			})
		}
		wait.Until(c.t, "the stream is purged", purged)
		if revived += c.revive(); revived != len(steps) {
			c.t.Fatalf("%d nodes have ended, want one for each of %d steps", revived, len(steps))
		}
	}
	stop()
	caller.Wait()
	for _, p := range c.nodes {
		p.Kill()
	}
	c.startAll(c.program)
	wait.Until(c.t, "each acknowledged item has run", func() bool { return len(cluster.Journal(c.t, c.journal)) == c.items })
	wait.Until(c.t, "only the later items wait", func() bool { return wholeStatus(c.t, c.client).Items[api.Queued] == laterItems+2 })
	mustRun(c.t, c.nodes[0], "audit", "verify")
}

// revive starts the nodes that a trap has killed. The next trap may kill one before it is ready.
func (c *cuts) revive() (revived int) {
	for _, p := range c.nodes {
		if p.Runs() {
			continue
		}
		p.Kill()
		if log := p.Stderr(); strings.Contains(log, "damaged") {
			c.t.Fatalf("%s finds damage:\n%s", p.Name, log)
		}
		if err := p.Begin(); err != nil {
			c.t.Fatal(err)
		}
		revived++
	}
	return revived
}

// finish wants that the work of leaveWork ends well.
func (c *cuts) finish() {
	c.t.Helper()
	c.waits.endWaits(c.nodes[0])
	runs := cluster.Journal(c.t, c.journal)[itemID(0)]
	must[api.Item](c.t)(c.client.Items().Update(wait.Context(c.t), api.ItemInput{ID: itemID(0), RunDateTime: new(time.Now().UTC().Format(time.RFC3339Nano))}))
	wait.Until(c.t, "the later item has run", func() bool { return cluster.Journal(c.t, c.journal)[itemID(0)] == runs+1 })
	mustRun(c.t, c.nodes[0], "audit", "verify")
}
