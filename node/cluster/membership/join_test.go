package membership

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Nodes join a single node one after the other, and each gets a vote.
func TestNodesThatJoinGetAVote(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 1)
	s.start("n1")
	s.expect = 0
	first := s.node("n1")
	stream, err := first.IntendStream(wait.Context(t), "a")
	noError(t, err)
	want := []string{"n1"}
	for _, name := range []string{"n2", "n3", "n4", "n5"} {
		s.addNode(name)
		s.start(name)
		want = append(want, name)
		wait.Until(t, name+" has a vote", func() bool { return slices.Equal(voters(first), want) })
	}
	s.waitMembers(want...)
	if got := s.node("n5").State().Stream; got != stream {
		t.Fatalf("n5 has the stream %+v, want %+v", got, stream)
	}
	s.kill("n1", "n2")
	s.leader()
}

// A joining node gets its vote only when it is ready. If it fails before, the cluster still tolerates the loss of
// as many members as without it.
func TestANodeThatIsNotReadyHasNoVote(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	s.addNode("n4")
	fourth, err := Start(wait.Context(t), s.config("n4"))
	noError(t, err)
	t.Cleanup(func() { fourth.shut(false) })
	noError(t, fourth.WaitLeader(wait.Context(t)))
	leader := s.leader()
	wait.Until(t, "n4 has caught up", func() bool {
		return fourth.raft.running.Load().AppliedIndex() >= leader.raft.running.Load().AppliedIndex()
	})
	if !leader.raft.isServer("n4") {
		t.Fatal("n4 did not join")
	}
	if leader.changes.readyForVote(wait.Context(t))["n4"] || leader.HasVote("n4") {
		t.Error("n4 has a vote, or is ready for one, before AskForVote")
	}
	fourth.AskForVote()
	wait.Until(t, "n4 has a vote", func() bool { return leader.HasVote("n4") })
}

// If the leader dies after it has let a node in, the next leader gives that node its vote.
func TestTheNextLeaderGivesTheVote(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	cfg := s.addNode("n4")
	leader := s.leader()
	// The leader dies after it has let n4 in, and before it gives n4 a vote.
	leader.changes.mu.Lock()
	m := cfg.Self
	m.Name, m.Raft = "n4", cfg.Addr
	_, err := leader.raft.apply(wait.Context(t), putMember{m})
	configureErr := leader.changes.configure(wait.Context(t), nil)
	leader.changes.mu.Unlock()
	noError(t, errors.Join(err, configureErr))

	if slices.Contains(voters(leader), "n4") {
		t.Fatal("n4 has a vote before it was started")
	}
	s.kill(leader.cfg.Name)
	s.start("n4")
	s.leader()
	wait.Until(t, "n4 has a vote", func() bool { return slices.Contains(voters(s.leader()), "n4") })
}

// A member starts while the others accept connections but do not answer.
func TestAMemberStartsWhileTheOthersHang(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	s.kill("n1", "n2", "n3")
	var hanging []net.Listener
	for _, name := range []string{"n2", "n3"} {
		listener, err := net.Listen("tcp", s.cfgs[name].Addr)
		noError(t, err)
		hanging = append(hanging, listener)
	}
	_, err := s.tryStart(s.config("n1"))
	noError(t, err)
	for _, listener := range hanging {
		noError(t, listener.Close())
	}
	s.start("n2", "n3")
	s.waitMembers("n1", "n2", "n3")
}

// wantRefused starts a node and wants the cluster to refuse it with this text.
func (s *setup) wantRefused(cfg Config, want string) {
	s.t.Helper()
	c, err := s.tryStart(cfg)
	if err == nil {
		err = c.WaitLeader(wait.Context(s.t))
		c.Stop()
		s.mu.Lock()
		delete(s.nodes, cfg.Name)
		s.mu.Unlock()
	}
	if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
		s.t.Fatalf("got error %v, want ErrRefused in one line with %q", err, want)
	}
}

