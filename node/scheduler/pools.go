package scheduler

import (
	"container/heap"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// readyPools hold the jobs that are due until an executor has room for them, by the name of their pool.
type readyPools map[string]*pool

// pool is what is due for the executors of one pool, by priority and then by due time.
// A job that has changed keeps its entry: first drops an entry that is stale.
type pool struct {
	name  string
	ready readyQueue
	// unserved is since when runs wait though no executor of the pool is alive. It is zero if none
	// wait, or one is alive.
	unserved time.Time
}

type readyQueue []*projection.Due

func (q readyQueue) Len() int { return len(q) }

func (q readyQueue) Less(a, b int) bool {
	x, y := q[a], q[b]
	switch {
	case x.Priority != y.Priority:
		return x.Priority > y.Priority
	case x.At != y.At:
		return x.At < y.At
	}
	return x.ID < y.ID
}

func (q readyQueue) Swap(a, b int) { q[a], q[b] = q[b], q[a] }

// Push implements heap.Interface.
func (q *readyQueue) Push(x any) { *q = append(*q, x.(*projection.Due)) }

// Pop implements heap.Interface.
func (q *readyQueue) Pop() any {
	last := len(*q) - 1
	x := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	return x
}

// take removes the first job.
func (p *pool) take() *projection.Due { return heap.Pop(&p.ready).(*projection.Due) }

// noPool is the pool of jobs that need no executor: they run an automation, or their function is gone. No real pool has this name.
const noPool = ""

// poolOf is the pool of the function that a job names now.
func poolOf(state *projection.State, due *projection.Due) string {
	if f := state.FunctionByRef(due.Target, true); f != nil {
		return f.Pool
	}
	return noPool
}

// add takes a job that is due.
func (r readyPools) add(state *projection.State, due *projection.Due) {
	name := poolOf(state, due)
	queue := r[name]
	if queue == nil {
		queue = &pool{name: name}
		r[name] = queue
	}
	heap.Push(&queue.ready, due)
}

// first is the next job of a pool to claim, nil if there is none.
func (p *pool) first(state *projection.State, at eventlog.Time) *projection.Due {
	for len(p.ready) > 0 {
		switch due := p.ready[0]; {
		case due.Stale || poolOf(state, due) != p.name || state.Hold(due):
			p.take()
		case due.At > at: // the clock went back
			state.PutBack(p.take())
		default:
			return due
		}
	}
	return nil
}

// reroute moves all jobs to the pools that their functions name now.
func (r readyPools) reroute(state *projection.State) {
	var all []*projection.Due
	for _, queue := range r {
		all = append(all, queue.ready...)
		queue.ready = nil
	}
	for _, due := range all {
		if !due.Stale {
			r.add(state, due)
		}
	}
}

// putBack returns all jobs to the state, as this node no longer decides.
func (r readyPools) putBack(state *projection.State) {
	for _, queue := range r {
		for _, due := range queue.ready {
			state.PutBack(due)
		}
	}
	clear(r)
}
