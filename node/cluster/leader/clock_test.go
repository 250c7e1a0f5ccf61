package leader

import (
	"testing"
	"time"
)

func newClocks() *clocks {
	return &clocks{max: 250 * ms, gapMin: 125 * ms, stale: 1500 * ms, samples: map[string]*samples{}}
}

// receive samples n heartbeats of each node. ahead is how far its clock is ahead of this one.
func (c *clocks) receive(now *time.Time, n int, ahead map[string]time.Duration) {
	for range n {
		*now = now.Add(250 * ms)
		for node, d := range ahead {
			c.sample(node, reading{ahead: d}, *now)
		}
	}
}

// A clock is wrong if it is too far from the median of all clocks.
func TestAClockIsComparedWithTheMedian(t *testing.T) {
	for name, c := range map[string]struct {
		ahead   map[string]time.Duration
		others  []string
		wrong   bool
		differs string // the other clock, if there are only two
	}{
		"all clocks agree":                                 {map[string]time.Duration{"b": 10 * ms, "c": -20 * ms}, []string{"b", "c"}, false, ""},
		"this clock is behind":                             {map[string]time.Duration{"b": 300 * ms, "c": 310 * ms}, []string{"b", "c"}, true, ""},
		"this clock is ahead":                              {map[string]time.Duration{"b": -time.Hour, "c": -time.Hour}, []string{"b", "c"}, true, ""},
		"another clock is wrong":                           {map[string]time.Duration{"b": time.Hour, "c": 0}, []string{"b", "c"}, false, ""},
		"all clocks differ, and this one is in the middle": {map[string]time.Duration{"b": time.Hour, "c": -time.Hour}, []string{"b", "c"}, false, ""},
		"two clocks differ from two":                       {map[string]time.Duration{"b": 0, "c": time.Hour, "d": time.Hour}, []string{"b", "c", "d"}, false, ""},
		"this clock differs from three":                    {map[string]time.Duration{"b": time.Hour, "c": time.Hour, "d": time.Hour}, []string{"b", "c", "d"}, true, ""},
		"only two clocks":                                  {map[string]time.Duration{"b": time.Hour}, []string{"b"}, false, "b"},
		"the clock of a dead node does not count":          {map[string]time.Duration{"b": time.Hour, "c": time.Hour}, []string{"b"}, false, "b"},
		"this clock is just within the limit":              {map[string]time.Duration{"b": 250 * ms, "c": 250 * ms}, []string{"b", "c"}, false, ""},
		"a single clock":                                   {nil, nil, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			clocks, now := newClocks(), time.Now()
			clocks.receive(&now, samplesMax, c.ahead)
			v := clocks.compare(c.others)
			if clocks.right() == c.wrong || v.changed != c.wrong || v.differs != c.differs {
				t.Errorf("right: got %t and the verdict %+v, want %t and the differing clock %q", clocks.right(), v, !c.wrong, c.differs)
			}
			if again := clocks.compare(c.others); again.changed || again.differs != "" {
				t.Errorf("the second comparison reports the same again: %+v", again)
			}
		})
	}
}

// A wrong clock counts as right only when it is within half the limit, so that the leader does not change back and
// forth.
func TestAClockAtTheLimitDoesNotAlternate(t *testing.T) {
	clocks, now := newClocks(), time.Now()
	for _, c := range []struct {
		ahead time.Duration
		right bool
	}{{240 * ms, true}, {260 * ms, false}, {240 * ms, false}, {130 * ms, false}, {120 * ms, true}, {240 * ms, true}} {
		clocks.receive(&now, samplesMax, map[string]time.Duration{"b": c.ahead, "c": c.ahead})
		clocks.compare([]string{"b", "c"})
		if clocks.right() != c.right {
			t.Errorf("offset %s: right is %t, want %t", c.ahead, clocks.right(), c.right)
		}
	}
}

