package cluster_test

import (
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// killWhileJoining adds a node and kills it after it has joined, but before it is ready. If it was ready before the kill,
// killWhileJoining removes it and tries again with another one.
func killWhileJoining(t *testing.T, m *cluster.Members) *cluster.Process {
	t.Helper()
	for {
		p := m.AddTo("--no-exec")
		if err := p.Begin(); err != nil {
			t.Fatal(err)
		}
		waitLogged(t, p, "this node has read the event log") // a moment before it is ready
		p.Kill()
		c, role := m.Nodes[0].Client(api.Admin), ""
		wait.Until(t, "the others know that "+p.Name+" is dead, so it gets no vote any more", func() bool {
			status, err := c.ClusterStatus(t.Context())
			at := slices.IndexFunc(status.Nodes, func(n api.NodeStatus) bool { return n.Name == p.Name && !n.Alive })
			if err != nil || at < 0 {
				return false
			}
			role = status.Nodes[at].Role
			return true
		})
		if role == api.RoleJoining {
			return p
		}
		remove(t, c, p)
	}
}

// remove removes a node that may have ended.
func remove(t *testing.T, c *client.Client, p *cluster.Process) {
	t.Helper()
	wait.Until(t, p.Name+" can be removed", func() bool {
		_, err := c.RemoveNode(t.Context(), p.Name)
		return err == nil
	})
	waitRemoved(t, c, p)
}

// A node that fails to join does not reduce the number of nodes that a cluster may lose. It never joins if its port
// is taken, and has no vote if it ends before it is ready.
func TestAFailedJoinCostsNoFaultTolerance(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	waitSettled(t, m, 3)
	c := m.Client(api.Admin)

	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	fourth := m.AddTo("--no-exec", "--http-addr", taken.Addr().String()) // overrides the address that AddTo has set
	if message, want := fourth.StartError(1), "--http-addr"; !strings.Contains(message, want) {
		t.Errorf("with a port that is taken, the node fails with %q, want %q in it", message, want)
	}
	if status, err := c.ClusterStatus(t.Context()); err != nil || len(status.Nodes) != 3 {
		t.Errorf("after the failed start the members are %+v, want 3: %v", status.Nodes, err)
	}

	killWhileJoining(t, m)
	// Kill the leader of the NATS servers: the election of the next one needs a majority of the members.
	var killed *cluster.Process
	var left []*cluster.Process
	status := newRoles(t, m).status()
	for _, p := range m.Nodes[:3] {
		if p.Name == status.Stream.MetaLeader {
			killed = p
		} else {
			left = append(left, p)
		}
	}
	killed.Kill()
	wait.Until(t, "the two remaining nodes have elected new leaders", func() bool {
		status, err := left[0].Client(api.Admin).ClusterStatus(t.Context())
		return err == nil && settled(status) && status.Leader != killed.Name &&
			status.Stream.MetaLeader != killed.Name && status.Stream.MetaLeader != ""
	})
	if _, err := c.Users().Create(wait.Context(t), api.UserInput{ID: "ada"}); err != nil {
		t.Errorf("two of three nodes cannot create a user: %v", err)
	}
	wait.Until(t, "a remaining node is ready and names the missing one", func() bool {
		status, body := readyz(t, left[0])
		return status == http.StatusOK && strings.Contains(body, killed.Name)
	})
	cluster.Report(t, cluster.Judge(t, m.Conn()))
}

// A node without a majority reports its state, the missing nodes and what to do, both while it starts and after the
// others have failed.
func TestStatusWithoutAMajority(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	first := m.Nodes[0]
	// reports waits until cluster status contains all these words.
	reports := func(what string, words ...string) {
		t.Helper()
		wait.Until(t, what, func() bool {
			out, _, status := first.Belfry("cluster", "status", "--http", first.HTTP)
			return status == 0 && !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(out, word) })
		})
	}
	if err := first.Begin(); err != nil {
		t.Fatal(err)
	}
	reports("a node that waits for others to form a cluster names them", "only node n1 has responded", m.Nodes[1].Raft, m.Nodes[2].Raft)
	if status, _ := fetch(t, first, "/healthz"); status != http.StatusOK {
		t.Errorf("while the node waits, /healthz answers %d, want 200", status)
	}
	if status, body := readyz(t, first); status != http.StatusServiceUnavailable || !strings.Contains(body, m.Nodes[2].Raft) {
		t.Errorf("while the node waits, /readyz answers %d %s, want 503 with the address %s", status, body, m.Nodes[2].Raft)
	}
	m.StartOf(m.Nodes[1:]...)
	if err := first.Ready(); err != nil {
		t.Fatal(err)
	}
	waitSettled(t, m, 3)
	m.Nodes[1].Kill()
	m.Nodes[2].Kill()
	reports("a node that has lost the others names them", "1 of 3 nodes are alive", "start n2, n3")
	first.Kill()
	if err := first.Begin(); err != nil {
		t.Fatal(err)
	}
	reports("a member that starts names the members that it waits for", "2 of 3 nodes must run", "n2 at "+m.Nodes[1].Raft, "n3 at "+m.Nodes[2].Raft)
	m.StartOf(m.Nodes[1:]...)
	if err := first.Ready(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the status has no problems", func() bool {
		status, err := first.Status(t.Context())
		return err == nil && !status.Partial && len(status.Problems) == 0
	})
}

// The status names a dead node and the command that removes it. The command also works for a node that was never
// ready.
func TestDeadNodeIsReportedAndRemoved(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	waitSettled(t, m, 3)
	c := m.Client(api.Admin)
	// reports waits until the status has a problem with this node, this text and the command that removes the node.
	reports := func(name, text string) {
		t.Helper()
		wait.Until(t, "the status says how to remove "+name, func() bool {
			status, err := c.ClusterStatus(t.Context())
			return err == nil && slices.ContainsFunc(status.Problems, func(p string) bool {
				return strings.Contains(p, name) && strings.Contains(p, text) && strings.Contains(p, "belfry cluster remove")
			})
		})
	}
	fourth := m.AddTo("--no-exec")
	fourth.Start()
	waitSettled(t, m, 4)
	fourth.Kill()
	reports(fourth.Name, "if one more ends")
	fifth := killWhileJoining(t, m)
	reports(fifth.Name, "never ready")
	for _, p := range []*cluster.Process{fourth, fifth} {
		remove(t, c, p)
	}
	wait.Until(t, "the status has no problems", func() bool {
		status, err := c.ClusterStatus(t.Context())
		return err == nil && !status.Partial && len(status.Problems) == 0
	})
}

// With the leader and another one of four nodes down, the others are not ready: without a majority they elect no leader,
// although the event stream still has two of its three copies.
func TestANodeIsNotReadyWithoutALeader(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	m.AddTo("--no-exec").Start()
	waitSettled(t, m, 4)
	moveLeadTo(t, m, m.Nodes[3]) // has no copy of the event stream
	m.Nodes[3].Kill()
	m.Nodes[2].Kill()
	for _, p := range m.Nodes[:2] {
		wait.Until(t, p.Name+" is not ready, and reports that there is no leader", func() bool {
			status, body := readyz(t, p)
			return status == http.StatusServiceUnavailable && strings.Contains(body, "the cluster has no leader")
		})
	}
	m.Nodes[2].Start()
	wait.Until(t, "with three of four nodes n1 is ready", func() bool {
		status, _ := readyz(t, m.Nodes[0])
		return status == http.StatusOK
	})
}
