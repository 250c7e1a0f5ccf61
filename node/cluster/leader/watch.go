package leader

import (
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// startTimeout is how long a member may take to start before the node logs that it does
// not answer.
const startTimeout = 15 * time.Second

// watch looks at the clock, the leader and the members once in each beat, and logs what changes. It is for one goroutine.
type watch struct {
	cfg   Config
	nodes *nodes

	member      bool                 // whether this node was a member; a joining one is not yet
	held        bool                 // the last argument of Config.HoldClaims
	unreachable map[string]bool      // the members that were logged as not answering
	knownSince  map[string]time.Time // when this node first saw each member
}

func newWatch(cfg Config, nodes *nodes) *watch {
	return &watch{cfg: cfg, nodes: nodes, unreachable: map[string]bool{}, knownSince: map[string]time.Time{}}
}

// runOnce returns ErrRemoved if this node is no longer a member.
func (w *watch) runOnce() error {
	members := w.cfg.Agreement.State().Members
	_, member := members[w.cfg.Node]
	if w.member && !member {
		return ErrRemoved
	}
	w.member = member
	w.checkClock()
	w.nodes.noteLeader(w.cfg.Scheduler.LeaderProcess())
	w.nodes.noteLinks()
	w.reportMembers(members)
	return nil
}

func (w *watch) holdClaims(hold bool) {
	if hold != w.held {
		w.held = hold
		w.cfg.HoldClaims(hold)
	}
}

// checkClock compares this node's clock with the others, holds claims while it is wrong or
// unchecked, and logs changes.
func (w *watch) checkClock() {
	v, hold, jump := w.nodes.compareClocks()
	w.holdClaims(hold)
	log, topic := w.cfg.Logger, "clock"
	if jump != 0 {
		log.Warn("this node's clock has jumped: it starts no runs until the clock is compared with those of the other nodes", "by", jump)
	}
	switch {
	case v.changed && v.off != 0:
		log.ErrorContext(logging.Alarm(topic), "this node's clock is wrong, so another node should lead the cluster: set the clock", "off", v.off)
	case v.tooFew:
		log.WarnContext(logging.State(topic), "this node may lead the cluster again, although its clock may be wrong: no node with a right clock answers; set the clock")
	case v.changed:
		log.InfoContext(logging.State(topic), "this node's clock is right again")
	case v.differs != "":
		log.Warn("the clocks of two nodes differ, and runs may start at the wrong time: set both clocks", "node", v.differs, "ahead", v.ahead)
	}
}

// reportMembers logs which members stopped answering, and which answer again.
func (w *watch) reportMembers(members map[string]membership.Member) {
	for _, name := range slices.Sorted(maps.Keys(w.unreachable)) {
		if _, member := members[name]; !member {
			delete(w.unreachable, name)
			w.cfg.Logger.InfoContext(logging.State("node "+name), "a node is no longer a member of the cluster", "node", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		w.reportMember(members[name])
	}
}

func (w *watch) reportMember(m membership.Member) {
	now := time.Now()
	if w.knownSince[m.Name].IsZero() {
		w.knownSince[m.Name] = now
	}
	last, alive, reliable := w.nodes.lookUp(m.Name)
	log, topic := w.cfg.Logger.With("node", m.Name, "addr", m.Raft), "node "+m.Name
	switch {
	case alive && w.unreachable[m.Name]:
		delete(w.unreachable, m.Name)
		log.InfoContext(logging.State(topic), "a node answers again")
	case alive || w.unreachable[m.Name] || !reliable || last.at.IsZero() && now.Sub(w.knownSince[m.Name]) < startTimeout:
		// there is nothing new, or it is too early to say
	case last.Leaving:
		w.unreachable[m.Name] = true
		log.InfoContext(logging.Alarm(topic), "a node was stopped: start it again, or remove it with belfry cluster remove")
	default:
		w.unreachable[m.Name] = true
		log.WarnContext(logging.Alarm(topic), "a node does not answer: check that it runs and can be reached")
	}
}
