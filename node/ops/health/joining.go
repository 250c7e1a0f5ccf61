package health

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

const (
	// joinerSilence is how long a node that joins may be silent before it counts as gone. A busy one may miss
	// an answer.
	joinerSilence = 5 * time.Second
	// joiningMax is how long a node may join before that is a problem. It copies the event log meanwhile.
	joiningMax = time.Minute
)

// joiner is a member that has never been ready, so it has no vote yet. It sends no heartbeats before it is ready.
type joiner struct {
	since, answered time.Time // since when this node knows it, and when it last answered
}

// joiners by name.
type joiners map[string]joiner

// next returns the joiners after the members were asked whether they run.
func (j joiners) next(peers []membership.Peer, now time.Time) joiners {
	next := joiners{}
	for _, p := range peers {
		if p.Vote {
			continue
		}
		node := j.find(p.Name, now)
		if p.Answers {
			if !node.alive(now) {
				node.since = now // it was started again
			}
			node.answered = now
		}
		next[p.Name] = node
	}
	return next
}

// find returns a joiner. A new one counts as alive, because it has just asked the leader for admission.
func (j joiners) find(name string, now time.Time) joiner {
	if known, ok := j[name]; ok {
		return known
	}
	return joiner{since: now, answered: now}
}

func (j joiner) alive(now time.Time) bool { return now.Sub(j.answered) < joinerSilence }

// describe says for how long a node has been joining, or what is wrong with it.
func (j joiner) describe(name string, alive bool, now time.Time) (text string, problem bool) {
	took := now.Sub(j.since).Round(time.Second)
	switch {
	case !alive:
		return fmt.Sprintf("node %s began to join and was never ready; the cluster does not count on it: see its log and start it again, or run \"belfry cluster remove %s\"", name, name), true
	case took > joiningMax:
		return fmt.Sprintf("node %s has been joining for %s: its log says what it waits for", name, took), true
	}
	return fmt.Sprintf("node %s is joining (for %s)", name, took), false
}

// WatchJoiners asks the nodes that join whether they run, until ctx ends.
func (m *Monitor) WatchJoiners(ctx context.Context, interval time.Duration) {
	_ = clock.Until(ctx, interval, func() (bool, error) {
		next := joiners{}
		if m.someoneJoins() {
			next = m.joining().next(m.cfg.Members.Peers(ctx), time.Now())
		}
		if ctx.Err() == nil {
			m.joiners.Store(&next)
		}
		return false, nil
	})
}

func (m *Monitor) joining() joiners {
	if known := m.joiners.Load(); known != nil {
		return *known
	}
	return nil
}

func (m *Monitor) someoneJoins() bool {
	for name := range m.cfg.Members.State().Members {
		if !m.votes(name) {
			return true
		}
	}
	return false
}
