package membership

import (
	"errors"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// copyOf returns the config of a stopped node with a copy of its directory.
func (s *setup) copyOf(name string) Config {
	s.t.Helper()
	cfg := s.config(name)
	from := cfg.Dir
	cfg.Dir = s.t.TempDir()
	noError(s.t, os.CopyFS(cfg.Dir, os.DirFS(from)))
	return cfg
}

// setLeader moves leadership to a node.
func (s *setup) setLeader(name string) {
	s.t.Helper()
	wait.Until(s.t, name+" leads", func() bool {
		leader := s.leader()
		return leader.cfg.Name == name || leader.Transfer(wait.Context(s.t), name) == nil && s.leader().cfg.Name == name
	})
}

// waitSameState waits until all running nodes have the same state.
func (s *setup) waitSameState() {
	s.t.Helper()
	wait.Until(s.t, "all running nodes have the same state", func() bool {
		return !slices.ContainsFunc(s.running(), func(c *Cluster) bool { return !reflect.DeepEqual(c.State(), s.leader().State()) })
	})
}

// While a member runs, no other process can take its place with a copy of its directory.
func TestACopyDoesNotReplaceARunningMember(t *testing.T) {
	setting.Long(t)
	for name, given := range map[string]func(*setup){
		"the member leads":     func(s *setup) { s.setLeader("n2") },
		"another member leads": func(s *setup) { s.setLeader("n1") },
		"there is no leader": func(s *setup) {
			s.kill("n1", "n3")
			wait.Until(s.t, "there is no leader", func() bool { return s.node("n2").Leader() == "" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSetup(t, 3)
			s.start("n1", "n2", "n3")
			s.kill("n2")
			copied := s.copyOf("n2")
			s.start("n2")
			given(s)
			original := s.node("n2")
			copied.listener = s.listen()
			copied.Addr = copied.listener.Addr().String()
			if _, err := Start(wait.Context(t), copied); !errors.Is(err, ErrCopy) || !strings.Contains(err.Error(), "node n2 runs already, at "+original.Addr()) {
				t.Fatalf("got error %v, want ErrCopy with the address of the running member", err)
			}
			for _, other := range []string{"n1", "n3"} {
				if s.node(other) == nil {
					s.start(other)
				}
			}
			noError(t, change(wait.Context(t), original))
		})
	}
}

// If a copy was started while the original could not be reached, the original ends when it reaches the leader.
func TestAReplacedMemberEnds(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.kill("n2")
	copied := s.copyOf("n2")
	s.start("n2")
	s.setLeader("n1")
	original := s.node("n2")
	original.port.close() // others no longer reach it, but it reaches them
	copied.listener = s.listen()
	copied.Addr = copied.listener.Addr().String()
	_, err := s.tryStart(copied)
	noError(t, err)
	wait.Until(t, "the original ends", func() bool { return errors.Is(original.Expulsion(), ErrCopy) })
	s.waitSameState()
}

// A member that comes back with an older copy of its directory gets what it lacks, and can lead.
func TestAnOlderCopyBecomesCurrent(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.kill("n2")
	older := s.copyOf("n2")
	s.start("n2")
	_, err := s.node("n2").PutSecret(wait.Context(t), "new", Secret("a"))
	noError(t, err)
	s.kill("n2")
	s.cfgs["n2"] = older
	s.start("n2")
	s.setLeader("n2")
	if got := s.node("n2").State().Secrets["new"]; string(got) != "a" {
		t.Errorf("n2 leads with the secret %q, want a", got)
	}
	s.waitSameState()
}

// If all members are restored from copies of different moments, they find a leader and agree.
func TestMembersAgreeAfterARestoreOfDifferentMoments(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	id := s.waitMembers("n1", "n2", "n3")
	s.kill("n1", "n2", "n3")
	older := map[string]Config{"n1": s.copyOf("n1"), "n2": s.copyOf("n2")}
	put := func(value string, names ...string) {
		t.Helper()
		s.start(names...)
		_, err := s.node(names[0]).PutSecret(wait.Context(t), "new", Secret(value))
		noError(t, err)
	}
	put("only n3 has this one in the end", "n1", "n2", "n3")
	s.waitSameState()
	s.waitClockReachesTerm("n3")
	s.kill("n1", "n2", "n3")
	s.cfgs["n1"], s.cfgs["n2"] = older["n1"], older["n2"]
	put("b", "n1", "n2")
	s.start("n3")
	s.waitSameState()
	if got := s.waitMembers("n1", "n2", "n3"); got != id || string(s.node("n3").State().Secrets["new"]) != "b" {
		t.Errorf("got cluster %s and the state %+v on n3, want cluster %s and the secret of the others", got, s.node("n3").State(), id)
	}
}

// waitClockReachesTerm waits until skipTerms would reach the term of a member. Only a test can restore copies sooner.
func (s *setup) waitClockReachesTerm(name string) {
	s.t.Helper()
	member := s.node(name).raft.running.Load()

	wait.Until(s.t, "the clock has reached the term of "+name, func() bool {
		return uint64(time.Now().UnixNano()/int64(termUnit)) >= member.CurrentTerm()
	})
}

// A member whose snapshot is ahead of all that the others know cannot follow them. It says so, and what to do.
func TestAMemberIsAheadOfOlderCopies(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitSameState()
	s.kill("n1", "n2", "n3")
	older := map[string]Config{"n1": s.copyOf("n1"), "n2": s.copyOf("n2")}
	s.start("n1", "n2", "n3")
	for range 100 { // more entries than the others write when they start again
		noError(t, change(wait.Context(t), s.leader()))
	}
	ahead := s.node("n3").raft.running.Load()
	wait.Until(t, "n3 has applied them", func() bool { return ahead.AppliedIndex() > 100 })
	noError(t, ahead.Snapshot().Error())
	s.kill("n1", "n2", "n3")
	s.cfgs["n1"], s.cfgs["n2"] = older["n1"], older["n2"]
	s.start("n1", "n2")
	n3, err := s.tryStart(s.config("n3"))
	wait.Until(t, "n3 is refused", func() bool { return err != nil || n3.Expulsion() != nil })
	if err == nil {
		err = n3.Expulsion()
	}
	if !errors.Is(err, ErrAhead) || !strings.Contains(err.Error(), `run "belfry cluster remove n3"`) {
		t.Errorf("got error %v, want ErrAhead with the advice to replace the node", err)
	}
}
