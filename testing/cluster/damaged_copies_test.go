package cluster_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/api"
	raft "github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A node does not start on a copy of a member's data directory while the member runs. Otherwise it takes the member's
// place, and the others give it what it lacks.
func TestACopyOfAMember(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	waitSettled(t, m, 3)
	original := m.Nodes[1]
	copied := m.CopyOf(original)
	for _, when := range []string{"the member has run on since the copy", "the member has restarted since the copy"} {
		message, want := copied.StartError(1), "node n2 runs already, at "+original.Raft
		if !strings.Contains(message, want) {
			t.Errorf("%s: the copy fails with %q, want %q", when, message, want)
		}
		if err := original.Stop(); err != nil {
			t.Fatalf("%s: stop the member: %v", when, err)
		}
		original.Start()
		waitSettled(t, m, 3)
	}
	if _, err := original.Client(api.Admin).Users().Create(wait.Context(t), api.UserInput{ID: "ada"}); err != nil {
		t.Fatal(err)
	}
	original.Kill()
	copied.Start()
	if _, err := copied.Client(api.Admin).Users().Get(wait.Context(t), "ada"); err != nil {
		t.Errorf("the copy has taken the member's place, and lacks a user that was created since: %v", err)
	}
	if message, want := original.StartError(1), "node n2 runs already, at "+copied.Raft; !strings.Contains(message, want) {
		t.Errorf("while the copy runs, the original fails with %q, want %q", message, want)
	}
}

// testUsers creates users and checks that no member loses one. It uses users because their events need no executor.
type testUsers struct {
	t   *testing.T
	m   *cluster.Members
	ids []string // of the acknowledged users
}

// createEverywhere creates users, and waits until Raft has recorded that each member holds them.
func (u *testUsers) createEverywhere(n int) {
	u.t.Helper()
	u.create(n)
	last := cluster.LastSeq(u.t, u.m.Conn())
	wait.Until(u.t, "Raft has recorded that each member has all messages", func() bool {
		for _, had := range u.progress() {
			if had.Entry < last { // each message is an entry of the servers' Raft group, which has other entries, too
				return false
			}
		}
		return true
	})
}

// create creates users.
func (u *testUsers) create(n int) {
	u.t.Helper()
	c := u.m.Client(api.Admin)
	for range n {
		id := fmt.Sprintf("u%d", len(u.ids))
		wait.Until(u.t, "the user is created", func() bool {
			_, err := c.Users().Create(u.t.Context(), api.UserInput{ID: id, Name: new(strings.Repeat(id+" ", 20))})
			return err == nil || strings.Contains(err.Error(), string(api.AlreadyExists))
		})
		u.ids = append(u.ids, id)
	}
}

// progress returns the progress of each member, as Raft has recorded it.
func (u *testUsers) progress() map[string]raft.Progress {
	u.t.Helper()
	var state raft.State
	wait.Until(u.t, "a copy of Raft's store can be read", func() bool { // a copy is unreadable if the node writes meanwhile
		dir := u.t.TempDir()
		err := os.CopyFS(filepath.Join(dir, "raft"), os.DirFS(filepath.Join(u.m.Nodes[0].Dir, "raft")))
		if err == nil {
			state, err = raft.StoredState(dir)
		}
		return err == nil && len(state.Progress) == len(u.m.Nodes)
	})
	return state.Progress
}

// checkReads checks that each member returns all users.
func (u *testUsers) checkReads() {
	u.t.Helper()
	for _, p := range u.m.Nodes {
		c := p.Client(api.Admin)
		for _, id := range u.ids {
			if _, err := c.Users().Get(wait.Context(u.t), id); err != nil {
				u.t.Errorf("%s does not return user %s: %v", p.Name, id, err)
			}
		}
	}
}

// eventsDir returns the folder in which a member keeps its copy of the event stream.
func eventsDir(p *cluster.Process) string {
	return filepath.Join(p.Dir, "nats", "jetstream", "BELFRY", "streams", cluster.Stream)
}

// checkCopies checks that each stopped member has a complete and undamaged copy of the event stream.
func (u *testUsers) checkCopies() {
	u.t.Helper()
	for _, p := range u.m.Nodes {
		found, err := blocks.Check(u.t.Context(), eventsDir(p))
		if err != nil || found.Fault != nil || found.FirstSeq != 1 || found.LastSeq < uint64(len(u.ids)) {
			u.t.Errorf("the copy of %s has the sequences %d to %d, want 1 to at least %d; damage: %v, error: %v",
				p.Name, found.FirstSeq, found.LastSeq, len(u.ids), found.Fault, err)
		}
	}
}

// movedAside returns the damaged copies that a member has moved aside.
func movedAside(t *testing.T, p *cluster.Process) []string {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(p.Dir, "nats.damaged-*"))
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// firstBlock returns the first file with messages in a member's copy.
func firstBlock(t *testing.T, p *cluster.Process) string {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(eventsDir(p), "msgs", "*.blk"))
	if err != nil || len(all) == 0 {
		t.Fatalf("%s has no files with messages: %v; its log: %s", p.Name, err, p.Stderr())
	}
	return all[0]
}

