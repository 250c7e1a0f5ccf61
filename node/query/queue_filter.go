package query

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// queueID names a queue.
type queueID struct {
	kind string // api.QueueOfCode, QueueOfTasks or QueueOfAutomations; "" for the ended runs of a deleted function
	pool string
}

func (q queueID) String() string { return q.kind + q.pool }

// hasReports says that the queue, or a filter, names the pool in which applications hear of their aborted tasks.
func (q queueID) hasReports() bool { return q.pool == wire.AbortPool && q.kind != api.QueueOfCode }

// selects takes the queue of a filter, in which an empty part selects all. It selects reports of aborts only by the name of
// their pool: otherwise a cancel would replace each late task with a late report.
func (q queueID) selects(other queueID) bool {
	return (q.kind == "" || q.kind == other.kind) && (q.pool == other.pool || q.pool == "" && !other.hasReports())
}

func parsePool(text string) (queueID, error) {
	if text == "" || text == api.QueueOfAutomations {
		return queueID{kind: text}, nil
	}

	id := queueID{pool: text}
	for _, kind := range []string{api.QueueOfCode, api.QueueOfTasks} {
		if pool, found := strings.CutPrefix(text, kind); found {
			id = queueID{kind: kind, pool: pool}
		}
	}

	if !eventlog.IsTaskPool(id.pool) { // it also takes each pool of stored code
		return queueID{}, api.Errorf(api.Invalid, "pool", "%.50q is not a pool: give a name such as mail, or the id of a queue such as app:mail; see run.queues", text)
	}
	return id, nil
}

// defaultQueues has the queue of each function, by its id.
type defaultQueues map[string]defaultQueue

type defaultQueue struct {
	queueID
	isOfCelery bool
}

func readDefaultQueues(st *projection.State) defaultQueues {
	queues := defaultQueues{}
	for _, r := range st.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)

		queue := queueID{kind: api.QueueOfCode, pool: f.Pool}
		if f.IsTask() {
			queue.kind = api.QueueOfTasks
		}
		queues[f.ID] = defaultQueue{queueID: queue, isOfCelery: f.Task.OnAbort != ""}
	}
	return queues
}

// selects says that a filter selects a job. The name celery also selects the Celery tasks of the pool default. The id
// of a queue is exact, since its row links to it.
func (d defaultQueues) selects(wanted queueID, target, pool string) bool {
	queue := d.of(target, pool)
	namesCelery := wanted == queueID{pool: wire.CeleryQueue}
	isAlias := namesCelery && queue.pool == api.DefaultPool && d[target].isOfCelery
	return isAlias || wanted.selects(queue)
}

// of returns the queue of a job. pool is as in projection.Entry.
func (d defaultQueues) of(target, pool string) queueID {
	if strings.HasPrefix(target, eventlog.PrefixAutomation) {
		return queueID{kind: api.QueueOfAutomations}
	}

	queue := d[target].queueID
	queue.pool = cmp.Or(pool, queue.pool)
	return queue
}

// withQueue adds the filters pool, executor, state and unstarted.
func (rd *Reader) withQueue(ctx context.Context, by Caller, s selection, in api.RunList) (selection, error) {
	switch {
	case in.Unstarted:
		s.unstarted = append(open(), ended()...)
	case in.State != "", in.Pool != "":
		s.unstarted = open()
	}

	if in.Executor != "" {
		s = s.that(func(e *projection.Entry) bool { return e.Executor == in.Executor })
	}

	s, err := rd.inState(ctx, by, s, in.State)
	hidesReports := in.State != "" && s.target == ""
	if err != nil || in.Pool == "" && !hidesReports {
		return s, err
	}
	return rd.inPool(ctx, by, s, in.Pool)
}

// inPool selects the jobs of a pool. For "", it selects all but the reports of aborts.
func (rd *Reader) inPool(ctx context.Context, by Caller, s selection, pool string) (selection, error) {
	wanted, err := parsePool(pool)
	if err != nil {
		return s, err
	}

	var queues defaultQueues
	err = rd.Read(ctx, by, func(st *projection.State) { queues = readDefaultQueues(st) })

	s = s.inGroups(func(g projection.Group) bool { return g.Status.Final() || queues.selects(wanted, g.Target, g.Pool) })
	if s.hasEnded() { // only the groups of open jobs have a pool
		s = s.that(func(e *projection.Entry) bool { return queues.selects(wanted, e.Target, e.Pool) })
	}
	return s, err
}

// inState selects the queued jobs that have a state now, or all jobs if that is "".
func (rd *Reader) inState(ctx context.Context, by Caller, s selection, state api.QueueState) (selection, error) {
	if state == "" {
		return s, nil
	}

	var now eventlog.Time
	if err := rd.Read(ctx, by, func(*projection.State) { now = rd.scheduler.Live().Now() }); err != nil {
		return s, err
	}

	s = s.only(projection.Queued)
	switch state {
	case api.QueueRetrying, api.QueueLater:
		s = s.inGroups(func(g projection.Group) bool { return g.Retries == (state == api.QueueRetrying) })
		return s.that(func(e *projection.Entry) bool { return e.Due > now }), nil
	case api.QueueLate:
	case api.QueueDue:
		s.reasons = rd.newReasonFilter(api.HeldSlots)
	case api.QueueBlocked:
		s.reasons = rd.newReasonFilter(blockingReasons()...)
	default:
		if !slices.Contains(blockingReasons(), api.HeldReason(state)) {
			return s, api.Errorf(api.Invalid, "state", "%.50q is not a state: use due, blocked, late, retrying, later, or a reason in blocked_by of run.queues", state)
		}
		s.reasons = rd.newReasonFilter(api.HeldReason(state))
	}

	s.dueBy = now
	return s.that(func(e *projection.Entry) bool { return e.Due <= now }), nil
}

// parts divides a selection with unstarted into those that one index has: its runs, and its items that have not begun.
func (s selection) parts() (runs, items selection) {
	runs = s
	runs.unstarted = nil

	items = runs.only(s.unstarted...).inGroups(func(g projection.Group) bool { return !g.Run })
	items.runs = false
	if s.dueBy != 0 && (s.due.to == 0 || s.due.to > s.dueBy) { // such an item is due at its run_date_time
		items.due.to = s.dueBy + 1
	}
	return runs, items
}

// merged returns the entries of two lists in their common order.
func merged(a, b ordered, ascending bool) ordered {
	return func(yield func(projection.Cursor, *projection.Entry) bool) {
		next, stop := iter.Pull2(a)
		defer stop()

		place, waiting, more := next()
		for at, e := range b {
			for more && place.Compare(at) < 0 == ascending {
				if !yield(place, waiting) {
					return
				}
				place, waiting, more = next()
			}

			if !yield(at, e) {
				return
			}
		}

		for more && yield(place, waiting) {
			place, waiting, more = next()
		}
	}
}
