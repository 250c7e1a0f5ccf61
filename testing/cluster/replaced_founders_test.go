package cluster_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// A cluster starts again after all nodes that founded it were replaced.
func TestAClusterStartsWithoutItsFounders(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := newFoundersAndSuccessors(t)
	replaceFounders(t, m)
	stopAll(t, m)

	startSuccessors(t, m)
}

// The directories of such a cluster start, too, if a former release wrote them.
func TestUpgradesWithoutTheFounders(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, from := range []string{releaseOfSteps, releaseOfBackups} {
		t.Run("from "+from, func(t *testing.T) {
			t.Parallel()
			m := newFoundersAndSuccessors(t)
			loadRelease(t, from, "replaced-founders", m.Nodes[3:]...)

			startSuccessors(t, m)
		})
	}
}

// newFoundersAndSuccessors prepares three founders, and three nodes that join later.
func newFoundersAndSuccessors(t *testing.T) *cluster.Members {
	t.Helper()
	m := cluster.NewMembers(t, 3, "--no-exec")
	for range 3 {
		m.AddTo("--no-exec")
	}
	return m
}

// replaceFounders starts the founders, creates three users, and replaces the founders one by one.
func replaceFounders(t *testing.T, m *cluster.Members) {
	t.Helper()
	founders := m.Nodes[:3]
	m.StartOf(founders...)
	(&testUsers{t: t, m: m}).create(3)

	for n, successor := range m.Nodes[3:] {
		successor.Start()
		waitSettled(t, m, 4)

		remove(t, successor.Client(api.Admin), founders[n])
		founders[n].Kill()
	}
}

// startSuccessors starts the cluster without its founders. It must have their users, and store another.
func startSuccessors(t *testing.T, m *cluster.Members) {
	t.Helper()
	m.Nodes = m.Nodes[3:]
	m.Start()

	users := &testUsers{t: t, m: m, ids: []string{"u0", "u1", "u2"}}
	users.create(1)
	users.checkReads()
}
