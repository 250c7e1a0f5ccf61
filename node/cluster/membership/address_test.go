package membership

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// newAddresses gives nodes that are down new addresses, and names them in --join.
func (s *setup) newAddresses(names ...string) {
	s.t.Helper()
	for _, name := range names {
		listener := s.listen()
		s.setAddress(name, listener.Addr().String())
		cfg := s.cfgs[name]
		cfg.listener = listener
		s.cfgs[name] = cfg
	}
}

// setAddress gives a node that is down this address, which may have been that of another node.
func (s *setup) setAddress(name, addr string) {
	cfg := s.cfgs[name]
	cfg.Addr, cfg.listener = addr, nil
	s.cfgs[name] = cfg
	s.join = nil
	for _, name := range []string{"n1", "n2", "n3"} {
		s.join = append(s.join, s.cfgs[name].Addr)
	}
}

// waitAddresses waits until all running nodes have the present addresses.
func (s *setup) waitAddresses() {
	s.t.Helper()
	wait.Until(s.t, "all running nodes know all present addresses", func() bool {
		return !slices.ContainsFunc(s.running(), func(c *Cluster) bool {
			for name, cfg := range s.cfgs {
				if c.State().Members[name].Raft != cfg.Addr {
					return true
				}
			}
			return false
		})
	})
}

// Members that restart at other addresses, even at old ones of each other, are still the same cluster.
func TestMembersThatMovedFindEachOther(t *testing.T) {
	setting.Long(t)
	for name, move := range map[string]func(s *setup){
		"all members have new addresses": func(s *setup) {
			s.kill("n1", "n2", "n3")
			s.newAddresses("n1", "n2", "n3")
			s.start("n1", "n2", "n3")
		},
		"each member has the old address of another": func(s *setup) {
			s.kill("n1", "n2", "n3")
			a, b, c := s.cfgs["n1"].Addr, s.cfgs["n2"].Addr, s.cfgs["n3"].Addr
			s.setAddress("n1", b)
			s.setAddress("n2", c)
			s.setAddress("n3", a)
			s.start("n1", "n2", "n3")
		},
		"two members swap their addresses while the third runs": func(s *setup) {
			s.kill("n1", "n2")
			a, b := s.cfgs["n1"].Addr, s.cfgs["n2"].Addr
			s.setAddress("n1", b)
			s.setAddress("n2", a)
			s.start("n1", "n2")
		},
		"a member moves while the others run": func(s *setup) {
			s.kill("n2")
			s.newAddresses("n2")
			s.start("n2")
		},
		"the leader moves while the others run": func(s *setup) {
			s.setLeader("n2")
			s.kill("n2")
			s.newAddresses("n2")
			s.start("n2")
		},
		"one member moves while another is down": func(s *setup) {
			s.kill("n1")
			noError(s.t, change(wait.Context(s.t), s.node("n3"))) // so that n1 cannot lead
			s.kill("n2")
			s.newAddresses("n1")
			s.start("n1")
			s.start("n2")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSetup(t, 3)
			s.start("n1", "n2", "n3")
			id := s.waitMembers("n1", "n2", "n3")
			move(s)
			if again := s.waitMembers("n1", "n2", "n3"); again != id {
				t.Fatalf("cluster id after the move: got %s, want %s", again, id)
			}
			s.waitAddresses()
		})
	}
}

// A leader may have heard a copy of a member while there was no leader. It sends to the member again when it admits that.
func TestALeaderForgetsWhereItHeardACopy(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	leader := s.leader()
	other := firstExcept(leader.cfg.Name, "n1", "n2")
	s.kill(other)
	elsewhere := s.listen()
	noError(t, elsewhere.Close())
	leader.roster.noteAddress(Member{Name: other, Raft: elsewhere.Addr().String()})
	s.start(other)
}
