package membership

import (
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The first node of a cluster learns that it was removed, although the others could not reach it.
func TestTheFirstNodeLearnsOfItsRemoval(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 1).withLongHeartbeat()
	s.start("n1")
	s.expect = 0
	for _, name := range []string{"n2", "n3"} {
		s.addNode(name)
		s.start(name)
	}
	s.waitMembers("n1", "n2", "n3")
	first := s.node("n1")
	wait.Until(t, "another node leads", func() bool {
		if first.IsLeader() {
			_ = first.Transfer(wait.Context(t), "")
		}
		return s.leader() != first
	})
	first.port.close() // others no longer reach it, but it reaches them
	wait.Until(t, "another node removes n1", func() bool {
		for _, c := range []*Cluster{s.node("n2"), s.node("n3")} {
			if c.BeginRemoval(wait.Context(t), "n1") == nil && c.EndRemoval(wait.Context(t), "n1") == nil {
				return true
			}
		}
		return false
	})
	wait.Until(t, "n1 knows that it was removed", func() bool { return errors.Is(first.Expulsion(), ErrRefused) })
}

// A single node that moved does not ask the node at its old address to let it in, so that node cannot expel it.
func TestASingleNodeThatMovedAsksNobodyToJoin(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 1)
	s.start("n1")
	s.kill("n1")
	old, err := net.Listen("tcp", s.cfgs["n1"].Addr)
	noError(t, err)
	var asked atomic.Int64
	p := newPort(old, old.Addr().String(), Config{Logger: slog.New(slog.DiscardHandler)})
	p.serve(func(greeting) error { return nil }, func(q request) response {
		if q.Ask != askHello {
			asked.Add(1)
		}
		return response{V: wireVersion + 1}
	})
	t.Cleanup(p.close)
	moved := s.config("n1")
	moved.listener, moved.Join, moved.Expect = s.listen(), nil, 0
	moved.Addr = moved.listener.Addr().String()
	c, err := s.tryStart(moved)
	noError(t, err)
	noError(t, c.WaitLeader(wait.Context(t)))
	c.shut(false)
	if err := c.Expulsion(); err != nil || asked.Load() > 0 {
		t.Fatalf("got %d requests to join and the expulsion %v, want none", asked.Load(), err)
	}
}

// A removed member cannot come back, neither with its data directory nor with an empty one.
func TestARemovedNodeNeverReturns(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	leader := s.leader()
	gone := firstExcept(leader.cfg.Name, "n3", "n2")
	if err := leader.EndRemoval(wait.Context(t), gone); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "is not leaving") {
		t.Fatalf("EndRemoval without BeginRemoval: got %v, want ErrRefused", err)
	}
	for range 2 {
		noError(t, leader.BeginRemoval(wait.Context(t), gone))
	}
	if !leader.State().Leaving[gone] || !slices.Contains(voters(leader), gone) {
		t.Fatal("after BeginRemoval: want a member that is leaving and still has its vote")
	}
	for range 2 {
		noError(t, leader.EndRemoval(wait.Context(t), gone))
	}
	noError(t, leader.BeginRemoval(wait.Context(t), gone))
	s.kill(gone)
	left := slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(n string) bool { return n == gone })
	s.waitMembers(left...)

	s.wantRefused(s.config(gone), "was removed from this cluster, for good")
	wiped := s.config(gone)
	wiped.Dir, wiped.Self.Instance = t.TempDir(), "another"
	s.wantRefused(wiped, "was removed from this cluster, for good")
	if err := leader.PutMember(wait.Context(t), Member{Name: gone}); !errors.Is(err, ErrRefused) {
		t.Fatalf("PutMember with the name of a removed member: got %v, want ErrRefused", err)
	}
	s.waitMembers(left...)
}

// If the leader dies during a removal, the next leader finishes it.
func TestTheNextLeaderFinishesARemoval(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.addNode("n4")
	s.start("n1", "n2", "n3", "n4")
	s.waitMembers("n1", "n2", "n3", "n4")
	leader := s.leader()
	gone := firstExcept(leader.cfg.Name, "n3", "n2")
	noError(t, leader.BeginRemoval(wait.Context(t), gone))
	// The leader dies between the two steps of a removal: it has changed the state, but not the Raft configuration.
	leader.changes.mu.Lock()
	_, err := leader.raft.apply(wait.Context(t), forget{gone})
	stopErr := leader.raft.shutdown() // only Raft: the node's stop waits for work that needs the lock
	leader.changes.mu.Unlock()
	noError(t, errors.Join(err, stopErr))

	s.kill(leader.cfg.Name)
	wait.Until(t, "the next leader removes the node from the Raft configuration", func() bool {
		return slices.ContainsFunc(s.running(), func(c *Cluster) bool { return c.cfg.Name != gone && c.IsLeader() && !c.raft.isServer(gone) })
	})
	wait.Until(t, "the node knows that it was removed", func() bool { return errors.Is(s.node(gone).Expulsion(), ErrRefused) })
}

// A leader that is to be removed hands leadership over first.
func TestALeaderHandsOverBeforeItIsRemoved(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	gone := s.leader().cfg.Name
	noError(t, s.leader().BeginRemoval(wait.Context(t), gone))
	wait.Until(t, "the old leader is removed", func() bool {
		leader := s.leader()
		err := leader.EndRemoval(wait.Context(t), gone)
		if err != nil && !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUnknownOutcome) {
			t.Fatal(err)
		}
		if err == nil && leader.cfg.Name == gone {
			t.Fatal("a leader removed itself")
		}
		return err == nil
	})
	s.kill(gone)
	s.waitMembers(slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(n string) bool { return n == gone })...)
}

// The last member with a vote cannot be removed.
func TestTheLastVoterCannotBeRemoved(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 2).withLongHeartbeat()
	s.start("n1", "n2")
	s.waitMembers("n1", "n2")
	leader := s.leader()
	other := firstExcept(leader.cfg.Name, "n1", "n2")
	noError(t, leader.BeginRemoval(wait.Context(t), other))
	if err := leader.BeginRemoval(wait.Context(t), leader.cfg.Name); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "the last that has a vote") {
		t.Fatalf("removal of the last voter: got %v, want ErrRefused", err)
	}
	if err := s.node(other).BeginRemoval(wait.Context(t), other); !errors.Is(err, ErrNotLeader) {
		t.Fatalf("BeginRemoval on a follower: got %v, want ErrNotLeader", err)
	}
	noError(t, leader.EndRemoval(wait.Context(t), other))
	if got := voters(leader); !slices.Equal(got, []string{leader.cfg.Name}) {
		t.Fatalf("got the voters %v, want only %s", got, leader.cfg.Name)
	}
	if err := leader.BeginRemoval(wait.Context(t), leader.cfg.Name); !errors.Is(err, ErrRefused) {
		t.Fatalf("removal of the last voter: got %v, want ErrRefused", err)
	}
}