func editFile(t *testing.T, file string, change func([]byte) []byte) {
	t.Helper()
	content, err := os.ReadFile(file)
	if err == nil {
		err = os.WriteFile(file, change(content), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// A member with a damaged copy of the event stream moves it aside and gets a new one from the others before it is
// ready. Each member has a different damage, and starts once while the others run and once together with them.
func TestDamagedCopyIsReplacedFromTheOthers(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	users := &testUsers{t: t, m: m}
	users.createEverywhere(20)
	yesterday := t.TempDir()
	stopAll(t, m)
	cluster.Copy(t, yesterday, filepath.Join(m.Nodes[2].Dir, "nats"))
	m.Start()
	for _, p := range m.Nodes {
		if moved := movedAside(t, p); len(moved) > 0 {
			t.Errorf("%s moved an undamaged copy aside: %s", p.Name, p.Stderr())
		}
	}
	users.createEverywhere(20)
	for n, harm := range []struct {
		name string
		do   func(p *cluster.Process)
	}{
		{"a flipped bit", func(p *cluster.Process) {
			editFile(t, firstBlock(t, p), func(b []byte) []byte { b[len(b)/2] ^= 1; return b })
		}},
		{"a lost file", func(p *cluster.Process) {
			if err := os.Remove(firstBlock(t, p)); err != nil {
				t.Fatal(err)
			}
		}},
		{"an older copy", func(p *cluster.Process) { restoreNATS(t, p, yesterday) }},
	} {
		p := m.Nodes[n]
		for _, together := range []bool{false, true} {
			if together {
				stopAll(t, m)
			} else {
				p.Kill()
			}
			before := len(movedAside(t, p))
			harm.do(p)
			if together {
				m.Start()
			} else {
				p.Start()
			}
			if after := len(movedAside(t, p)); after != before+1 {
				t.Errorf("%s on %s: %d copies were moved aside, want 1: %s", harm.name, p.Name, after-before, p.Stderr())
			}
			waitLogged(t, p, filepath.Join(p.Dir, "nats"))
			users.checkReads()
			users.createEverywhere(1)
		}
	}
	stopAll(t, m)
	users.checkCopies()
}

// stopAll stops all members with SIGTERM. n1 is the last one, so it has everything that the others stored.
func stopAll(t *testing.T, m *cluster.Members) {
	t.Helper()
	for _, p := range slices.Backward(m.Nodes) {
		if err := p.Stop(); err != nil {
			t.Errorf("%s ends with %v, want exit status 0\n%s", p.Name, err, p.Stderr())
		}
	}
}

// restoreNATS replaces the folder nats of a member by a copy of another folder.
func restoreNATS(t *testing.T, p *cluster.Process, from string) {
	t.Helper()
	to := filepath.Join(p.Dir, "nats")
	if err := os.RemoveAll(to); err != nil {
		t.Fatal(err)
	}
	cluster.Copy(t, to, from)
}

// If two of three copies are damaged, the members change none of them. Each member logs which copies are damaged and
// how to found a new cluster with the third. Following this advice restores everything.
func TestTwoDamagedCopiesAreReportedAndKept(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	users := &testUsers{t: t, m: m}
	users.createEverywhere(10)
	stopAll(t, m)
	yesterday := t.TempDir()
	cluster.Copy(t, yesterday, filepath.Join(m.Nodes[1].Dir, "nats"))
	m.Start()
	users.createEverywhere(10)
	stopAll(t, m)
	restoreNATS(t, m.Nodes[1], yesterday)
	editFile(t, firstBlock(t, m.Nodes[2]), func(b []byte) []byte { b[len(b)/2] ^= 1; return b })
	before := map[string]map[string]string{}
	for _, p := range m.Nodes {
		before[p.Name] = cluster.Fingerprint(t, eventsDir(p))
	}
	for _, p := range m.Nodes {
		if err := p.Begin(); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range m.Nodes {
		wait.Until(t, p.Name+" logs how to rescue the good copy", func() bool {
			return strings.Contains(p.Stderr(), "the copies of n2 and n3 cannot be used; n1 has the most complete one") && advisesRescue(p, m.Nodes[0])
		})
	}
	for _, p := range m.Nodes {
		_ = p.Stop() // a node that was never ready ends with an error
		if changed := cluster.Changed(before[p.Name], cluster.Fingerprint(t, eventsDir(p))); len(changed) > 0 && p != m.Nodes[0] || len(movedAside(t, p)) > 0 {
			t.Errorf("%s changed the files %v and moved %v aside, want no change", p.Name, changed, movedAside(t, p))
		}
	}
	users.rescueFrom(m.Nodes[0])
}

// After a power cut of all members, no member takes its copy for damaged. The newest events are then only in the log
// of the servers' Raft group, and not yet in the files of the stream.
func TestPowerCutOfAllMembers(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	disk, err := cluster.NewDisk(t, diskMegabytes)
	if err != nil {
		cluster.LeftOut("cluster: power loss of all members", err)
		t.Skip(err)
	}
	m := cluster.NewMembers(t, 3, "--no-exec")
	for _, p := range m.Nodes {
		p.On(disk)
	}
	m.Start()
	users := &testUsers{t: t, m: m}
	for range 2 {
		users.createEverywhere(20)
		users.create(20)
		if err := disk.Cut(m.Nodes...); err != nil {
			t.Fatal(err)
		}
		m.Start()
		for _, p := range m.Nodes {
			if moved := movedAside(t, p); len(moved) > 0 {
				t.Errorf("%s moved its copy aside: %s", p.Name, p.Stderr())
			}
		}
		users.checkReads()
	}
	stopAll(t, m)
	users.checkCopies()
}
