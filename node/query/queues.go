package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler/forecast"
	"github.com/belfryhq/belfry/projection"
)

const (
	// examinedMax is about how many runs of mixed classes one request examines. Each takes a few reads of the store.
	examinedMax = 2000
	// sampledMax is how many it examines of a class that has more than its share. They lie far apart, so no cache has them.
	sampledMax = 200
	// examinedPortion is how many of them it examines at once, while the scheduler waits.
	examinedPortion = 100
)

// Queues answers run.queues from the memory of this node. Its cost grows with the functions, and not with their runs.
func (rd *Reader) Queues(ctx context.Context, by Caller, in api.QueuesInput) (api.Queues, error) {
	wanted, err := parsePool(in.Pool)
	if err != nil {
		return api.Queues{}, err
	}
	allowed, err := rd.allowedTargets(ctx, by)
	if err != nil {
		return api.Queues{}, err
	}

	if err := rd.CatchUp(ctx, by); err != nil {
		return api.Queues{}, err
	}

	c, err := rd.takeCensus(wanted, allowed)
	if err != nil {
		return api.Queues{}, err
	}

	answer := c.answer(wanted != queueID{})
	err = rd.confirmStalls(ctx, &answer)
	return answer, err
}

func (rd *Reader) takeCensus(wanted queueID, allowed *access.Targets) (*census, error) {
	c := &census{wanted: wanted, allowed: allowed, queues: map[queueID]*countedQueue{}}
	err := rd.scheduler.Look(func(st *projection.State) { c.read(rd.present(st)) })
	if err != nil {
		return nil, err
	}

	for portion := range slices.Chunk(c.samples, examinedPortion) {
		err := rd.scheduler.Look(func(st *projection.State) {
			p := rd.present(st)
			for n := range portion {
				s := &portion[n]
				s.held = p.heldInQueue(s.id)
				s.of.addLate(s.held.Reason, s.count, s.since, s.id)
			}
		})
		if err != nil {
			return nil, err
		}
	}

	c.addSeries()
	err = rd.scheduler.Look(func(st *projection.State) { c.describe(rd.present(st)) })
	return c, err
}

// census counts the open jobs for one request.
type census struct {
	wanted  queueID
	allowed *access.Targets // as in selection

	now      eventlog.Time
	complete bool
	defaults defaultQueues
	history  forecast.History
	queues   map[queueID]*countedQueue
	samples  []lateSample
}

type countedQueue struct {
	functions map[string]*countedFunction // by id
	executors []api.QueueExecutor
	takers    map[string]bool // the names of the executors that may start a due run; empty if none is due
}

// countedFunction has the jobs of a function or an automation in one queue.
type countedFunction struct {
	api.QueueFunction
	series forecast.Series
}

// lateSample stands for consecutive jobs of a mixed class, whose time has come.
type lateSample struct {
	of    *countedFunction
	id    string // of the first one
	since eventlog.Time
	count int
	held  *api.Held // of the first one, once it is examined
}

func (c *census) queue(id queueID) *countedQueue {
	if c.queues[id] == nil {
		c.queues[id] = &countedQueue{functions: map[string]*countedFunction{}, takers: map[string]bool{}}
	}
	return c.queues[id]
}

// function returns nil if the request does not cover these jobs.
func (c *census) function(target, pool string) *countedFunction {
	id := c.defaults.of(target, pool)
	if id.kind == "" || !c.defaults.selects(c.wanted, target, pool) || !c.allowed.HasAll(target) {
		return nil
	}

	functions := c.queue(id).functions
	if functions[target] == nil {
		functions[target] = new(countedFunction)
	}
	return functions[target]
}

func (c *census) read(p *present) {
	c.now = p.now
	c.complete = p.state.HasAllDue(p.now)
	c.defaults = readDefaultQueues(p.state)
	c.history = p.live.Trend()

	for g, n := range p.state.OpenGroups() {
		switch f := c.function(g.Target, g.Pool); {
		case f == nil:
		case g.Status == projection.Processing:
			f.Running += n
		case g.Retries:
			f.Retrying += n
		default:
			f.Later += n
		}
	}

	c.readBacklogs(p)
}

