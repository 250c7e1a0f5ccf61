package cluster_test

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// If two of three members were restored from older backups, the third keeps its newer events. It logs which copies
// are older and how to replace them. Following this advice restores everything.
func TestTwoOlderBackupsDoNotReplaceTheNewestCopy(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, together := range []bool{false, true} {
		t.Run(map[bool]string{true: "all start together", false: "the newest starts last"}[together], func(t *testing.T) {
			t.Parallel()
			m := cluster.NewMembers(t, 3, "--no-exec")
			m.Start()
			users := &testUsers{t: t, m: m}
			newest := m.Nodes[2]
			users.restoreOlder(m.Nodes[:2]...)
			before := cluster.Fingerprint(t, eventsDir(newest))
			if !together {
				m.StartOf(m.Nodes[:2]...)
			}
			for _, p := range m.Nodes {
				if p.Runs() {
					continue
				}
				if err := p.Begin(); err != nil {
					t.Fatal(err)
				}
			}
			wait.Until(t, "the member with the newest copy logs how to replace the older ones", func() bool {
				return strings.Contains(newest.Stderr(), "the copies of n1 and n2 are older than that of n3") &&
					strings.Contains(newest.Stderr(), "replace the folder nats in the data directories of n1 and n2 by a copy of that of n3")
			})
			for _, p := range m.Nodes {
				p.Kill()
			}
			if changed := cluster.Changed(before, cluster.Fingerprint(t, eventsDir(newest))); len(changed) > 0 || len(movedAside(t, newest)) > 0 {
				t.Errorf("the member changed the files %v of the newest copy, or moved it aside; want no change", changed)
			}
			for _, p := range m.Nodes[:2] { // as the log advises
				restoreNATS(t, p, filepath.Join(newest.Dir, "nats"))
			}
			m.Start()
			users.checkReads()
			users.create(1)
			stopAll(t, m)
			users.checkCopies()
		})
	}
}

// restoreOlder copies the directories of some members, creates more users, kills all members, and restores the
// copies. It tries again if the members have recorded their progress in the meantime, as Raft would then refuse the
// copies.
func (u *testUsers) restoreOlder(members ...*cluster.Process) {
	u.t.Helper()
	for {
		u.createEverywhere(5)
		had, backups := u.progress(), map[*cluster.Process]string{}
		for _, p := range members {
			backups[p] = u.t.TempDir()
			cluster.CopyRunning(u.t, backups[p], p.Dir)
		}
		u.create(60)
		for _, p := range u.m.Nodes {
			p.Kill()
		}
		if !maps.Equal(had, u.progress()) {
			u.m.Start()
			continue
		}
		for p, backup := range backups {
			if err := os.RemoveAll(p.Dir); err != nil {
				u.t.Fatal(err)
			}
			cluster.Copy(u.t, p.Dir, backup)
		}
		return
	}
}
