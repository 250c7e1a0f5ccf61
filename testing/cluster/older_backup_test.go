package cluster_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// If two of three members were restored from older backups and all start together, the third keeps its newer events. It
// logs which copies are older, and how to found a new cluster with its own. Following this advice restores everything.
func TestTwoOlderBackupsDoNotReplaceTheNewestCopy(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	users := &testUsers{t: t, m: m}
	newest := m.Nodes[2]
	users.restoreOlder(m.Nodes[:2]...)
	before := cluster.Fingerprint(t, eventsDir(newest))
	for _, p := range slices.Backward(m.Nodes) {
		if err := p.Begin(); err != nil {
			t.Fatal(err)
		}
	}
	wait.Until(t, "the member with the newest copy logs how to rescue it", func() bool {
		return strings.Contains(newest.Stderr(), "the copies of n1 and n2 are older than that of n3") && advisesRescue(newest, newest)
	})
	for _, p := range m.Nodes {
		p.Kill()
	}
	if changed := cluster.Changed(before, cluster.Fingerprint(t, eventsDir(newest))); len(changed) > 0 || len(movedAside(t, newest)) > 0 {
		t.Errorf("the member changed the files %v of the newest copy, or moved it aside; want no change", changed)
	}
	users.rescueFrom(newest)
}

// Two members go on from older copies, and store less than the third has. The third advises nothing that drops their
// writes. It keeps its copy in another folder and joins them, although its store and its Raft log are ahead.
func TestAMemberWithALongerLogParts(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for name, restart := range map[string]bool{"the others serve": false, "all start together": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := cluster.NewMembers(t, 3, "--no-exec")
			m.Start()
			users := &testUsers{t: t, m: m}
			older, longer := m.Nodes[:2], m.Nodes[2]
			users.createEverywhere(5)
			backups := []string{t.TempDir(), t.TempDir()}
			for n, p := range older {
				cluster.CopyRunning(t, backups[n], p.Dir)
			}
			users.createEverywhere(60)
			stopAll(t, m)
			for n, p := range older {
				if err := os.RemoveAll(p.Dir); err != nil {
					t.Fatal(err)
				}
				cluster.Copy(t, p.Dir, backups[n])
			}
			m.StartOf(older...)
			users.ids = users.ids[:5]
			users.create(3)
			if restart {
				stopAll(t, m)
				m.Start()
			} else {
				longer.Start()
			}
			parted, err := filepath.Glob(filepath.Join(longer.Dir, "nats.parted-*"))
			if err != nil || len(parted) != 1 {
				t.Fatalf("got the kept copies %v and error %v, want one: %s", parted, err, longer.Stderr())
			}
			waitLogged(t, longer, "belfry backup FILE --data "+parted[0])
			for _, p := range m.Nodes {
				if strings.Contains(p.Stderr(), "stop all nodes") {
					t.Errorf("%s advises to give up the cluster: %s", p.Name, p.Stderr())
				}
			}
			users.create(1)
			users.checkReads()
			if _, err := longer.Client(api.Admin).Users().Get(wait.Context(t), "u64"); !api.Is(err, api.NotFound) {
				t.Errorf("%s answers %v for a user that only its old copy has, want not_found", longer.Name, err)
			}

			longer.Kill()
			file, single := filepath.Join(t.TempDir(), "parted.tar"), cluster.New(t, "--no-exec")
			mustRun(t, longer, "backup", file, "--data", parted[0])
			mustRun(t, single, "restore", file, "--data", single.Dir)
			single.Start()
			if _, err := single.Client(api.Admin).Users().Get(wait.Context(t), "u64"); err != nil {
				t.Errorf("the backup of the kept copy lacks its last user: %v", err)
			}
		})
	}
}

// rescueFrom carries out the advice: it backs up a stopped member, and founds a new cluster. That must have all users.
func (u *testUsers) rescueFrom(p *cluster.Process) {
	u.t.Helper()
	file := filepath.Join(u.t.TempDir(), "belfry.tar")
	mustRun(u.t, p, "backup", file, "--data", p.Dir)
	u.m = cluster.NewMembers(u.t, 3, "--no-exec")
	u.m.Nodes[0].Args = []string{"--no-exec", "--restore", file}
	u.m.Start()
	u.checkReads()
	u.create(1)
	stopAll(u.t, u.m)
	u.checkCopies()
}

// advisesRescue reports whether a member has logged that a new cluster must be founded with the events of another one.
func advisesRescue(p, from *cluster.Process) bool {
	return strings.Contains(p.Stderr(), strings.ReplaceAll(membership.RescueFrom(from.Name), `"`, `\"`))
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
		u.waitForCopies()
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

// waitForCopies waits until the files of each member have all events. A create returns as soon as a majority has them.
func (u *testUsers) waitForCopies() {
	u.t.Helper()
	last := cluster.LastSeq(u.t, u.m.Conn())

	for _, p := range u.m.Nodes {
		wait.Until(u.t, "the copy of "+p.Name+" has all events", func() bool {
			found, err := blocks.Check(u.t.Context(), eventsDir(p))
			return err == nil && found.LastSeq >= last
		})
	}
}