// readBacklogs takes the jobs whose time has come out of Retrying and Later.
func (c *census) readBacklogs(p *present) {
	var mixed []projection.Backlog
	for b := range p.state.Backlogs(c.now) {
		f := c.function(b.Target, b.Pool)
		if f == nil {
			continue
		}

		if b.Retries {
			f.Retrying -= b.Count
		} else {
			f.Later -= b.Count
		}

		if reason := p.reasonOfClass(b.QueueClass); reason != "" {
			f.addLate(reason, b.Count, b.Oldest().At, b.Oldest().ID)
		} else {
			mixed = append(mixed, b)
		}
	}

	// Small classes come first, and leave the rest of their share to the large ones.
	slices.SortFunc(mixed, func(a, b projection.Backlog) int { return cmp.Compare(a.Count, b.Count) })
	for n, b := range mixed {
		if share := (examinedMax - len(c.samples)) / (len(mixed) - n); b.Count <= share {
			c.sample(b, b.Count)
		} else {
			c.sample(b, min(max(share, 1), sampledMax))
		}
	}
}

// sample picks evenly spaced jobs of a backlog.
func (c *census) sample(b projection.Backlog, picks int) {
	f := c.function(b.Target, b.Pool)
	f.Estimated = f.Estimated || picks < b.Count

	for d, count := range b.Spaced(picks) {
		c.samples = append(c.samples, lateSample{of: f, id: d.ID, since: d.At, count: count})
	}
}

// addLate counts jobs that wait for one reason. since and id are those of the oldest.
func (f *countedFunction) addLate(reason api.HeldReason, count int, since eventlog.Time, id string) {
	late := api.QueueCounts{Due: count, OldestDue: since, OldestID: id}
	if reason != api.HeldSlots {
		late = api.QueueCounts{Blocked: count, BlockedBy: map[api.HeldReason]int{reason: count}, OldestBlocked: since, OldestID: id}
	}
	addCounts(&f.QueueCounts, late)
}

// addCounts adds all but the forecast.
func addCounts(sum *api.QueueCounts, more api.QueueCounts) {
	oldest := earlier(sum.OldestDue, sum.OldestBlocked)
	if earlier(oldest, earlier(more.OldestDue, more.OldestBlocked)) != oldest {
		sum.OldestID = more.OldestID
	}
	sum.OldestDue = earlier(sum.OldestDue, more.OldestDue)
	sum.OldestBlocked = earlier(sum.OldestBlocked, more.OldestBlocked)

	sum.Due += more.Due
	sum.Blocked += more.Blocked
	sum.Running += more.Running
	sum.Retrying += more.Retrying
	sum.Later += more.Later
	sum.Estimated = sum.Estimated || more.Estimated

	for reason, n := range more.BlockedBy {
		if sum.BlockedBy == nil {
			sum.BlockedBy = map[api.HeldReason]int{}
		}
		sum.BlockedBy[reason] += n
	}
}

// earlier ignores a time that is 0.
func earlier(a, b eventlog.Time) eventlog.Time {
	if a == 0 || b == 0 {
		return cmp.Or(a, b)
	}
	return min(a, b)
}

// addSeries gives each function its samples. It also adds the functions that have only recent runs.
func (c *census) addSeries() {
	for line, series := range c.history.ByLine() {
		if f := c.function(line.Target, line.Pool); f != nil {
			f.series = f.series.Plus(series)
		}
	}
}

