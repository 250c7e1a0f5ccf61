package cluster_test

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// testing/internal/kubernetes has more cases, with the manifests.

func loseDirectory(t *testing.T, nodes ...*cluster.Process) {
	t.Helper()
	for _, p := range nodes {
		p.Kill()
		if err := os.RemoveAll(p.Dir); err != nil {
			t.Fatal(err)
		}
	}
}

// wantVoters checks the members at once, as the node p knows them.
func wantVoters(t *testing.T, p *cluster.Process, want ...string) {
	t.Helper()
	var voters []string
	nodes := wholeStatus(t, p.Client(api.Admin)).Nodes
	for _, node := range nodes {
		if node.Role == api.RoleLeader || node.Role == api.RoleFollower {
			voters = append(voters, node.Name)
		}
	}
	if !slices.Equal(voters, want) || len(nodes) != len(want) {
		t.Fatalf("the members are %+v, want %v, each with a vote", nodes, want)
	}
}

func TestALostMemberIsReplacedUnderItsName(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	users := &testUsers{t: t, m: m}
	users.create(3)
	lost := m.Nodes[2]

	loseDirectory(t, lost)
	if message := lost.StartError(1); !strings.Contains(message, "--replace-lost") {
		t.Errorf("an empty n3 is refused with %q, want the advice of --replace-lost", message)
	}
	lost.Args = []string{"--no-exec", "--replace-lost"}
	lost.Start()
	wantVoters(t, lost, "n1", "n2", "n3-gen2")

	twin := m.CopyOf(lost)
	loseDirectory(t, twin)
	if message := twin.StartError(1); !strings.Contains(message, "node n3-gen2 runs already") {
		t.Errorf("a second n3 is refused with %q, want that the first one runs", message)
	}

	// The next replacement is killed after its admission. The two others remove the former one, and can restart alone.
	loseDirectory(t, lost)
	if err := lost.Begin(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the replacement is admitted", func() bool {
		identity, _ := datadir.ReadIdentity(lost.Dir)
		return identity.Member
	})
	lost.Kill()
	c := m.Nodes[0].Client(api.Admin)
	wait.Until(t, "the former one is removed", func() bool { return slices.Contains(wholeStatus(t, c).Removed, "n3-gen2") })
	stopAll(t, m)
	m.StartOf(m.Nodes[:2]...)
	users.create(1)

	lost.Start()
	wantVoters(t, lost, "n1", "n2", "n3-gen3")
	users.checkReads()
	stopAll(t, m)
	users.checkCopies()
}

// With four votes, of which one is lost for good, the loss of the replacement would leave no quorum.
func TestAReplacementStoresNothingBeforeItsFormerSelfIsRemoved(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 5, "--no-exec", "--replace-lost")
	m.Start()
	users := &testUsers{t: t, m: m}
	users.create(3)

	lost := m.Nodes[:2]
	loseDirectory(t, lost...)
	for _, p := range lost {
		if err := p.Begin(); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range lost {
		wait.Until(t, "the replacement's NATS server answers", func() bool { return listens(strings.TrimPrefix(p.URL, "nats://")) })
		if removed := storedRemovals(t, p); removed[p.Name] == "" {
			t.Errorf("the replacement of %s has started its NATS server, and only %v are removed", p.Name, removed)
		}
	}
	for _, p := range lost {
		if err := p.Ready(); err != nil {
			t.Fatal(err)
		}
	}

	waitSettled(t, m, 5)
	users.checkReads()
	stopAll(t, m)
	users.checkCopies()
}

func listens(addr string) bool {
	conn, err := net.Dial("tcp", addr)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// storedRemovals returns the removed nodes in the Raft store of a running member.
func storedRemovals(t *testing.T, p *cluster.Process) map[string]string {
	t.Helper()
	var state membership.State
	wait.Until(t, "a copy of Raft's store can be read", func() bool { // a copy is unreadable if the node writes meanwhile
		dir := t.TempDir()
		err := os.CopyFS(filepath.Join(dir, "raft"), os.DirFS(filepath.Join(p.Dir, "raft")))
		if err == nil {
			state, err = membership.StoredState(dir)
		}
		return err == nil
	})
	return state.Removed
}

func TestALostMemberIsReplacedOnAnExternalNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, cluster.JetStream)
	m := cluster.NewMembersOn(t, external.URL(), 3, "--no-exec", "--replace-lost")
	m.Start()

	loseDirectory(t, m.Nodes[0])
	m.Nodes[0].Start()
	waitSettled(t, m, 3)
	wait.Until(t, "n1 is removed", func() bool { return slices.Contains(wholeStatus(t, m.Client(api.Admin)).Removed, "n1") })

	// An operator knows the node by its --name.
	if _, errs, _ := m.Nodes[1].Belfry("cluster", "remove", "n1"); !strings.Contains(errs, "use its present name, n1-gen2") {
		t.Errorf("the removal of n1 prints %q, want its present name", errs)
	}
	m.Nodes[0].Kill()
	wait.Until(t, "n1-gen2 is removed", func() bool {
		_, errs, _ := m.Nodes[1].Belfry("cluster", "remove", "n1-gen2")
		return strings.Contains(errs, "nothing is left to do")
	})

	if message := m.Nodes[0].StartError(1); !strings.Contains(message, "--replace-lost") {
		t.Errorf("the removed node is refused with %q, want advice that works with its name", message)
	}
	loseDirectory(t, m.Nodes[0])
	m.Nodes[0].Start()
}

// The other founders cannot create the streams without the lost one, and cannot remove it without the streams.
func TestAFounderThatIsLostBeforeTheStreamsExistSaysWhatToDo(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec", "--replace-lost")
	lost := m.Nodes[2]
	if err := errors.Join(m.Nodes[0].Begin(), m.Nodes[1].Begin()); err != nil {
		t.Fatal(err)
	}

	// This founder runs only Raft, so it is always lost before its NATS server starts.
	founder := must[*membership.Cluster](t)(membership.Start(t.Context(), membership.Config{
		Name: lost.Name, Addr: lost.Raft, Dir: t.TempDir(), Expect: 3, Join: []string{m.Nodes[0].Raft, m.Nodes[1].Raft, lost.Raft},
		Self: membership.Member{Instance: "lost", Cluster: lost.Addresses()[3]},
		Formats: membership.Formats{
			Events: membership.Level{Reads: eventlog.Schema(), Writes: eventlog.BaseSchema}, Executors: membership.Both(wire.Version),
		},
	}))
	founder.Stop()

	if err := lost.Begin(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the replacement says what to do", func() bool {
		out, _, _ := lost.Belfry("cluster", "status", "--http", lost.HTTP)
		return strings.Contains(out, "found it again on new data directories")
	})

	loseDirectory(t, m.Nodes...)
	m.Start()
}
