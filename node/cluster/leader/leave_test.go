package leader_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// When a leader has left, another node decides already, so that callers need not wait.
func TestALeaderHandsOverBeforeItStops(t *testing.T) {
	for name, given := range map[string]func(*testCluster){
		"it leads":                      func(*testCluster) {},
		"another node was just elected": func(c *testCluster) { _ = c.nodes["n1"].Transfer(c.t.Context(), "n2") },
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
				given(cluster)
				if err := cluster.nodes["n1"].Leave(t.Context()); err != nil {
					t.Error(err)
				}
				cluster.wantLeader("n2")
			})
		})
	}
}

func TestANodeWithNothingToHandOverLeavesAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		nodes []string
		leave string
	}{
		"another node leads": {[]string{"n1", "n2"}, "n2"},
		"it is the last one": {[]string{"n1"}, "n1"},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, c.nodes, func(t *testing.T, cluster *testCluster) {
				cluster.raft.update(func(*membership.State) { cluster.raft.fault = membership.ErrUnknownOutcome })
				began := time.Now()
				if err := cluster.nodes[c.leave].Leave(t.Context()); err != nil || time.Since(began) > 0 {
					t.Errorf("Leave took %s and returned %v, want no time and no error", time.Since(began), err)
				}
				cluster.wantLeader("n1")
			})
		})
	}
}

// A heartbeat that was being prepared when a node began to leave does not make that node a candidate again.
func TestANodeThatLeavesDoesNotGetTheLead(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		cluster.nodes["n2"].readyDelay.Store(int64(beat / 5))
		time.Sleep(beat) // now n2 prepares a heartbeat, or has just sent it
		for _, name := range []string{"n2", "n1"} {
			if err := cluster.nodes[name].Leave(t.Context()); err != nil {
				t.Error(err)
			}
			time.Sleep(beat / 5)
		}
		cluster.wantLeader("n3")
	})
}

// A node whose scheduler has failed learns of no other leader. So it hands over, and does not wait for one.
func TestAFailedLeaderLeavesAtOnce(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		n1, began := cluster.nodes["n1"], time.Now()
		n1.scheduler.Fail(errors.New("its log is gone"))
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		if err := n1.Leave(ctx); err != nil || time.Since(began) > beat {
			t.Errorf("Leave took %s and returned %v, want at most a heartbeat and no error", time.Since(began), err)
		}
		n1.stop()
		time.Sleep(beat)
		cluster.wantLeader("n2")
	})
}

func TestLeaveEndsWithItsContext(t *testing.T) {
	runCluster(t, []string{"n1", "n2"}, func(t *testing.T, cluster *testCluster) {
		cluster.nodes["n2"].scheduler.Fail(errors.New("its log is gone")) // it is elected, and cannot decide
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		if err := cluster.nodes["n1"].Leave(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Leave returned %v, want the error of its context", err)
		}
	})
}

// A node whose admission is not known yet does not count as removed.
func TestARemovedNodeEnds(t *testing.T) {
	runCluster(t, []string{"n1", "n2"}, func(t *testing.T, cluster *testCluster) {
		n2, n3 := cluster.nodes["n2"], cluster.start("n3", 0)
		cluster.raft.update(func(s *membership.State) { s.Members = map[string]membership.Member{"n1": {Name: "n1"}} })
		time.Sleep(2 * beat)
		select {
		case <-n2.Done():
		default:
			t.Error("n2 goes on after its removal")
		}
		if err := n2.Err(); !errors.Is(err, leader.ErrRemoved) || n3.Err() != nil {
			t.Errorf("n2 and n3 have the errors %v and %v, want ErrRemoved and none", err, n3.Err())
		}
	})
}
