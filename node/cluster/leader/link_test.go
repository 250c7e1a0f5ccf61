package leader_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

var threeNodes = []string{"n1", "n2", "n3"}

func TestALeaderThatMissesANodeHandsOverToOneThatHearsAll(t *testing.T) {
	runCluster(t, threeNodes, func(t *testing.T, c *testCluster) {
		c.bus.cutLink("n1", "n2")

		time.Sleep(3 * time.Second)
		c.wantLeader("n3")
		if got := c.nodes["n2"].Status().Unreachable; !slices.Equal(got, []string{"n1"}) {
			t.Errorf("n2 cannot reach %v, want n1", got)
		}

		time.Sleep(time.Minute)
		c.wantLeader("n3")
	})
}

func TestADeadNodeIsNoCutLink(t *testing.T) {
	runCluster(t, threeNodes, func(t *testing.T, c *testCluster) {
		c.nodes["n2"].kill()

		for range 40 {
			time.Sleep(beat)
			c.wantLeader("n1")
			if got := c.nodes["n1"].Status().Unreachable; len(got) > 0 {
				t.Fatalf("n1 cannot reach %v, want none", got)
			}
		}
	})
}

// Raft still reaches the leader, so it elects no other one.
func TestAnIsolatedLeaderResigns(t *testing.T) {
	runCluster(t, threeNodes, func(t *testing.T, c *testCluster) {
		c.nodes["n1"].cutOff.Store(true)
		time.Sleep(timeout)
		c.nodes["n1"].isolated.Store(true)

		time.Sleep(3 * time.Second)
		c.wantLeader("n2")
	})
}

// Each attempt stops the decisions of the leader for a moment.
func TestAFailedHandoverIsRetriedWithBackoff(t *testing.T) {
	runCluster(t, threeNodes, func(t *testing.T, c *testCluster) {
		c.raft.mu.Lock()
		c.raft.fault = errors.New("no answer")
		c.raft.mu.Unlock()
		c.bus.cutLink("n1", "n2")

		time.Sleep(time.Minute)
		c.wantLeader("n1")
		if attempts := strings.Count(c.logged.String(), "no other node takes over"); attempts != 4 {
			t.Errorf("n1 has tried %d times in a minute, want 4", attempts)
		}
	})
}