func TestAWipedNodeIsRefusedUnderItsOldName(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	s.kill("n2")
	before := s.leader().raft.running.Load().LastIndex()
	cfg := s.config("n2")
	cfg.Dir, cfg.Self.Instance = t.TempDir(), "another"
	s.wantRefused(cfg, "node n2 belongs to this cluster with another data directory: start this one with another --name")

	// The wiped node has the old address, so the leader may have tried to replicate to it.
	store, err := openLog(filepath.Join(cfg.Dir, raftDir))
	noError(t, err)
	last, err := store.LastIndex()
	noError(t, errors.Join(err, store.Close()))
	if last > 0 || before == 0 {
		t.Fatalf("the Raft log of the wiped node ends at %d, want an empty log", last)
	}
}

// If most members come back on empty directories, the last one and the started nodes say so.
func TestMostDirectoriesLost(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	s.kill("n2", "n3")
	want := "too many nodes (n2, n3) run on empty or other data directories, so the cluster cannot continue: if they were restored as a new cluster, stop this outdated node; otherwise start them on their own directories; " + s.node("n1").Rescue()
	ctx, cancel := context.WithCancel(t.Context())
	var starts sync.WaitGroup
	defer starts.Wait()
	defer cancel()
	var waits sync.Map // what each started node waits for
	for _, name := range []string{"n2", "n3"} {
		cfg := s.config(name)
		cfg.Dir, cfg.Self.Instance = t.TempDir(), "another-of-"+name
		cfg.Waits = func(what string) { waits.Store(name, what) }
		starts.Go(func() {
			if c, err := Start(ctx, cfg); err == nil {
				c.Stop()
				t.Errorf("%s started on an empty directory", name)
			}
		})
	}
	wait.Until(t, "all nodes say that directories are lost", func() bool {
		n2, _ := waits.Load("n2")
		n3, _ := waits.Load("n3")
		waiting := "it belongs to no cluster yet: " + want
		return s.node("n1").Lost() == want && n2 == waiting && n3 == waiting
	})
}

// A cluster does not mix with another one that runs at the address of one of its members.
func TestAnotherClusterAtAMembersAddressStaysSeparate(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	s.kill("n2")
	// A new cluster of one node runs at the address of n2, under its name.
	cfg := s.config("n2")
	cfg.Dir, cfg.Join, cfg.Expect, cfg.Self.Instance = t.TempDir(), nil, 1, "another"
	log, logger := logged.New()
	cfg.Logger = logger
	other, err := s.tryStart(cfg)
	noError(t, err)
	noError(t, other.WaitLeader(wait.Context(t)))
	wait.Until(t, "Raft has tried to reach it", func() bool { return strings.Contains(log.String(), "the sender belongs to cluster") })
	if !other.IsLeader() || len(other.raft.servers()) != 1 {
		t.Fatalf("the other cluster has the members %+v, want only itself as the leader", other.raft.servers())
	}
}

func TestANodeOfAnotherClusterIsRefused(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	cfg := s.addNode("n4")
	cfg.Expect = 1
	c, err := Start(wait.Context(t), cfg)
	noError(t, err)
	noError(t, c.WaitLeader(wait.Context(t)))
	c.Stop()
	s.config("n4") // drops the listener, which is closed
	s.wantRefused(s.config("n4"), "node n4 belongs to another cluster, and two clusters cannot be merged")
	wait.Until(t, "the leader names the reason", func() bool { // a node that has just lost the lead answers "try again"
		err := s.leader().changes.admit(wait.Context(t), Member{Name: "n4", Instance: "instance-of-n4"}, "x")
		if err == nil {
			t.Fatal("a node of another cluster was admitted")
		}
		return strings.Contains(err.Error(), "another cluster")
	})
}

