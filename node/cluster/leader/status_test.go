package leader_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// All nodes learn within a heartbeat what is wrong with another one, and that it is well again.
func TestTheStatusShowsAllNodes(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3", "n4", "n5"}, func(t *testing.T, cluster *testCluster) {
		cluster.nodes["n4"].kill()
		_ = cluster.nodes["n5"].Leave(t.Context())
		time.Sleep(timeout)
		for _, full := range []bool{true, false} {
			cluster.nodes["n3"].diskFull.Store(full)
			time.Sleep(beat + time.Millisecond)
			want := leader.Status{Nodes: []leader.NodeStatus{
				{Name: "n1", Alive: true}, {Name: "n2", Alive: true}, {Name: "n3", Alive: true, Condition: cluster.nodes["n3"].condition()},
				{Name: "n4"}, {Name: "n5", Alive: true, Leaving: true},
			}}
			for _, name := range []string{"n1", "n3"} {
				if got := cluster.nodes[name].Status(); !reflect.DeepEqual(got, want) {
					t.Errorf("%s has the status %+v, want %+v", name, got, want)
				}
			}
		}
	})
}

// The status says that no node leads, but only when an election would have ended. A node that led and has started again
// does not lead.
func TestTheStatusSaysThatNoNodeLeads(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3", "n4", "n5"}, func(t *testing.T, cluster *testCluster) {
		n5 := cluster.nodes["n5"]
		for _, name := range []string{"n4", "n3", "n2", "n1"} {
			cluster.nodes[name].kill()
		}
		for _, c := range []struct {
			then  string
			start string
			after time.Duration
			want  bool
		}{
			{"the leader has just died", "", 5 * time.Second, false},
			{"the leader is dead", "", 5 * time.Second, true},
			{"it has started again, without a majority", "n1", time.Minute, true},
			{"a majority has elected a leader", "n2", 2 * time.Second, false},
		} {
			if c.start != "" {
				cluster.start(c.start, 0)
			}
			time.Sleep(c.after)
			if got := n5.Status().Leaderless; got != c.want {
				t.Errorf("%s: Leaderless is %t, want %t", c.then, got, c.want)
			}
		}
	})
}

// A node that is cut off does not report the others as dead.
func TestANodeThatWasCutOffReportsNoOther(t *testing.T) {
	for _, d := range []time.Duration{time.Second, timeout, 5 * time.Minute} {
		t.Run(d.String(), func(t *testing.T) {
			runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
				n3 := cluster.nodes["n3"]
				n3.cutOff.Store(true)
				time.Sleep(d)
				if n3.Status().Leaderless {
					t.Error("n3 says that no node leads")
				}
				n3.cutOff.Store(false)
				time.Sleep(10 * time.Second)
				for _, line := range cluster.logged.With("does not answer") {
					if !strings.Contains(line, "node=n3") {
						t.Errorf("n3 has logged %s", line)
					}
				}
			})
		})
	}
}

// The log says when a node ends, starts again and is removed.
func TestChangesOfNodesAreLogged(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		for _, c := range []struct {
			do   func(n3 *member)
			want string
		}{
			{(*member).kill, "a node does not answer"},
			{func(*member) { cluster.start("n3", 0) }, "a node answers again"},
			{func(n3 *member) { _ = n3.Leave(t.Context()); n3.stop() }, "a node was stopped"},
			{func(*member) { cluster.raft.update(func(s *membership.State) { delete(s.Members, "n3") }) }, "a node is no longer a member"},
		} {
			cluster.logged.Take()
			c.do(cluster.nodes["n3"])
			time.Sleep(10 * time.Second)
			if got := cluster.logged.Above(); len(got) != 2 || !strings.Contains(got[0], c.want) || !strings.Contains(got[1], c.want) {
				t.Errorf("the log says %q, want %q from n1 and n2", got, c.want)
			}
		}
	})
}

// A new member that does not answer is logged only after some seconds, since it may still start.
func TestANewMemberHasTimeToStart(t *testing.T) {
	runCluster(t, []string{"n1"}, func(t *testing.T, cluster *testCluster) {
		cluster.raft.update(func(s *membership.State) { s.Members["n2"] = membership.Member{Name: "n2"} })
		for _, logged := range []bool{false, true} {
			time.Sleep(10 * time.Second)
			if got := len(cluster.logged.With("does not answer")) > 0; got != logged {
				t.Errorf("n2 is logged: %t, want %t", got, logged)
			}
		}
	})
}
