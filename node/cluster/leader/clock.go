package leader

import (
	"slices"
	"time"
)

const (
	// samplesMax is the number of heartbeats from which an offset is measured. One of them must
	// arrive in time.
	samplesMax = 5
	// samplesMin is the least number of heartbeats that is needed for an offset.
	samplesMin = 3
	// startChecks is for how many checks a node that starts waits for the heartbeats of others. Then it
	// counts as one of few.
	startChecks = 4
	// startingChecks is for how many checks it waits after another member that is starting has answered. The
	// next answer may take a second.
	startingChecks = 12
	// clocksMin is the least number of clocks whose median shows which one is wrong: a majority.
	clocksMin = 3
)

// clocks compares this node's clock with those of the others. A clock is wrong if it is more than
// max away from the median.
type clocks struct {
	node   string        // this node
	max    time.Duration // the largest offset that is allowed
	gapMin time.Duration // heartbeats that arrive closer together were delayed
	stale  time.Duration // older samples are ignored

	samples map[string]*samples // by node
	drift   time.Duration       // wall time minus monotonic time at the last check
	checked bool                // whether drift is set
	// wrongBy is the offset of this node's clock while it is wrong, otherwise 0. A wrong clock
	// is right again when it is within half of max.
	wrongBy time.Duration
	// off has the live nodes whose clocks are wrong, with how far each is ahead of the median. With
	// only two clocks it has the other one if they differ, unless this one is known to be wrong.
	off map[string]time.Duration
	// found says of each node whether a majority has found its clock wrong, also while fewer nodes
	// are alive. It is nil until this node has compared clocks, or has heard from another that did.
	found map[string]bool
	// unsure says that two clocks differ, and that no majority has found out which one is wrong.
	unsure bool
	// unchecked says that the clock was not compared with the others since the start, or since it has
	// jumped.
	unchecked bool
	patience  int // for how many checks this node still waits for the heartbeats of others
}

// samples has the readings of another clock at the last heartbeats.
type samples struct {
	last []reading
	at   time.Time
}

// reading is how far another clock seemed to be ahead of this one. The heartbeat was on its way for at most a round trip,
// so the true offset lies between ahead and ahead + roundTrip.
type reading struct{ ahead, roundTrip time.Duration }

func (c *clocks) right() bool { return c.wrongBy == 0 }

// sample notes how far a node's clock was ahead at a heartbeat. If several heartbeats arrive
// together, all but the last were delayed, so only the last one counts.
func (c *clocks) sample(node string, r reading, now time.Time) {
	s := c.samples[node]
	if s == nil || now.Sub(s.at) > c.stale {
		s = &samples{}
		c.samples[node] = s
	}
	if n := len(s.last); n > 0 && now.Sub(s.at) < c.gapMin {
		s.last[n-1] = r
		return
	}
	s.at = now
	s.last = append(s.last, r)
	if len(s.last) > samplesMax {
		s.last = s.last[1:]
	}
}

// offset returns how far a node's clock is ahead of this node's, without the part that network delay can explain. A delay
// makes the clock seem to be behind, so the largest of the last readings is the best one.
func (c *clocks) offset(node string) (ahead time.Duration, known bool) {
	s := c.samples[node]
	if s == nil || len(s.last) < samplesMin {
		return 0, false
	}

	best := s.last[0]
	for _, r := range s.last {
		best.ahead = max(best.ahead, r.ahead)
		best.roundTrip = min(best.roundTrip, r.roundTrip)
	}

	if best.ahead >= 0 {
		return best.ahead, true
	}
	return min(best.ahead+best.roundTrip, 0), true
}

// jumped returns by how much the clock has jumped since the last check. That is the change of wall
// time against monotonic time. A small change counts as 0. After a jump all samples are useless.
func (c *clocks) jumped(wall time.Time, age time.Duration) (by time.Duration) {
	drift := time.Duration(wall.UnixNano()) - age
	by = drift - c.drift
	first := !c.checked
	c.drift, c.checked = drift, true
	if first || by.Abs() <= c.max/2 {
		return 0
	}
	clear(c.samples)
	c.unchecked = true
	return by
}

