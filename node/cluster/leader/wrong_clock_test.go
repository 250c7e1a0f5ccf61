package leader_test

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"
)

// A leader whose clock is wrong starts no runs from the next heartbeat on, and hands over to a node whose clock is right.
func TestALeaderWithAWrongClockHandsOver(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		n1 := cluster.nodes["n1"]
		n1.clockAhead.Store(int64(2 * time.Second))
		time.Sleep(beat)
		if !n1.claimsHeld.Load() {
			t.Error("claims are not held one heartbeat after the clock has jumped")
		}
		time.Sleep(timeout)
		cluster.wantLeader("n2")
		if !n1.claimsHeld.Load() || cluster.nodes["n2"].claimsHeld.Load() {
			t.Error("want claims held on n1 alone, whose clock is wrong")
		}
		n1.clockAhead.Store(0)
		time.Sleep(3 * time.Second)
		if n1.claimsHeld.Load() {
			t.Error("claims are still held 3 s after the clock was set right")
		}
	})
}

// After its clock has jumped a little, a leader holds its claims until it has compared the clock again.
func TestClaimsAreHeldAfterAClockJump(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		n1 := cluster.nodes["n1"]
		n1.clockAhead.Store(int64(200 * time.Millisecond))
		for _, held := range []bool{true, false} {
			time.Sleep(beat)
			if n1.claimsHeld.Load() != held {
				t.Errorf("claims are held: %t, want %t", !held, held)
			}
			time.Sleep(time.Second)
		}
		cluster.wantLeader("n1")
	})
}

// clocksOff returns how far the clock of each node is wrong, as one of them sees it.
func (m *member) clocksOff() map[string]time.Duration {
	off := map[string]time.Duration{}
	for _, n := range m.Status().Nodes {
		if n.ClockOff != 0 {
			off[n.Name] = n.ClockOff
		}
	}
	return off
}

// Each node names the one with a wrong clock, also that one itself, until its clock is right again.
func TestEachNodeNamesTheWrongClock(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		for offset, want := range map[time.Duration]map[string]time.Duration{
			time.Hour: {"n3": time.Hour}, -time.Hour: {"n3": -time.Hour}, 0: {},
		} {
			cluster.nodes["n3"].clockAhead.Store(int64(offset))
			time.Sleep(5 * time.Second)
			for name, m := range cluster.nodes {
				if got := m.clocksOff(); !maps.Equal(got, want) {
					t.Errorf("the clock of n3 is off by %s: %s says %v, want %v", offset, name, got, want)
				}
			}
		}
	})
}

// If the clocks of two nodes differ, it is unknown which one is right. So the leader goes on, and each node names the
// other.
func TestTwoClocksThatDiffer(t *testing.T) {
	runCluster(t, []string{"n1", "n2"}, func(t *testing.T, cluster *testCluster) {
		n1, n2 := cluster.nodes["n1"], cluster.nodes["n2"]
		n1.clockAhead.Store(int64(time.Hour))
		for range 40 {
			time.Sleep(beat)
			if n1.claimsHeld.Load() {
				t.Fatal("n1 holds its claims, although no comparison is possible")
			}
		}
		if a, b := n1.clocksOff(), n2.clocksOff(); a["n2"] != -time.Hour || b["n1"] != time.Hour {
			t.Errorf("n1 says %v and n2 says %v, want each to name the other", a, b)
		}
		cluster.wantLeader("n1")
		n2.kill()
		time.Sleep(timeout + beat)
		if off := n1.clocksOff(); len(off) > 0 {
			t.Errorf("n1 says %v, although n2 is dead", off)
		}
		n2 = cluster.start("n2", 0)
		time.Sleep(3 * time.Second)
		if n2.claimsHeld.Load() {
			t.Error("n2 still holds its claims 3 s after its start")
		}
	})
}

// A node that starts holds its claims until its clock was compared. After a power cut of all nodes, one with a wrong
// clock may be ready first. It waits while the others are starting, but not for nodes that are gone, nor forever.
func TestAStartWithAWrongClock(t *testing.T) {
	for name, c := range map[string]struct {
		starting []string
		join     bool // whether the others are ready after 10 s
		held     time.Duration
	}{
		"the others are starting":  {[]string{"n1", "n2", "n3"}, true, time.Minute},
		"the others take too long": {[]string{"n1", "n2", "n3"}, false, 30 * time.Second},
		"the others are gone":      {[]string{"n1"}, false, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster, began := newTestCluster(t), time.Now()
				cluster.raft.starting = c.starting
				n1 := cluster.start("n1", 3*time.Hour)
				if c.join {
					time.Sleep(10 * time.Second)
					cluster.start("n2", 0)
					cluster.start("n3", 0)
				}
				for n1.claimsHeld.Load() && time.Since(began) < time.Minute {
					time.Sleep(beat)
				}
				if held := time.Since(began); held < c.held || held > c.held+5*time.Second {
					t.Errorf("n1 held its claims for %s, want about %s", held, c.held)
				}
			})
		})
	}
}