// describe adds the idle queues that have executors, and all names.
func (c *census) describe(p *present) {
	idle := map[queueID]bool{}
	for target, queue := range c.defaults {
		if c.defaults.selects(c.wanted, target, "") && c.allowed.HasAll(target) {
			idle[queue.queueID] = true
		}
	}
	if c.allowed == nil {
		addNamed := func(id queueID) { idle[id] = idle[id] || c.wanted.selects(id) }
		ofCode, ofTasks := p.live.NamedPools()
		for _, pool := range ofCode {
			addNamed(queueID{api.QueueOfCode, pool})
		}
		for _, pool := range ofTasks {
			addNamed(queueID{api.QueueOfTasks, pool})
		}
	}

	executors := func(id queueID) []api.QueueExecutor {
		return p.live.QueueExecutors(id.pool, id.kind == api.QueueOfTasks)
	}
	for id, shown := range idle {
		if shown && len(executors(id)) > 0 {
			c.queue(id)
		}
	}

	for id, q := range c.queues {
		if id.pool != "" {
			q.executors = executors(id)
		}
		for target, f := range q.functions {
			f.Function, f.Automation = record.Target(p.state, target)
			function := p.state.FunctionByRef(target, true)
			if function == nil {
				continue
			}

			f.App = function.Task.App
			if f.Due > 0 {
				for _, name := range p.live.For(function).Executors(id.pool) {
					q.takers[name] = true
				}
			}
		}
	}
}

func (c *census) answer(withDetails bool) api.Queues {
	answer := api.Queues{Now: c.now, Queues: []api.Queue{}, Incomplete: !c.complete}

	var all []*countedFunction
	for id, q := range c.queues {
		row := api.Queue{ID: id.String(), Pool: id.pool, Tasks: id.kind == api.QueueOfTasks}
		q.countSlots(&row)

		var functions []*countedFunction
		for _, f := range q.functions {
			functions = append(functions, f)
		}
		row.QueueCounts = c.sum(functions...)
		all = append(all, functions...)

		if withDetails {
			row.Functions = c.rowsOf(functions)
		}
		if withDetails && c.allowed == nil {
			row.Executors = q.executors
		}
		answer.Queues = append(answer.Queues, row)
	}

	answer.Total = c.sum(all...)
	slices.SortFunc(answer.Queues, func(a, b api.Queue) int {
		const last = "\xff"
		return cmp.Or(cmp.Compare(cmp.Or(a.Pool, last), cmp.Or(b.Pool, last)), cmp.Compare(a.ID, b.ID))
	})
	return answer
}

// countSlots leaves out the executors that can start none of the due runs, such as those of another application.
func (q *countedQueue) countSlots(row *api.Queue) {
	for _, e := range q.executors {
		if e.Drained || len(q.takers) > 0 && !q.takers[e.Name] {
			continue
		}

		row.ExecutorCount++
		row.Slots += e.Slots
		row.Busy += e.Busy
		row.AsyncRuns += e.AsyncRuns
		row.Shared = row.Shared || e.Shared
	}
}

func (c *census) rowsOf(functions []*countedFunction) []api.QueueFunction {
	rows := make([]api.QueueFunction, len(functions))
	for n, f := range functions {
		rows[n] = f.QueueFunction
		rows[n].QueueCounts = c.sum(f)
	}

	slices.SortFunc(rows, func(a, b api.QueueFunction) int {
		return cmp.Or(b.Due+b.Blocked-a.Due-a.Blocked, b.Running-a.Running, cmp.Compare(a.Function.Name+a.Automation.Name, b.Function.Name+b.Automation.Name))
	})
	return rows
}

// sum adds up some functions, and forecasts their backlog.
func (c *census) sum(functions ...*countedFunction) (sum api.QueueCounts) {
	var moving, stopped forecast.Series
	backlog := 0
	for _, f := range functions {
		addCounts(&sum, f.QueueCounts)
		if f.isStopped() {
			stopped = stopped.Plus(f.series)
			continue
		}

		moving = moving.Plus(f.series)
		backlog += movingBacklog(f.QueueCounts)
	}

	if backlog == 0 && sum.Blocked > 0 {
		sum.Forecast = c.history.Forecast(moving.Plus(stopped), 0, c.now)
		sum.Forecast.Trend = api.TrendStalled
		sum.Forecast.Stopped = sum.Blocked
		return sum
	}

	sum.Forecast = c.history.Forecast(moving, backlog, c.now)
	sum.Forecast.Stopped = sum.Due + sum.Blocked - backlog
	return sum
}

// isStopped says that the function has a backlog, and that the ends of other runs will start none of it.
func (f *countedFunction) isStopped() bool {
	return f.Blocked > 0 && movingBacklog(f.QueueCounts) == 0
}