// verdict is the result of a comparison.
type verdict struct {
	changed bool          // this node's clock was right and is wrong now, or the reverse
	tooFew  bool          // it counts as right again, because no node with a right clock is left
	off     time.Duration // how far it is ahead of the median
	// differs is the other one of two nodes if it has become unknown which one's clock is wrong, and
	// ahead by how much its clock is ahead.
	differs string
	ahead   time.Duration
}

// compare compares this node's clock with those of the other live nodes. If too few of them were
// measured, the last verdict remains.
func (c *clocks) compare(others []string) (v verdict) {
	offsets, ahead := []time.Duration{0}, map[string]time.Duration{} // of this clock, and of the others
	for _, node := range others {
		if by, known := c.offset(node); known {
			offsets, ahead[node] = append(offsets, by), by
		}
	}
	wasRight := c.right()
	switch {
	case len(others)+1 < clocksMin && c.patience > 0:
		c.patience--
	case len(others) == 0: // nobody else can do the work
		c.unchecked, c.unsure, c.wrongBy = false, false, 0
		v.tooFew = !wasRight
	case len(others)+1 < clocksMin:
		v = c.compareTwo(others[0], ahead)
	case len(offsets) >= clocksMin:
		c.unchecked, c.unsure = false, false
		c.judge(ahead, median(offsets))
		c.remember(ahead)
	}
	v.changed, v.off = c.right() != wasRight, c.wrongBy
	return v
}

// compareTwo compares this node's clock with the only other one. That shows whether they differ, but not
// which one is wrong. So the one that a majority has found wrong stays so until they agree.
func (c *clocks) compareTwo(other string, ahead map[string]time.Duration) (v verdict) {
	wrong := c.found[c.node] && !c.found[other]
	by, known := ahead[other]
	if !known {
		c.unchecked = wrong
		return v
	}
	wasRight, wasUnsure := c.right(), c.unsure
	c.unchecked = false
	if wrong {
		c.judge(ahead, by)
	} else {
		c.judge(ahead, 0)
	}
	c.unsure = len(c.off) > 0 && c.found[c.node] == c.found[other]
	if c.right() && len(c.off) == 0 {
		c.remember(ahead)
	}
	if c.unsure && !wasUnsure {
		v.differs, v.ahead = other, by
	}
	v.tooFew = c.unsure && !wasRight
	return v
}

// remember keeps the result of a comparison for the time when fewer nodes are alive.
func (c *clocks) remember(compared map[string]time.Duration) {
	if c.found == nil {
		c.found = map[string]bool{}
	}
	c.found[c.node] = !c.right()
	for node := range compared {
		_, c.found[node] = c.off[node]
	}
}

// foundWrong returns the nodes whose clocks a majority has found wrong, sorted.
func (c *clocks) foundWrong() (nodes []string) {
	for node, wrong := range c.found {
		if wrong {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// learn takes what another node's foundWrong returns. It counts only until this node has compared clocks.
func (c *clocks) learn(wrong []string) {
	if c.found != nil || len(wrong) == 0 {
		return
	}
	c.found = map[string]bool{}
	for _, node := range wrong {
		c.found[node] = true
	}
}

// judge notes which clocks are wrong. ahead says how far each of the others is ahead of this one, and
// middle how far the right time is.
func (c *clocks) judge(ahead map[string]time.Duration, middle time.Duration) {
	if c.isWrong(-middle, !c.right()) {
		c.wrongBy = -middle
	} else {
		c.wrongBy = 0
	}
	off := map[string]time.Duration{}
	for node, by := range ahead {
		if _, was := c.off[node]; c.isWrong(by-middle, was) {
			off[node] = by - middle
		}
	}
	c.off = off
}

// isWrong says that an offset is too large. A clock that was wrong is right again within half the limit.
func (c *clocks) isWrong(off time.Duration, was bool) bool {
	if was {
		return off.Abs() > c.max/2
	}
	return off.Abs() > c.max
}

// median returns the median of offsets. If there are two in the middle, it returns the one that is
// closer to 0.
func median(offsets []time.Duration) time.Duration {
	slices.Sort(offsets)
	low, high := offsets[(len(offsets)-1)/2], offsets[len(offsets)/2]
	if low.Abs() < high.Abs() {
		return low
	}
	return high
}
