package membership

import (
	"context"
	"errors"
	"fmt"
)

// answer serves a request of another node.
func (c *Cluster) answer(q request) response {
	a := response{V: wireVersion, Self: c.cfg.Self, Formats: c.cfg.Formats, Cluster: c.roster.id(), EventLevel: c.fsm.eventLevel(), Reached: c.formation.reachedNodes()}
	if a.Refused = whyStandalone(a.Self); a.Refused != "" {
		return a
	}
	if a.Refused = c.cfg.incompatible(q.Self, q.Formats); a.Refused != "" {
		return a
	}
	leader, addr := c.raft.leader()
	if leader == "" {
		c.roster.hear(q.Self, q.Cluster)
	}
	a.Leader = addr
	a.Applied, a.Copy = c.raft.running.Load().AppliedIndex(), c.cfg.Copy()
	a.Starting = !c.wantsVote.Load()
	ctx, cancel := context.WithTimeout(c.life.Context(), answerTimeout)
	defer cancel()
	switch q.Ask {
	case askHello:
		a.OK = true
		if q.Event > 0 {
			a.Event = c.cfg.Event(q.Event)
		}
	case askJoin:
		if !c.IsLeader() {
			a.Lost = c.Lost()
			break
		}
		admit := c.changes.admit
		if q.ReplaceLost {
			admit = c.changes.admitReplacement
		}
		err := admit(ctx, q.Self, q.Cluster)
		a.NextName = nextName(err)
		a.OK, a.Applied = err == nil, c.raft.running.Load().AppliedIndex() // now it is all that the cluster has agreed on
		if errors.Is(err, ErrCopy) {
			a.Refused, a.Fault = reason(err, ErrCopy), faultCopy
		} else if errors.Is(err, ErrRefused) {
			a.Refused = reason(err, ErrRefused)
		}
	case askApply:
		r, err := c.applyFor(ctx, q)
		switch {
		case err == nil:
			a.OK, a.Stream, a.Secret = true, r.stream, r.secret
		case errors.Is(err, ErrRefused):
			a.Refused = reason(err, ErrRefused)
		case errors.Is(err, ErrNotLeader), errors.Is(err, ErrStopped):
			a.Fault = faultNotLeader
		default:
			a.Fault = faultUnknown
		}
	default:
		a.Refused = fmt.Sprintf("this node does not know the request %q: update it", q.Ask)
	}
	return a
}
