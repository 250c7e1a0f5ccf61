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
// A job that has changed keeps its entry: first drops an entry that is out of date.
type pool struct {
	name  string
	ready readyQueue
	// unserved is since when runs wait though no executor of the pool is alive. It is zero if none
	// wait, or one is alive.
	unserved time.Time
}

type readyJob struct {
	job      *projection.Job
	priority int
	due      eventlog.Time
}

type readyQueue []readyJob

func (q readyQueue) Len() int { return len(q) }

func (q readyQueue) Less(a, b int) bool {
	x, y := q[a], q[b]
	switch {
	case x.priority != y.priority:
		return x.priority > y.priority
	case x.due != y.due:
		return x.due < y.due
	}
	return x.job.ID < y.job.ID
}

func (q readyQueue) Swap(a, b int) { q[a], q[b] = q[b], q[a] }

// Push implements heap.Interface.
func (q *readyQueue) Push(x any) { *q = append(*q, x.(readyJob)) }

// Pop implements heap.Interface.
func (q *readyQueue) Pop() any {
	last := len(*q) - 1
	x := (*q)[last]
	(*q)[last] = readyJob{}
	*q = (*q)[:last]
	return x
}

// take removes the first job.
func (p *pool) take() readyJob { return heap.Pop(&p.ready).(readyJob) }

// noPool is the pool of jobs that need no executor: they run an automation, or their function is gone. No real pool has this name.
const noPool = ""

// poolOf is the pool of the function that a job names now.
func poolOf(state *projection.State, job *projection.Job) string {
	if f := state.Next(job); f != nil {
		return f.Pool
	}
	return noPool
}

// add takes a job that is due.
func (r readyPools) add(state *projection.State, job *projection.Job) {
	name := poolOf(state, job)
	queue := r[name]
	if queue == nil {
		queue = &pool{name: name}
		r[name] = queue
	}
	heap.Push(&queue.ready, readyJob{job, job.Live.Priority, job.Live.Due})
}

// unchanged says whether a job still waits as it did when it was added. An event
// that changed it has added it again.
func (r readyJob) unchanged() bool {
	return r.job.Status == projection.Queued && r.job.Live.Due == r.due && r.job.Live.Priority == r.priority && !r.job.HasCallsToStart()
}

// first is the next job of a pool to claim, nil if there is none.
func (p *pool) first(state *projection.State, at eventlog.Time) *readyJob {
	for len(p.ready) > 0 {
		r := &p.ready[0]
		switch {
		case !r.unchanged() || poolOf(state, r.job) != p.name || state.Held(r.job):
			heap.Pop(&p.ready)
		case r.due > at: // the clock went back
			state.PutBack(p.take().job)
		default:
			return r
		}
	}
	return nil
}

// reroute moves all jobs to the pools that their functions name now.
func (r readyPools) reroute(state *projection.State) {
	var all []readyJob
	for _, queue := range r {
		all = append(all, queue.ready...)
		queue.ready = nil
	}
	for _, ready := range all {
		if ready.unchanged() {
			r.add(state, ready.job)
		}
	}
}

// putBack returns all jobs to the state, as this node no longer decides.
func (r readyPools) putBack(state *projection.State) {
	for _, queue := range r {
		for _, ready := range queue.ready {
			if ready.unchanged() {
				state.PutBack(ready.job)
			}
		}
	}
	clear(r)
}
