package leader_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

// A leader whose disk is full hands over to the first node that can lead.
func TestALeaderWithAFaultHandsOver(t *testing.T) {
	for name, c := range map[string]struct {
		given func(c *testCluster, n2 *member)
		then  string
	}{
		"n2 is well":               {func(*testCluster, *member) {}, "n2"},
		"the disk of n2 is full":   {func(_ *testCluster, n2 *member) { n2.diskFull.Store(true) }, "n3"},
		"the clock of n2 is wrong": {func(_ *testCluster, n2 *member) { n2.clockAhead.Store(int64(time.Hour)) }, "n3"},
		"n2 was killed":            {func(_ *testCluster, n2 *member) { n2.kill() }, "n3"},
		"n2 stops":                 {func(c *testCluster, n2 *member) { _ = n2.Leave(c.t.Context()) }, "n3"},
		"n2 is being removed": {func(c *testCluster, _ *member) {
			c.raft.update(func(s *membership.State) { s.Leaving = map[string]bool{"n2": true} })
		}, "n3"},
		"n2 has no vote yet": {func(c *testCluster, n2 *member) {
			c.raft.update(func(*membership.State) {
				c.raft.voters = slices.DeleteFunc(c.raft.voters, func(m *member) bool { return m == n2 })
			})
		}, "n3"},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
				c.given(cluster, cluster.nodes["n2"])
				time.Sleep(5 * time.Second)
				cluster.wantLeader("n1")
				cluster.nodes["n1"].diskFull.Store(true)
				time.Sleep(2 * beat)
				cluster.wantLeader(c.then)
				if n := cluster.nodes["n1"].scheduler.LastSeq(); n != 2 {
					t.Errorf("%d leaders were elected, want n1 and %s", n, c.then)
				}
			})
		})
	}
}

// A leader with a fault is better than none.
func TestALeaderWithAFaultGoesOnWhileNoOtherNodeCanLead(t *testing.T) {
	for name, c := range map[string]struct {
		ill, well func(c *testCluster, n2 *member)
	}{
		"the other disk is full": {
			func(_ *testCluster, n2 *member) { n2.diskFull.Store(true) },
			func(_ *testCluster, n2 *member) { n2.diskFull.Store(false) },
		},
		"the transfer fails": {
			func(c *testCluster, _ *member) {
				c.raft.update(func(*membership.State) { c.raft.fault = membership.ErrUnknownOutcome })
			},
			func(c *testCluster, _ *member) { c.raft.update(func(*membership.State) { c.raft.fault = nil }) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, []string{"n1", "n2"}, func(_ *testing.T, cluster *testCluster) {
				c.ill(cluster, cluster.nodes["n2"])
				time.Sleep(2 * beat)
				cluster.nodes["n1"].diskFull.Store(true)
				time.Sleep(10 * time.Second)
				cluster.wantLeader("n1")
				c.well(cluster, cluster.nodes["n2"])
				time.Sleep(3 * beat)
				cluster.wantLeader("n2")
			})
		})
	}
}

func TestAHandoverNeedsAnotherNode(t *testing.T) {
	runCluster(t, []string{"n1"}, func(t *testing.T, cluster *testCluster) {
		n1 := cluster.nodes["n1"]
		if err := n1.HandOver(t.Context(), n1.Fit()); !errors.Is(err, membership.ErrRefused) {
			t.Errorf("HandOver returned %v, want ErrRefused", err)
		}
		cluster.wantLeader("n1")
	})
}

// After a power cut, the node that led before has started again, but it does not lead before it is elected.
func TestAStartWaitsForALeader(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		for _, m := range cluster.nodes {
			m.kill()
		}
		n1, started := cluster.start("n1", 0), make(chan error, 1)
		go func() { started <- n1.WaitLeader(t.Context()) }()
		time.Sleep(time.Minute)
		select {
		case <-started:
			t.Fatal("n1 has started without a leader")
		default:
		}
		cluster.start("n2", 0)
		if err := <-started; err != nil {
			t.Error(err)
		}
		cluster.wantLeader("n1")
	})
}

// A node that has started has compared its clock with the others, so it runs what is due if it comes to lead at once.
func TestANodeThatHasStartedCouldLead(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		for name, n := range cluster.nodes {
			if n.Status().ClockUnchecked {
				t.Errorf("%s has started, and has not compared its clock", name)
			}
		}
	})
}
