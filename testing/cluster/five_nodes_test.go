package cluster_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A cluster that has grown to five nodes survives the loss of two, and its status counts down. When both are removed,
// it keeps three copies again.
func TestFiveNodesSurviveTheLossOfTwo(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	users := &testUsers{t: t, m: m}
	users.create(3)
	m.StartOf(m.AddTo("--no-exec"), m.AddTo("--no-exec"))
	waitCopies(t, m, 5)
	loseTwo(t, m, users)

	c := m.Nodes[2].Client(api.Admin)
	lost := m.Nodes[:2]
	m.Nodes = m.Nodes[2:]
	for _, p := range lost {
		remove(t, c, p)
	}
	waitCopies(t, m, 3)
	users.create(1)
	users.checkReads()
}

// Five founders have five copies from the start. With four nodes the cluster keeps three, and the node that gave up
// its copy does not take that for damage.
func TestFiveFoundersShrinkToFour(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 5, "--no-exec")
	m.Start()
	users := &testUsers{t: t, m: m}
	users.createEverywhere(3)
	waitCopies(t, m, 5)
	for _, p := range m.Nodes {
		if strings.Contains(p.Stderr(), "another number of copies") {
			t.Errorf("the streams did not begin with five copies: %s", p.Stderr())
		}
	}
	remove(t, m.Nodes[0].Client(api.Admin), m.Nodes[4])
	m.Nodes = m.Nodes[:4]
	waitCopies(t, m, 3)
	without := m.Nodes[slices.IndexFunc(m.Nodes, func(p *cluster.Process) bool { return !exists(eventsDir(p)) })]
	users.create(1)
	wait.Until(t, "Raft has recorded that "+without.Name+" has no copy", func() bool { return users.progress()[without.Name].Log == "" })
	without.Kill()
	without.Start()
	if moved := movedAside(t, without); len(moved) > 0 {
		t.Errorf("%s moved %v aside: %s", without.Name, moved, without.Stderr())
	}
	users.checkReads()
}

// Five nodes of a former release have three users in three copies, and get five copies with the upgrade.
func TestUpgradesToFiveCopies(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 5, "--no-exec")
	loadRelease(t, releaseOfSteps, "five-nodes", m.Nodes...)

	m.Start()
	waitCopies(t, m, 5)

	users := &testUsers{t: t, m: m, ids: []string{"u0", "u1", "u2"}}
	users.checkReads()
	loseTwo(t, m, users)
}

// loseTwo kills the first two of five nodes. After each, the cluster must store, and say what it can still lose.
func loseTwo(t *testing.T, m *cluster.Members, users *testUsers) {
	t.Helper()
	for n, want := range []string{"not alive: n1; the cluster can lose 1 more", "not alive: n1, n2; if one more ends"} {
		m.Nodes[n].Kill()
		users.create(1)
		wait.Until(t, "cluster status --check fails, and says: "+want, func() bool {
			out, _, status := m.Nodes[4].Belfry("cluster", "status", "--check")
			return status == 1 && strings.Contains(out, want)
		})
	}
}

// waitCopies waits until so many nodes have a copy of each stream, and cluster status --check finds nothing.
func waitCopies(t *testing.T, m *cluster.Members, copies int) {
	t.Helper()
	c := m.Nodes[0].Client(api.Admin)
	wait.Until(t, "each stream has the right number of current copies", func() bool {
		events, outputs := 0, 0
		for _, p := range m.Nodes {
			if exists(eventsDir(p)) {
				events++
			}
			if exists(filepath.Join(eventsDir(p), "..", "BELFRY_LOGS")) {
				outputs++
			}
		}
		status, err := c.ClusterStatus(t.Context())
		return err == nil && status.Stream.Replicas == copies && status.Stream.CurrentReplicas == copies && events == copies && outputs == copies
	})
	for _, p := range m.Nodes { // the leader knows first that a stream is still being copied
		wait.Until(t, "cluster status --check succeeds at "+p.Name, func() bool {
			_, _, status := p.Belfry("cluster", "status", "--check")
			return status == 0
		})
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