// A single node, as `belfry up` starts it, refuses to be joined by nodes of any release, and says why.
func TestASingleNodeCannotBeJoined(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 1)
	cfg := s.config("n1")
	cfg.Join, cfg.Expect, cfg.Bootstrap, cfg.Self = nil, 0, true, Member{}
	only, err := s.tryStart(cfg)
	noError(t, err)
	noError(t, only.WaitLeader(wait.Context(t)))
	for _, level := range []int{0, 7} {
		s.cfgs["n2"] = withRelease(s.addNode("n2"), "v1", level)
		cfg := s.config("n2")
		cfg.Expect = 0
		s.wantRefused(cfg, "node n1 at "+only.Addr()+" is a single node")
		a := only.answer(request{V: wireVersion, Ask: askJoin, Self: Member{Name: "n2", Instance: "i2", Raft: cfg.Addr}, Formats: cfg.Formats})
		if a.OK || !strings.Contains(a.Refused, "belfry cluster init") {
			t.Errorf("level %d: got answer %+v, want a refusal that names \"belfry cluster init\"", level, a)
		}
	}
	if n := len(only.raft.servers()); n != 1 || only.State().ID != "" {
		t.Errorf("got %d members and the cluster id %q, want one member and no id", n, only.State().ID)
	}
}

// A single node refuses commands from other nodes, also if they use its name.
func TestASingleNodeRefusesCommandsOfOthers(t *testing.T) {
	t.Parallel()
	only := start(t, config(t.TempDir()))
	noError(t, only.WaitLeader(wait.Context(t)))
	stream, err := only.IntendStream(wait.Context(t), "a")
	noError(t, err)
	command, err := encode(raiseLowWater{ID: stream.ID, Seq: 99})
	noError(t, err)
	a := only.answer(request{V: wireVersion, Ask: askApply, Self: only.cfg.Self, Formats: only.cfg.Formats, Command: command})
	if a.OK || !strings.Contains(a.Refused, "single node") || only.State().Stream.LowWater > 0 {
		t.Errorf("got answer %+v and stream %+v, want a refusal and an unchanged stream", a, only.State().Stream)
	}
}

// A single node refuses Raft connections, so it follows no other leader.
func TestASingleNodeFollowsNoLeader(t *testing.T) {
	t.Parallel()
	only := start(t, config(t.TempDir()))
	noError(t, only.WaitLeader(wait.Context(t)))
	for _, from := range []string{"n1", "n2"} {
		if err := only.network.admits(greeting{V: wireVersion, From: from, Formats: only.cfg.Formats}); err == nil {
			t.Errorf("a Raft connection from %s was accepted", from)
		}
	}
}

// Two nodes with the same name do not form a cluster, and the error says why.
func TestTwoNodesWithOneNameAreRefused(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 2)
	a, b := s.config("n1"), s.config("n2")
	b.Name = "n1"
	failed := make(chan error, 2)
	for _, cfg := range []Config{a, b} {
		go func() {
			_, err := s.tryStart(cfg)
			failed <- err
		}()
	}
	// The first node that sees the other fails. The second may go on to wait.
	if err := <-failed; err == nil || !strings.Contains(err.Error(), "two nodes are called n1") {
		t.Fatalf("got error %v, want one that says that two nodes are called n1", err)
	}
}

// A node and a copy of its data directory do not form a cluster, and the error says why.
func TestACopiedDirectoryIsRefused(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 2)
	a, b := s.config("n1"), s.config("n2")
	b.Self.Instance = a.Self.Instance
	failed := make(chan error, 2)
	for _, cfg := range []Config{a, b} {
		go func() {
			_, err := s.tryStart(cfg)
			failed <- err
		}()
	}
	if err := <-failed; err == nil || !strings.Contains(err.Error(), "copy of this node's data directory") {
		t.Fatalf("got error %v, want one that names the copy", err)
	}
}

// A new node that the leader does not reach at its address says so, and not that there is no leader.
func TestANodeSaysThatTheLeaderDoesNotReachIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.addNode("n4")
	cfg := s.config("n4")
	cfg.Expect, cfg.Advertise = 0, "127.254.254.254"
	waits := make(chan string, 100)
	cfg.Waits = func(what string) { waits <- what }
	_, err := s.tryStart(cfg)
	noError(t, err)
	for what := ""; !strings.Contains(what, "the leader does not reach this node at 127.254.254.254:"); {
		select {
		case what = <-waits:
		case <-time.After(testTimeout):
			t.Fatalf("the node waits for %q, want that the leader does not reach it", what)
		}
	}
}
