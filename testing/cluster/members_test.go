package cluster_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// waitSettled waits until the cluster has this number of nodes, all with a vote, and one of them leads.
func waitSettled(t *testing.T, m *cluster.Members, nodes int) {
	t.Helper()
	c := m.Client(api.Admin)
	wait.Until(t, "all nodes have a vote, and one leads the cluster and the event stream", func() bool {
		status, err := c.ClusterStatus(t.Context())
		return err == nil && len(status.Nodes) == nodes && settled(status) &&
			!slices.ContainsFunc(status.Nodes, func(n api.NodeStatus) bool { return n.Role == api.RoleJoining })
	})
}

// wholeStatus returns a status that is not partial. A partial one lacks the parts that a busy node did not get in time.
func wholeStatus(t *testing.T, c *client.Client) (st api.ClusterStatus) {
	t.Helper()
	wait.Until(t, "the status is whole", func() bool {
		st = must[api.ClusterStatus](t)(c.ClusterStatus(wait.Context(t)))
		return !st.Partial
	})
	return st
}

// Nodes with the same flags form one cluster. Each of them answers requests, also after one was stopped.
func TestNodesFormACluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, nodes := range []int{3, 5} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) { testCluster(t, nodes) })
	}
}

func testCluster(t *testing.T, nodes int) {
	t.Helper()
	m := cluster.NewMembers(t, nodes)
	m.Start()
	waitSettled(t, m, nodes)
	wait.Until(t, "the status names the tzdata of each node", func() bool {
		status, err := m.Client(api.Admin).ClusterStatus(t.Context())
		return err == nil && !slices.ContainsFunc(status.Nodes, func(n api.NodeStatus) bool { return n.TZData == "" })
	})
	create(t, m.Nodes[0].Client(api.Admin), "journal", journalCode)
	journal := filepath.Join(t.TempDir(), "journal")
	const items = 60
	for n := range items {
		c := m.Nodes[n%nodes].Client(api.Admin)
		if _, err := c.Items().Create(wait.Context(t), api.ItemInput{
			ID: itemID(n), Name: new(fmt.Sprint("item ", n)), RunDateTime: new("2020-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "journal"},
			Data: []byte(fmt.Sprintf(`{"item": %q, "journal": %q}`, itemID(n), journal)),
		}); err != nil {
			t.Fatal(err)
		}
	}
	waitEnded(t, m.Client(api.Admin))
	v := cluster.Judge(t, m.Conn())
	v.AllEnded()
	v.Journal(cluster.Journal(t, journal))
	cluster.Report(t, v)
	if v.Counts()["Completed"] != items {
		t.Errorf("the items ended as %v, want %d Completed", v.Counts(), items)
	}
	if err := m.Nodes[0].Stop(); err != nil {
		t.Errorf("%s ends with %v, want exit status 0: %s", m.Nodes[0].Name, err, m.Nodes[0].Stderr())
	}
	for _, p := range m.Nodes[1:] {
		if _, err := p.Client(api.Admin).Items().Get(wait.Context(t), itemID(1)); err != nil {
			t.Errorf("with one of %d nodes stopped, %s cannot read an item: %v", nodes, p.Name, err)
		}
	}
}

// Nodes that were killed, one by one or all at once, start again with all their data, in any order.
func TestMembersRestart(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.StartOf(m.Nodes[2], m.Nodes[0], m.Nodes[1])
	waitSettled(t, m, 3)
	c := m.Client(api.Admin)
	if _, err := c.Users().Create(wait.Context(t), api.UserInput{ID: "ada", Name: new("Ada")}); err != nil {
		t.Fatal(err)
	}
	m.Nodes[1].Kill()
	wait.Until(t, "without n2, n1 is ready and names n2", func() bool {
		status, body := readyz(t, m.Nodes[0])
		return status == http.StatusOK && strings.Contains(body, "not alive: n2")
	})
	m.Nodes[2].Kill()
	wait.Until(t, "without a majority n1 is not ready", func() bool {
		status, body := readyz(t, m.Nodes[0])
		return status == http.StatusServiceUnavailable && strings.Contains(body, "1 of 3 nodes are alive")
	})
	m.StartOf(m.Nodes[1], m.Nodes[2])
	waitSettled(t, m, 3)
	wait.Until(t, "n1 is ready again, without a remark", func() bool {
		status, body := readyz(t, m.Nodes[0])
		return status == http.StatusOK && strings.TrimSpace(body) == "ready"
	})
	for _, p := range m.Nodes {
		p.Kill()
	}
	m.StartOf(m.Nodes[1], m.Nodes[2], m.Nodes[0])
	waitSettled(t, m, 3)
	for _, p := range m.Nodes {
		if u, err := p.Client(api.Admin).Users().Get(wait.Context(t), "ada"); err != nil || u.Name != "Ada" {
			t.Errorf("%s returns the user %+v, want Ada: %v", p.Name, u, err)
		}
	}
	cluster.Report(t, cluster.Judge(t, m.Conn()))
}

// A node itself answers the clients that are connected to it, so they do not notice that another node hangs.
func TestNodeAnswersItsOwnClients(t *testing.T) {
	setting.Long(t)
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	waitSettled(t, m, 3)
	before := statusCalls(t, m.Nodes[0].Conn(), "belfry", 3)
	c := m.Nodes[0].Client(api.Admin)
	const calls = 30
	sendCalls := func() {
		t.Helper()
		for range calls {
			began := time.Now()
			if _, err := c.ClusterStatus(t.Context()); err != nil || time.Since(began) >= client.DefaultTimeout {
				t.Errorf("cluster.status took %s, want an answer to the first attempt, within %s: %v", time.Since(began), client.DefaultTimeout, err)
			}
		}
	}
	sendCalls()
	after := statusCalls(t, m.Nodes[0].Conn(), "belfry", 3)
	var answered []int
	for id, n := range after {
		answered = append(answered, n-before[id])
	}
	slices.Sort(answered)
	if want := []int{0, 0, calls}; !slices.Equal(answered, want) {
		t.Errorf("the nodes answered %v of the calls at n1, want %v", answered, want)
	}

	// Freeze a node that does not lead the stream: a read needs the leader.
	status := newRoles(t, m).status()
	frozen := m.Nodes[1]
	if frozen.Name == status.Stream.Leader {
		frozen = m.Nodes[2]
	}
	if err := syscall.Kill(frozen.Pid(), syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	sendCalls()
	if err := syscall.Kill(frozen.Pid(), syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
}

// statusCalls returns how many cluster.status requests each instance of the service has answered. An instance counts a
// request just after its answer, so statusCalls asks until nothing changes.
func statusCalls(t *testing.T, nc *nats.Conn, service string, instances int) map[string]int {
	t.Helper()
	var answered map[string]int
	wait.Until(t, "all instances have answered, and have counted all requests", func() bool {
		before := answered
		answered = map[string]int{}
		sub, err := nc.SubscribeSync(nc.NewRespInbox())
		if err == nil {
			err = nc.PublishRequest("$SRV.STATS."+service, sub.Subject, nil)
		}
		for len(answered) < instances && err == nil {
			var msg *nats.Msg
			if msg, err = sub.NextMsg(time.Second); err != nil {
				break // an instance is not yet known everywhere
			}
			var stats micro.Stats
			if err := json.Unmarshal(msg.Data, &stats); err != nil {
				t.Fatal(err)
			}
			answered[stats.ID] = 0
			for _, e := range stats.Endpoints {
				if strings.HasPrefix(e.Name, "cluster-status") {
					answered[stats.ID] += e.NumRequests
				}
			}
		}
		return err == nil && maps.Equal(before, answered)
	})
	return answered
}

// A leader that is stopped hands over before it waits for its runs, so the cluster has a leader
// meanwhile.
func TestStoppedLeaderHandsOverFirst(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--slots", "2", "--grace", "60s")
	m.Start()
	r := newRoles(t, m)
	r.waitSettled()
	g := newGate(t)
	create(t, m.Client(api.Admin), "gate", gateCode)
	const runs = 6 // fills all slots, so the leader has runs of its own
	for n := range runs {
		g.createItem(m.Client(api.Admin), n, "")
	}
	for n := range runs {
		g.waitBegun(n, 1)
	}
	p := r.leader()
	var its api.Run // a run of the leader, for which it waits
	for n := range runs {
		run, err := r.c.GetRun(wait.Context(t), "run_"+strings.TrimPrefix(itemID(n), "sci_"))
		if err != nil {
			t.Fatal(err)
		}
		if run.Executor == p.Name {
			its = run
		}
	}
	if err := syscall.Kill(p.Pid(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "another node leads", func() bool { return r.status().Leader != p.Name })
	if now, err := r.c.GetRun(wait.Context(t), its.ID); err != nil || now.Status != api.Processing || now.Executor != p.Name || now.Attempt != its.Attempt {
		t.Errorf("after the hand-over the run %s is %+v, want the same attempt in Processing: %v", its.ID, now, err)
	}
	g.open("")
	if err := p.Wait(wait.Timeout); err != nil {
		t.Errorf("the old leader ends with %v, want exit status 0: %s", err, p.Stderr())
	}
	waitEnded(t, m.Client(api.Admin))
	cluster.Judge(t, m.Conn())
}
