package query

import (
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// PoolBacklogs returns the queues as an autoscaler needs them: the field Due has all runs that another executor would start.
// The pool of each function has a queue, also while it is idle. While the node loads its backlog, there are none.
func (rd *Reader) PoolBacklogs() ([]api.Queue, error) {
	counted, err := rd.countQueues(queueID{}, nil)
	if err != nil || counted.Incomplete {
		return nil, err
	}

	idle := map[queueID]bool{}
	err = rd.scheduler.Look(func(st *projection.State) {
		for _, id := range readDefaultQueues(st) {
			idle[id] = id.pool != wire.AbortPool || id.kind == api.QueueOfCode
		}
	})
	if err != nil {
		return nil, err
	}

	var queues []api.Queue
	for _, q := range counted.Queues {
		if q.Pool == "" { // automations need no executor
			continue
		}
		if err := rd.countUnservedAsDue(&q); err != nil {
			return nil, err
		}

		queues = append(queues, q)
		delete(idle, idOfQueue(q))
	}

	for id, isShown := range idle {
		if isShown {
			queues = append(queues, api.Queue{ID: id.String(), Pool: id.pool, Tasks: id.kind == api.QueueOfTasks})
		}
	}
	return queues, nil
}

func idOfQueue(q api.Queue) queueID {
	if q.Tasks {
		return queueID{kind: api.QueueOfTasks, pool: q.Pool}
	}
	return queueID{kind: api.QueueOfCode, pool: q.Pool}
}

// countUnservedAsDue changes a queue that has no executor. If it has some that are missing a task, copies of them would not help.
func (rd *Reader) countUnservedAsDue(q *api.Queue) error {
	unserved := q.BlockedBy[api.HeldNoExecutor]
	if q.ExecutorCount > 0 || unserved == 0 {
		return nil
	}

	q.Due += unserved
	q.Blocked -= unserved
	if q.Blocked == 0 {
		q.OldestDue = earlier(q.OldestDue, q.OldestBlocked)
		return nil
	}

	// The oldest blocked run may be that of a paused function.
	details, err := rd.countQueues(idOfQueue(*q), nil)
	for _, queue := range details.Queues {
		for _, f := range queue.Functions {
			if f.BlockedBy[api.HeldNoExecutor] > 0 {
				q.OldestDue = earlier(q.OldestDue, f.OldestBlocked)
			}
		}
	}
	return err
}
