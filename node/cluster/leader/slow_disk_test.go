package leader_test

import (
	"errors"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// disk describes a disk by its fsync now and at its worst, in milliseconds.
func disk(now, peak int64) *leader.Condition {
	return &leader.Condition{FsyncMicros: now * 1000, FsyncPeakMicros: peak * 1000, DiskSlow: now >= 100}
}

func (c *testCluster) setDisks(n1, n2, n3 *leader.Condition) {
	c.nodes["n1"].disk.Store(n1)
	c.nodes["n2"].disk.Store(n2)
	c.nodes["n3"].disk.Store(n3)
}

func TestALeaderWithASlowDisk(t *testing.T) {
	fast, slow := disk(1, 1), disk(800, 800)
	for name, c := range map[string]struct {
		n1, n2, n3 *leader.Condition
		want       string
	}{
		"hands over to a fast node":                    {slow, fast, fast, "n2"},
		"passes over another slow node":                {slow, slow, fast, "n3"},
		"prefers a fast node to a less slow one":       {slow, disk(150, 150), fast, "n3"},
		"hands over to a node that is far less slow":   {slow, slow, disk(150, 150), "n3"},
		"stays if all are slow":                        {slow, disk(300, 300), disk(500, 500), "n1"},
		"stays if it is only slower, and not slow":     {disk(40, 40), fast, fast, "n1"},
		"stays if the others were slow lately":         {slow, disk(1, 800), disk(1, 800), "n1"},
		"hands over after a milder spell on all disks": {slow, disk(1, 300), disk(1, 800), "n2"},
		"stays if the others report no speed":          {slow, nil, nil, "n1"},
		"stays if it has recovered":                    {disk(1, 800), fast, fast, "n1"},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
				cluster.setDisks(c.n1, c.n2, c.n3)
				time.Sleep(8 * time.Second)

				for range 30 {
					cluster.wantLeader(c.want)
					time.Sleep(time.Second)
				}
			})
		})
	}
}

// The nodes measure at different moments, so the leader may be the first to notice.
func TestDisksThatBecomeSlowTogetherCauseNoHandover(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		cluster.setDisks(disk(800, 800), disk(1, 1), disk(1, 1))
		time.Sleep(4 * time.Second)
		cluster.setDisks(disk(800, 800), disk(800, 800), disk(800, 800))
		time.Sleep(20 * time.Second)
		cluster.wantLeader("n1")
	})
}

// A node without the key would hand back at once.
func TestASlowLeaderPassesOverANodeWithoutTheSecretsKey(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		cluster.nodes["n2"].hasOtherKey.Store(true)
		cluster.setDisks(disk(800, 800), disk(1, 1), disk(800, 800))
		for range 80 {
			time.Sleep(beat)
			cluster.wantLeader("n1")
		}
	})
}

func TestALeaderThatLeavesPrefersAFastDisk(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		cluster.setDisks(disk(1, 1), disk(1, 800), disk(1, 1))
		time.Sleep(time.Second)

		if err := cluster.nodes["n1"].Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		cluster.wantLeader("n3")
	})
}

func TestASlowLeaderWaitsAMinuteAfterAFailedHandover(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		setFault := func(err error) { cluster.raft.update(func(*membership.State) { cluster.raft.fault = err }) }

		setFault(errors.New("the transfer has timed out"))
		cluster.setDisks(disk(800, 800), disk(1, 1), disk(1, 1))
		time.Sleep(10 * time.Second)

		setFault(nil)
		time.Sleep(50 * time.Second)
		cluster.wantLeader("n1")

		time.Sleep(10 * time.Second)
		cluster.wantLeader("n2")
	})
}
