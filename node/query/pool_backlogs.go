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

	err = rd.scheduler.Look(func(st *projection.State) { c.countUnservedAsDue(rd.present(st)) })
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

// isSuspended says that a pause of its limit or a snooze stops all runs of a function. heldDue names a missing executor first.
func (p *present) isSuspended(target string) bool {
	owner := target
	if l := p.state.LimitOf(target); l != nil {
		owner = l.ID
	}

	gate := p.state.Gate(owner, nil, p.now)
	return gate.Paused != 0 || gate.Snoozed != 0
}
