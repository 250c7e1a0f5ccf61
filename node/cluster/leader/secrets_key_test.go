package leader_test

import (
	"testing"
	"time"
)

func (m *member) secretKeys() (own, needed []string) {
	if m.hasOtherKey.Load() {
		return []string{"other"}, []string{"key"}
	}
	return []string{"key"}, []string{"key"}
}

func TestALeaderWithoutTheKeyOfSecretsHandsOver(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(_ *testing.T, cluster *testCluster) {
		for _, name := range []string{"n3", "n2", "n1"} {
			cluster.nodes[name].hasOtherKey.Store(true)
			time.Sleep(5 * time.Second)
		}
		cluster.wantLeader("n1")

		cluster.nodes["n3"].hasOtherKey.Store(false)
		time.Sleep(3 * beat)
		cluster.wantLeader("n3")

		cluster.nodes["n3"].diskFull.Store(true) // that would stop all runs
		time.Sleep(time.Minute)
		cluster.wantLeader("n1")
	})
}
