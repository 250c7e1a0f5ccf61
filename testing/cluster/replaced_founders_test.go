package cluster_test

import (
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// A cluster starts again after all nodes that founded it were replaced.
func TestAClusterStartsWithoutItsFounders(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	restartWithoutFounders(t, "")
}

// The directories of such a cluster start, too, if a former release wrote them.
func TestUpgradesWithoutTheFounders(t *testing.T) {
	t.Parallel()
	for _, from := range []string{releaseOfSteps, releaseOfBackups} {
		t.Run("from "+from, func(t *testing.T) {
			if !strings.Contains(os.Getenv("UPGRADE_FROM"), from) {
				t.Skip("make upgrade runs this test")
			}
			restartWithoutFounders(t, cluster.Release(t, from))
		})
	}
}

// restartWithoutFounders replaces the founders one by one, while the nodes run a program; "" is the present one. Then it
// stops all nodes, and starts them with the present program.
func restartWithoutFounders(t *testing.T, program string) {
	t.Helper()
	m := cluster.NewMembers(t, 3, "--no-exec")
	for _, p := range m.Nodes {
		p.Program = program
	}
	m.Start()
	users := &testUsers{t: t, m: m}
	users.create(3)
	for n, founder := range m.Nodes[:3] {
		joiner := m.AddTo("--no-exec")
		joiner.Program = program
		joiner.Start()
		waitSettled(t, m, 4)
		remove(t, m.Nodes[3+n].Client(api.Admin), founder)
		founder.Kill()
	}
	m.Nodes = m.Nodes[3:]
	stopAll(t, m)
	for _, p := range m.Nodes {
		p.Program = ""
	}
	m.Start()
	users.create(1)
	users.checkReads()
}
