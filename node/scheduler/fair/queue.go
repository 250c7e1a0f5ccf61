package fair

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// NoPool is the pool of jobs that need no executor: they run an automation, start calls, or their function is gone. No real
// pool has this name.
const NoPool = ""

// TaskPrefix precedes the name of a pool for its tasks. They queue apart from stored code, since other executors run them.
const TaskPrefix = "app:"

const (
	// sortMax is how many runs one call of Sort puts into their groups: about ten milliseconds with reads of the store.
	sortMax = 500
	// meanLasts is for how many milliseconds the duration of a line's attempts says something about its next one.
	meanLasts = 2000
	// waitBack is for how many milliseconds the queue waits for a clock that has gone back. That is cheaper than filling it anew.
	waitBack = 1000
)

// Queue has the jobs that are due and have not started. It is not safe for concurrent use.
type Queue struct {
	state        *projection.State
	pools        map[string]*node
	flows        map[string]*flow // by the id of the limit, the function or the automation
	limits       map[string]*flow // those of limits
	running      map[string]*node // the leaves of the open attempts, by job
	timers       seatHeap[*gate]  // gates that have runs, and open later
	aside        []Choice
	linesAside   []*node
	classesAside []*entry
	parked       map[*line]struct{} // see Park
	parkedRuns   []*projection.Due  // see ParkRun
	turn         uint64
	now          eventlog.Time
	stalled      bool // see Advance
	behind       bool // the clock has gone back a little, and has not reached now again
}

// New makes an empty queue for the jobs of a state.
func New(state *projection.State) *Queue {
	return &Queue{
		state: state, pools: map[string]*node{}, flows: map[string]*flow{}, limits: map[string]*flow{}, running: map[string]*node{},
		parked: map[*line]struct{}{},
	}
}

// TakeOver counts the attempts that are open in the state. Call it once, when this node begins to decide.
func (q *Queue) TakeOver(now eventlog.Time) {
	q.now = now
	q.state.OpenClaims(q.adopt)
}

// adopt counts an open attempt under the limit that its function has now.
func (q *Queue) adopt(job *projection.Job) {
	f := q.flowOf(job.Target)
	leaf := f.leaf(q.keyOf(job.Target, job.Live.Pool, job.Kind == projection.KindTrigger), f.groupOf(job.ID))
	q.running[job.ID] = leaf
	leaf.count(0, 1)
}

// Clear returns all jobs to the state, and forgets the open attempts.
func (q *Queue) Clear() {
	q.UnparkRuns()
	for _, f := range q.flows {
		f.dissolve()
	}
	clear(q.running)
	clear(q.pools)
}

// poolOf finds or makes the pool of a line.
func (q *Queue) poolOf(l *line) *node {
	name := l.pool
	if l.task != "" {
		name = TaskPrefix + name
	}

	if q.pools[name] == nil {
		q.pools[name] = new(node)
	}
	return q.pools[name]
}

// ownerOf is the id of the flow of a function or an automation.
func (q *Queue) ownerOf(target string) string {
	if l := q.state.LimitOf(target); l != nil {
		return l.ID
	}
	return target
}

func (q *Queue) flowOf(target string) *flow { return q.flow(q.ownerOf(target)) }

func (q *Queue) flow(id string) *flow {
	f := q.flows[id]
	if f == nil {
		f = &flow{queue: q, id: id, limit: q.state.Limit(id), groups: map[string]*gate{}, lines: map[lineKey]*line{}, requests: map[requestInLeaf]int{}}
		if q.flows[id], f.whole.flow = f, f; f.limit != nil {
			q.limits[id] = f
		}
		f.whole.read(q.now)
	}
	return f
}

// callsOf is the id of the flow in which the runs of a function wait to start their calls. That is no attempt, so no gate holds it.
func callsOf(target string) string { return "calls of " + target }

// Advance sets the time of the calls that follow. stalled says that the log is slow: claims would then reach their
// executors in a bunch, so nothing starts under a rate.
func (q *Queue) Advance(now eventlog.Time, stalled bool) {
	back := now < q.now
	if q.behind = back && q.now-now <= waitBack; q.behind {
		return
	}
	if q.now = now; back { // runs may no longer be due, and open gates may be closed
		for _, f := range q.flowsNow() {
			q.rebuild(f)
		}
	}
	for len(q.timers) > 0 && q.timers[0].opens <= now {
		q.timers[0].changed()
	}
	if stalled != q.stalled {
		q.stalled = stalled
		for _, f := range q.limits {
			f.whole.changed()
		}
	}
}

// NextOpening is when the next gate with waiting runs opens. It returns false if no run waits for a time.
func (q *Queue) NextOpening() (at eventlog.Time, any bool) {
	if q.behind {
		return q.now, true
	}
	if len(q.timers) == 0 {
		return 0, false
	}
	return q.timers[0].opens, true
}

// Add takes a job of projection.State.TakeDue.
func (q *Queue) Add(d *projection.Due) {
	if d.StartsCalls {
		q.flow(callsOf(d.Target)).place(d, "")
	} else if f := q.flowOf(d.Target); f.hasGroups() {
		d.Holder = f
		f.unsorted.keep((*run)(d), true)
	} else {
		f.place(d, "")
	}
}

