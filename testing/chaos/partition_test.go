//go:build linux

package chaos

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	// pauseMax is how long a pool may pause. Only make partitions checks it, since a busy machine takes longer.
	pauseMax = 15 * time.Second
	// partitionMin is the least length of a partition. By then the leader has given up an executor without a connection.
	partitionMin = 8 * time.Second
	// runEvery is the pause between two short runs of a pool.
	runEvery = 200 * time.Millisecond
)

// gatedCode notes the beginning of an attempt in a file, and waits until the file "open" exists beside it.
const gatedCode = `import os, time

def execute(current_user, notes=None, **kwargs):
    if notes:
        with open(notes, "a") as f:
            f.write("x")
        while not os.path.exists(os.path.join(os.path.dirname(notes), "open")):
            time.sleep(0.1)
`

// partitions are the ways to cut a cluster that n1 leads.
var partitions = []struct {
	name   string
	pairs  string
	ports  []int
	always bool // the others need PARTITION_SECONDS
}{
	{name: "a follower from its peers", pairs: "n3-n1 n3-n2"},
	{name: "the leader from its peers", pairs: "n1-n2 n1-n3", always: true},
	{name: "the leader from a follower", pairs: "n1-n3", always: true},
	{name: "a follower from the other", pairs: "n2-n3"},
	{name: "the routes of a follower", pairs: "n3-n1 n3-n2", ports: []int{routePort}},
	{name: "the routes of the leader", pairs: "n1-n2 n1-n3", ports: []int{routePort}, always: true},
	{name: "the route from the leader to a follower", pairs: "n1-n3", ports: []int{routePort}},
	{name: "Raft of a follower", pairs: "n3-n1 n3-n2", ports: []int{raftPort}},
	{name: "Raft of the leader", pairs: "n1-n2 n1-n3", ports: []int{raftPort}},
}

// Each node has the only executor of a pool, and a caller of that pool. All pools resume while the partition lasts.
func TestPartialPartitions(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	measured := time.Duration(setting.Number(t, "PARTITION_SECONDS", 0)) * time.Second

	for _, partition := range partitions {
		for _, style := range []cluster.Style{cluster.Silent, cluster.Closed} {
			if measured == 0 && (!partition.always || style != cluster.Silent) {
				continue
			}

			t.Run(fmt.Sprint(partition.name, ", ", style), func(t *testing.T) {
				t.Parallel()
				c := startPartitioned(t)
				var pools []*pool
				for _, node := range c.Nodes {
					pools = append(pools, startPool(c, node))
				}

				c.Network.Cut(style, c.links(partition.pairs, partition.ports...)...)
				cut := time.Now()
				for _, p := range pools {
					p.awaitRunAfter(cut.Add(max(measured, partitionMin)))
				}

				for _, p := range pools {
					pause := p.longestPause(cut)
					attempts := p.finishLongRun()
					t.Logf("the pool at %s paused for %.1f s; attempts of its long run: %d", p.node, pause.Seconds(), attempts)
					if measured > 0 && (pause > pauseMax || attempts != 1) {
						t.Errorf("the pool at %s: want a pause of at most %s, and one attempt", p.node, pauseMax)
					}
				}

				c.Network.Heal()
				c.lead("n1")
			})
		}
	}
}

// pool is an executor with one long run, and a caller that starts one short run after the other.
type pool struct {
	t      *testing.T
	node   string // where both are connected at first
	caller *client.Client
	long   string // the id of the long run
	notes  string // see gatedCode

	mu        sync.Mutex
	completed []time.Time // when the caller saw the end of each short run
}

func startPool(c partitioned, node *cluster.Process) *pool {
	c.t.Helper()
	name := "at-" + node.Name
	c.executorAt(node, name)
	p := &pool{t: c.t, node: node.Name, caller: c.clientOf(c.urlsFrom(node)), notes: filepath.Join(c.t.TempDir(), "notes")}

	function, err := p.caller.Functions().Create(wait.Context(c.t), api.FunctionInput{Name: &name, Pool: &name, Code: new(gatedCode)})
	if err != nil {
		c.t.Fatal(err)
	}
	long, err := p.caller.RunFunction(wait.Context(c.t), api.Call{ID: function.ID, Data: jsontext.Value(fmt.Sprintf(`{"notes":%q}`, p.notes))})
	if err != nil {
		c.t.Fatal(err)
	}
	p.long = long.ID
	wait.Until(c.t, "the long run has begun", func() bool { return p.attempts() > 0 })

	var calling sync.WaitGroup
	calling.Go(func() { p.call(c.t.Context(), function.ID) })
	c.t.Cleanup(calling.Wait)

	p.awaitRunAfter(time.Now())
	return p
}

func (p *pool) call(ctx context.Context, function string) {
	for ; ctx.Err() == nil; time.Sleep(runEvery) {
		run, err := p.caller.RunFunction(ctx, api.Call{ID: function})
		if err == nil {
			run, err = p.caller.WaitRun(ctx, run.ID)
		}
		if err != nil || run.Status != api.Completed {
			continue
		}

		p.mu.Lock()
		p.completed = append(p.completed, time.Now())
		p.mu.Unlock()
	}
}

func (p *pool) awaitRunAfter(moment time.Time) {
	p.t.Helper()
	wait.Until(p.t, "the pool at "+p.node+" completes a run", func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return len(p.completed) > 0 && p.completed[len(p.completed)-1].After(moment)
	})
}

// longestPause returns the longest time without a completed run, since a moment.
func (p *pool) longestPause(since time.Time) (longest time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, at := range p.completed {
		if at.After(since) {
			longest = max(longest, at.Sub(since))
			since = at
		}
	}
	return longest
}

// finishLongRun lets the long run end, and returns how often its code has begun.
func (p *pool) finishLongRun() int {
	p.t.Helper()
	if err := os.WriteFile(filepath.Join(filepath.Dir(p.notes), "open"), nil, 0o644); err != nil {
		p.t.Fatal(err)
	}

	run, err := p.caller.WaitRun(wait.Context(p.t), p.long)
	if err != nil || run.Status != api.Completed {
		p.t.Errorf("the long run at %s is %s, %v; want it completed", p.node, run.Status, err)
	}
	return p.attempts()
}

func (p *pool) attempts() int {
	notes, _ := os.ReadFile(p.notes) // it is missing before the first attempt
	return len(notes)
}
