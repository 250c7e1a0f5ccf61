package leader_test

import (
	"slices"
	"testing"
	"time"
)

func TestFellSilentNamesOnlyRecentUnplannedSilence(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3", "n4", "n5"}, func(t *testing.T, cluster *testCluster) {
		cluster.nodes["n3"].kill()
		time.Sleep(time.Minute)

		cluster.nodes["n4"].kill()
		_ = cluster.nodes["n5"].Leave(t.Context())
		time.Sleep(beat)
		cluster.nodes["n5"].kill()
		time.Sleep(timeout + beat)

		if got := cluster.nodes["n1"].FellSilent(time.Minute); !slices.Equal(got, []string{"n4"}) {
			t.Errorf("got %q, want n4", got)
		}
	})
}