// Sort puts some of the added runs into their groups. Only then can they start. It returns true if more are left.
func (q *Queue) Sort() (left bool) {
	busy := 0
	for _, f := range q.limits {
		busy += min(len(f.unsorted), 1)
	}
	for _, f := range q.limits {
		f.sort(sortMax/max(busy, 1) + 1)
		left = left || len(f.unsorted) > 0
	}
	return left
}

// Pools visits the pools that have had runs, with the number of those that wait.
func (q *Queue) Pools() iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		for name, pool := range q.pools {
			if !yield(name, int(pool.waiting)) {
				return
			}
		}
	}
}

// Turns lists the pools that could start a run. The one that has waited longest for a start comes first.
func (q *Queue) Turns() (pools []string) {
	for name, pool := range q.pools {
		if len(pool.kids) > 0 {
			pools = append(pools, name)
		}
	}

	slices.SortFunc(pools, func(a, b string) int { return cmp.Compare(q.pools[a].turn, q.pools[b].turn) })
	return pools
}

// Ready visits the runs of a pool that wait only for a slot, in no order.
func (q *Queue) Ready(pool string) iter.Seq[*projection.Due] {
	return func(yield func(*projection.Due) bool) {
		if root := q.pools[pool]; root != nil {
			root.visit(yield)
		}
	}
}

// Choice is the run whose turn it is. It is valid until the next change of the queue or the state.
type Choice struct {
	*projection.Due
	Group string
	// Takes is how long the attempts of its line took of late. Known is false if that says nothing about this one.
	Takes time.Duration
	Known bool
	// AtOnce says that the run must not wait on its executor. The scheduler sets it.
	AtOnce bool
	// Short says that the run is expected to end within a few seconds.
	Short bool
	// Slots and RunsPerWorker are the settings of its function.
	Slots, RunsPerWorker int
	// Pool is that of the run, without TaskPrefix. Task is "" for stored code.
	Pool, Task string

	leaf *node
}

// First returns the run that starts next in a pool; false if none may start now. Call Start, SetAside or Remove, or leave it.
func (q *Queue) First(pool string) (_ Choice, any bool) {
	root := q.pools[pool]
	if root == nil || len(root.kids) == 0 || q.behind {
		return Choice{}, false
	}
	if len(q.classesAside) > 0 {
		return q.firstOfOtherClasses(root)
	}
	return q.choice(firstLeaf(root.kids[0])), true
}

// firstLeaf is the leaf whose turn it is below the node of a flow.
func firstLeaf(flow *node) *node {
	leaf := flow.kids[0].kids[0]
	// The lines of a bounded group take turns. Else the line with the fewest running attempts would get all its starts.
	if each := leaf.gate.bound(); each != (projection.Bound{}) {
		for other := leaf.gate.nodes; other != nil; other = other.sibling {
			if other.place > 0 && !other.parent.aside && other.parent.parent == leaf.parent.parent && other.ahead(leaf, each.Step > 0 || leaf.byTurn) {
				leaf = other
			}
		}
	}
	return leaf
}

// choice is the first run of a leaf.
func (q *Queue) choice(leaf *node) Choice {
	took := leaf.line.took
	known := took.last != 0 && (q.now-took.last < meanLasts || leaf.line.running > 0)
	return Choice{
		Due: (*projection.Due)(leaf.runs[0]), Group: leaf.gate.group, Pool: leaf.line.pool, Task: leaf.line.task,
		Takes: took.duration, Known: known, Short: leaf.line.short(), Slots: leaf.line.slots, RunsPerWorker: leaf.line.runsPerWorker, leaf: leaf,
	}
}

// Remove takes a run out of the queue.
func (q *Queue) Remove(c Choice) {
	if c.Holder != nil {
		c.leaf.Drop(c.Due)
	}
}

// Start takes a run out of the queue, counts it as running, and calls claim. If that opens no attempt, the count is taken back.
func (q *Queue) Start(c Choice, claim func()) {
	c.leaf.keepRun(c.Due, false)
	c.Holder, q.running[c.ID] = nil, c.leaf
	c.leaf.count(-1, 1)
	claim()
	q.settle(c.ID)
}

// settle stops counting a job unless it has an open attempt.
func (q *Queue) settle(job string) {
	if leaf := q.running[job]; leaf != nil && q.state.Job(job).Status != projection.Processing {
		delete(q.running, job)
		leaf.count(0, -1)
	}
}

// SetAside hides a run from First until Restore. It also takes one whose Start has opened no attempt.
func (q *Queue) SetAside(c Choice) {
	q.Remove(c)
	q.aside = append(q.aside, c)
}

// SetLineAside is SetAside for a run and all others of its line. It takes the same time for any number of them.
func (q *Queue) SetLineAside(c Choice) {
	line := c.leaf.parent
	line.aside, q.linesAside = true, append(q.linesAside, line)
	line.refresh()
}

// Restore returns the runs that were set aside.
func (q *Queue) Restore() {
	for _, c := range q.aside {
		if !c.Stale {
			c.leaf.gate.flow.place(c.Due, c.Group)
		}
	}
	for _, line := range q.linesAside {
		line.aside = false
		line.refresh()
	}
	q.aside, q.linesAside = nil, nil

	for _, e := range q.classesAside {
		e.aside = false
	}
	q.classesAside = nil
}