// Delayed heartbeats and old samples do not change the offset of a clock.
func TestDelayedHeartbeatsDoNotChangeTheOffset(t *testing.T) {
	clocks, now := newClocks(), time.Now()
	for n, delay := range []time.Duration{0, 0, 2 * time.Second, 0, 3 * time.Second} {
		now = now.Add(250 * ms)
		clocks.sample("b", reading{ahead: -delay}, now)
		if ahead, known := clocks.offset("b"); known != (n >= 2) || ahead != 0 {
			t.Errorf("after heartbeat %d: got offset %s, known %t, want 0 and %t", n, ahead, known, n >= 2)
		}
	}
	for delay := 20 * time.Second; delay >= 0; delay -= 250 * ms { // all arrive at the same time
		clocks.sample("b", reading{ahead: -delay}, now)
	}
	if ahead, _ := clocks.offset("b"); ahead != 0 {
		t.Errorf("got offset %s after delayed heartbeats, want 0", ahead)
	}
	for delay := 3 * time.Second; delay > 2*time.Second; delay -= 250 * ms {
		clocks.sample("c", reading{ahead: -delay}, now)
	}
	if ahead, known := clocks.offset("c"); known {
		t.Errorf("got offset %s from heartbeats that were all delayed, want none", ahead)
	}
	now = now.Add(time.Minute)
	clocks.sample("b", reading{ahead: time.Hour}, now)
	if _, known := clocks.offset("b"); known {
		t.Error("samples of a minute ago still count")
	}
}

// After a clock has jumped, earlier samples are void. The last verdict stands until there are new samples.
func TestAClockJumpVoidsSamples(t *testing.T) {
	clocks, now, wall := newClocks(), time.Now(), time.Now()
	agree := map[string]time.Duration{"b": 0, "c": 0}
	clocks.receive(&now, samplesMax, agree)
	for n := range 4 {
		if by := clocks.jumped(wall.Add(time.Duration(n)*250*ms), time.Duration(n)*250*ms); by != 0 {
			t.Errorf("got a jump by %s, want none", by)
		}
	}
	if by := clocks.jumped(wall.Add(11*time.Second), time.Second); by != 10*time.Second {
		t.Errorf("got a jump by %s, want 10s", by)
	}
	if _, known := clocks.offset("b"); known {
		t.Error("samples from before the jump still count")
	}
	if v := clocks.compare([]string{"b", "c"}); v.changed || !clocks.right() || !clocks.unchecked {
		t.Errorf("got the verdict %+v and unchecked %t, want the old verdict and an unchecked clock", v, clocks.unchecked)
	}
	clocks.receive(&now, samplesMin, map[string]time.Duration{"b": -10 * time.Second, "c": -10 * time.Second})
	if v := clocks.compare([]string{"b", "c"}); !v.changed || v.off != 10*time.Second {
		t.Errorf("got the verdict %+v after new samples, want a clock that is off by 10s", v)
	}
	if v := clocks.compare([]string{"b"}); v.changed || clocks.right() {
		t.Errorf("got the verdict %+v with one other node, want the old verdict", v)
	}
	if v := clocks.compare(nil); !v.tooFew || !clocks.right() {
		t.Errorf("got the verdict %+v without other nodes, want too few clocks and a right one", v)
	}
	clocks.jumped(wall, 2*time.Second)
	if clocks.compare(nil); clocks.unchecked {
		t.Error("without other nodes, the clock stays unchecked after a jump")
	}
}

// A node that starts learns from the others that its clock is wrong. So it does not count as right before it is compared.
func TestAVerdictOutlivesARestart(t *testing.T) {
	clocks, now := newClocks(), time.Now()
	clocks.node, clocks.unchecked = "a", true
	clocks.learn(nil)
	clocks.learn([]string{"a"})
	if clocks.compare([]string{"b"}); !clocks.unchecked {
		t.Error("the clock counts as checked before a heartbeat has come")
	}
	clocks.receive(&now, samplesMin, map[string]time.Duration{"b": 0})
	clocks.compare([]string{"b"})
	clocks.learn([]string{"a"}) // it is out of date
	if wrong := clocks.foundWrong(); len(wrong) > 0 {
		t.Errorf("after a comparison the clocks of %v are wrong, want none", wrong)
	}
}

// If the clocks of the last two nodes are wrong, one of them must lead nevertheless.
func TestTwoWrongClocksAreBetterThanNone(t *testing.T) {
	clocks, now := newClocks(), time.Now()
	clocks.receive(&now, samplesMin, map[string]time.Duration{"b": time.Hour, "c": 2 * time.Hour})
	if clocks.compare([]string{"b", "c"}); clocks.right() {
		t.Error("this clock is an hour behind the median, and counts as right")
	}
	if v := clocks.compare([]string{"c"}); !clocks.right() || !v.tooFew || v.differs != "c" {
		t.Errorf("without b: got the verdict %+v, want that the clocks differ, and that this node may lead", v)
	}
}
