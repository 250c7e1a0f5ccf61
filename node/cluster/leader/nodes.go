package leader

import (
	"encoding/json/v2"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

// nodes is what this node learns from heartbeats: which nodes are alive and ready, and whose clock is wrong.
type nodes struct {
	cfg     Config
	started time.Time

	mu       sync.Mutex
	detector detector
	clocks   clocks
	// goneSince is since when the process that decides has been dead; zero if it lives.
	goneSince time.Time
	// cutSince has since when this node misses each node that another one hears.
	cutSince map[string]time.Time
}

func newNodes(cfg Config) *nodes {
	return &nodes{
		cfg: cfg, started: time.Now(),
		detector: detector{timeout: cfg.timeout(), gapMax: gapBeats * cfg.Beat, last: map[string]received{}},
		clocks: clocks{
			node: cfg.Node, max: cfg.ClockOffsetMax, gapMin: cfg.Beat / 2, stale: cfg.timeout(), samples: map[string]*samples{},
			unchecked: true, patience: startChecks,
		},
	}
}

// receive takes a heartbeat from the bus.
func (n *nodes) receive(_ string, body []byte) {
	var h heartbeat
	if json.Unmarshal(body, &h) != nil || h.Node == "" {
		return
	}
	now := time.Now()
	n.mu.Lock()
	defer n.mu.Unlock()
	if h.Node == n.cfg.Node {
		n.detector.receiveOwn(h, now)
		return
	}
	n.detector.receive(h, now)
	if roundTrip, known := n.roundTrip(h, now); known {
		n.clocks.sample(h.Node, reading{ahead: time.Duration(h.Wall - n.cfg.Clock().UnixNano()), roundTrip: roundTrip}, now)
	}
	n.clocks.learn(h.WrongClocks)
}

// runs tells whether a process is alive.
func (n *nodes) runs(process string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.detector.runs(process, time.Now())
}

// ready returns the other nodes that are alive and have no fault, sorted.
func (n *nodes) ready() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.DeleteFunc(n.detector.living(time.Now()), func(name string) bool {
		return name == n.cfg.Node || !n.detector.last[name].Ready
	})
}

// ownClock tells whether this node's clock is right, and which clocks a majority has found wrong.
func (n *nodes) ownClock() (right bool, wrong []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.clocks.right(), n.clocks.foundWrong()
}

// compareClocks compares this node's clock with the others. hold says that it is wrong or unchecked, and jump by how much
// it has jumped since the last time.
func (n *nodes) compareClocks() (v verdict, hold bool, jump time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	jump = n.clocks.jumped(n.cfg.Clock(), time.Since(n.started))
	v = n.clocks.compare(slices.DeleteFunc(n.detector.living(time.Now()), func(name string) bool { return name == n.cfg.Node }))
	return v, !n.clocks.right() || n.clocks.unchecked, jump
}

// expect has this node wait longer for the heartbeats of others if one of these members is starting. It tells whether the
// clock was not compared yet.
func (n *nodes) expect(peers []membership.Peer) (unchecked bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	unchecked = n.clocks.unchecked
	if slices.ContainsFunc(peers, func(p membership.Peer) bool {
		return p.Vote && p.Answers && p.Name != n.cfg.Node && !n.detector.alive(p.Name, now)
	}) {
		n.clocks.patience = startingChecks
	}
	return unchecked
}

// noteLeader notes since when the process that decides is dead.
func (n *nodes) noteLeader(process string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	switch {
	case n.detector.runs(process, now):
		n.goneSince = time.Time{}
	case n.detector.reliable(now) && n.goneSince.IsZero():
		n.goneSince = now
	}
}

// lookUp returns the last heartbeat of a node, and whether it is alive. If that is not reliable, the node may live although
// it is silent.
func (n *nodes) lookUp(name string) (last received, alive, reliable bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	return n.detector.last[name], n.detector.alive(name, now), n.detector.reliable(now)
}

func (n *nodes) status() (s Status) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	s.Leaderless = !n.goneSince.IsZero() && now.Sub(n.goneSince) > leaderlessTimeouts*n.cfg.timeout()
	s.Unreachable = n.unreachable(now)
	s.TwoClocks, s.ClockUnchecked = n.clocks.unsure, n.clocks.unchecked
	for _, name := range slices.Sorted(maps.Keys(n.detector.last)) {
		h := n.detector.last[name]
		node := NodeStatus{Name: name, Alive: n.detector.alive(name, now), Leaving: h.Leaving, Condition: h.Condition}
		switch {
		case name == n.cfg.Node:
			node.ClockOff = n.clocks.wrongBy
		case node.Alive:
			node.ClockOff = n.clocks.off[name]
		}
		s.Nodes = append(s.Nodes, node)
	}
	return s
}