// A clock that a majority has found wrong stays wrong while another node can lead, however few are left, and also after a
// restart.
func TestAWrongClockStaysWrongWhileFewNodesAreLeft(t *testing.T) {
	runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
		n1, n3 := cluster.nodes["n1"], cluster.nodes["n3"]
		n3.clockAhead.Store(int64(time.Hour))
		time.Sleep(5 * time.Second)
		for _, c := range []struct {
			when        string
			do          func()
			wrong, both bool // whether the clock of n3 is wrong, or it is unknown which one is
		}{
			{"only n1 is left", cluster.nodes["n2"].kill, true, false},
			{"n3 has started again", func() { n3.kill(); time.Sleep(timeout); n3 = cluster.start("n3", time.Hour) }, true, false},
			{"no other node answers", func() { n1.cutOff.Store(true); time.Sleep(timeout + beat) }, false, false},
			{"n1 answers again", func() { n1.cutOff.Store(false); time.Sleep(time.Second) }, true, false},
			{"the clock was set right", func() { n3.clockAhead.Store(0); time.Sleep(2 * time.Second) }, false, false},
			{"later the clocks differ again", func() { n3.clockAhead.Store(int64(time.Hour)); time.Sleep(time.Second) }, false, true},
		} {
			c.do()
			for range 20 {
				if n3.claimsHeld.Load() != c.wrong {
					t.Errorf("%s: n3 holds its claims: %t, want %t", c.when, !c.wrong, c.wrong)
					break
				}
				time.Sleep(beat)
			}
			if got := n1.Status().TwoClocks; got != c.both {
				t.Errorf("%s: TwoClocks is %t, want %t", c.when, got, c.both)
			}
		}
	})
}

// Network delay makes the clocks of the others seem to be behind, also for a node that has just started.
func TestNetworkDelayIsNoWrongClock(t *testing.T) {
	const far = 600 * time.Millisecond
	for name, delays := range map[string]map[string]time.Duration{
		"in all directions": {"n1": far, "n2": far, "n3": far},
		"to one node":       {"n2": far, "n3": far},
		"from one node":     {"n1": far},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
				cluster.bus.delay(delays)
				for step := range 80 {
					if step == 40 {
						cluster.nodes["n3"].kill()
						cluster.start("n3", 0)
					}
					time.Sleep(beat)

					for name, m := range cluster.nodes {
						if off := m.clocksOff(); len(off) > 0 {
							t.Fatalf("after %d beats, %s finds these clocks wrong: %v", step, name, off)
						}
					}
				}

				cluster.wantLeader("n1")
				for name, m := range cluster.nodes {
					if m.claimsHeld.Load() {
						t.Errorf("%s holds its claims", name)
					}
				}
			})
		})
	}
}

// Over a slow network, a leader whose clock has jumped starts no runs until another node leads.
func TestAWrongClockIsFoundDespiteNetworkDelay(t *testing.T) {
	const far = 300 * time.Millisecond
	for _, offset := range []time.Duration{time.Second, -time.Second, time.Hour, -time.Hour} {
		runCluster(t, []string{"n1", "n2", "n3"}, func(t *testing.T, cluster *testCluster) {
			cluster.bus.delay(map[string]time.Duration{"n1": far, "n2": far, "n3": far})
			time.Sleep(5 * time.Second)

			n1 := cluster.nodes["n1"]
			n1.clockAhead.Store(int64(offset))
			time.Sleep(beat)
			for range 20 {
				time.Sleep(beat)
				if !n1.claimsHeld.Load() {
					t.Fatalf("n1 starts runs, although its clock is off by %s", offset)
				}
			}

			cluster.wantLeader("n2")
			for name, m := range cluster.nodes {
				if off := m.clocksOff(); len(off) != 1 || (off["n1"]-offset).Abs() > far {
					t.Errorf("the clock of n1 is off by %s: %s says %v", offset, name, off)
				}
			}
		})
	}
}
