package query

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// PoolBacklogs returns the queues as an autoscaler needs them: the field Due has all runs that another executor would start.
// The pool of each function has a queue, also while it is idle. The list is empty while the node loads its backlog.
func (rd *Reader) PoolBacklogs() ([]api.Queue, error) {
	c, err := rd.takeCensus(queueID{}, nil)
	if err != nil || !c.complete {
		return nil, err
	}

	err = rd.scheduler.Look(func(st *projection.State) {
		p := rd.present(st)
		c.countExcessOfGroups(p)
		c.countUnservedAsDue(p)
		c.countExcessAsBlocked(p)
	})
	if err != nil {
		return nil, err
	}

	for _, queue := range c.defaults {
		if !queue.hasReports() {
			c.queue(queue.queueID)
		}
	}

	needsNoExecutor := func(q api.Queue) bool { return q.ID == api.QueueOfAutomations }
	return slices.DeleteFunc(c.answer(false).Queues, needsNoExecutor), nil
}

// countUnservedAsDue changes the counts of the functions that wait for the first executor of their application in a pool.
// If it has some that are missing a task, copies of them would not help.
func (c *census) countUnservedAsDue(p *present) {
	for id, q := range c.queues {
		for target, f := range q.functions {
			unserved := f.BlockedBy[api.HeldNoExecutor]
			function := p.state.FunctionByRef(target, true)
			if unserved == 0 || function == nil || p.live.For(function).HasApplication(id.pool) || p.isSuspended(target) {
				continue
			}

			f.Due += unserved
			f.Blocked -= unserved
			f.OldestDue = earlier(f.OldestDue, f.OldestBlocked)
		}
	}
}

// countExcessAsBlocked keeps the due runs of each queue within the concurrency of their limits. A limit blocks runs only
// once it is full, so an autoscaler would otherwise see the whole backlog and nothing in turns.
func (c *census) countExcessAsBlocked(p *present) {
	for _, q := range c.queues {
		taken := map[*projection.Limit]int{}

		for target, f := range q.functions {
			l := p.state.LimitOf(target)
			if l == nil || f.Due == 0 {
				continue
			}
			concurrency := p.state.Gate(l.ID, nil, p.now).Concurrency
			if concurrency == 0 {
				continue
			}

			room := max(0, concurrency-sum(p.runningIn(l))-taken[l])
			excess := max(0, f.Due-room)
			f.Due -= excess
			f.Blocked += excess
			taken[l] += f.Due
		}
	}
}

// countExcessOfGroups does the same for the concurrency of each group. It is an estimate where a sample stands for several runs.
func (c *census) countExcessOfGroups(p *present) {
	type group struct{ limit, name string }
	taken := map[group]int{}

	for _, s := range c.samples {
		l := p.state.Limit(s.held.Limit.ID)
		if s.held.Reason != api.HeldSlots || s.held.Group == nil || l == nil {
			continue
		}

		g := group{l.ID, *s.held.Group}
		taken[g]++

		concurrency := p.state.Gate(l.ID, &g.name, p.now).Concurrency
		if concurrency > 0 && p.runningIn(l)[g.name]+taken[g] > concurrency {
			s.of.Due -= s.count
			s.of.Blocked += s.count
		}
	}
}

// isSuspended says that a pause of its limit or a snooze stops all runs of a function. heldDue names a missing executor first.
func (p *present) isSuspended(target string) bool {
	owner := target
	if l := p.state.LimitOf(target); l != nil {
		owner = l.ID
	}

	gate := p.state.Gate(owner, nil, p.now)
	return gate.Paused != 0 || gate.Snoozed != 0
}
