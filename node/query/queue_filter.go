package query

import (
	"cmp"
	"context"
	"iter"
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// queueID names a queue.
type queueID struct {
	kind string // api.QueueOfCode, QueueOfTasks or QueueOfAutomations; "" for the ended runs of a deleted function
	pool string
}

func (q queueID) String() string { return q.kind + q.pool }

// selects takes the queue of a filter, in which an empty part selects all.
func (q queueID) selects(other queueID) bool {
	return (q.kind == "" || q.kind == other.kind) && (q.pool == "" || q.pool == other.pool)
}

var poolFilter = regexp.MustCompile(`^(` + api.QueueOfCode + `|` + api.QueueOfTasks + `)?([a-z0-9-]{1,32})$`)

func parsePool(text string) (queueID, error) {
	if text == "" || text == api.QueueOfAutomations {
		return queueID{kind: text}, nil
	}

	parts := poolFilter.FindStringSubmatch(text)
	if parts == nil {
		return queueID{}, api.Errorf(api.Invalid, "pool", "%.50q is not a pool: give a name such as mail, or the id of a queue such as app:mail; see run.queues", text)
	}
	return queueID{kind: parts[1], pool: parts[2]}, nil
}

// defaultQueues has the queue of each function, by its id.
type defaultQueues map[string]queueID

func readDefaultQueues(st *projection.State) defaultQueues {
	queues := defaultQueues{}
	for _, r := range st.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)

		queue := queueID{kind: api.QueueOfCode, pool: f.Pool}
		if f.IsTask() {
			queue.kind = api.QueueOfTasks
		}
		queues[f.ID] = queue
	}
	return queues
}

// of returns the queue of a job. pool is as in projection.Entry.
func (d defaultQueues) of(target, pool string) queueID {
	if strings.HasPrefix(target, eventlog.PrefixAutomation) {
		return queueID{kind: api.QueueOfAutomations}
	}

	queue := d[target]
	queue.pool = cmp.Or(pool, queue.pool)
	return queue
}

// withQueue adds the filters pool, executor, state and unstarted.
func (rd *Reader) withQueue(ctx context.Context, by Caller, s selection, in api.RunList) (selection, error) {
	s.unstarted = in.Unstarted || in.State != ""
	if in.Executor != "" {
		s = s.that(func(e *projection.Entry) bool { return e.Executor == in.Executor })
	}

	s, err := rd.inState(ctx, by, s, in.State)
	if err != nil || in.Pool == "" {
		return s, err
	}

	wanted, err := parsePool(in.Pool)
	if err != nil {
		return s, err
	}

	var queues defaultQueues
	err = rd.Read(ctx, by, func(st *projection.State) { queues = readDefaultQueues(st) })

	s = s.inGroups(func(g projection.Group) bool { return g.Status.Final() || wanted.selects(queues.of(g.Target, g.Pool)) })
	if s.hasEnded() { // only the groups of open jobs have a pool
		s = s.that(func(e *projection.Entry) bool { return wanted.selects(queues.of(e.Target, e.Pool)) })
	}
	return s, err
}

// inState selects the queued jobs that have a state now, or all jobs if that is "".
func (rd *Reader) inState(ctx context.Context, by Caller, s selection, state api.QueueState) (selection, error) {
	switch state {
	case "":
		return s, nil
	case api.QueueDue, api.QueueBlocked, api.QueueLate, api.QueueRetrying, api.QueueLater:
	default:
		return s, api.Errorf(api.Invalid, "state", "%.50q is not a state: use due, blocked, late, retrying or later", state)
	}

	var now eventlog.Time
	err := rd.Read(ctx, by, func(*projection.State) { now = rd.scheduler.Live().Now() })

	s = s.only(projection.Queued)
	if state == api.QueueRetrying || state == api.QueueLater {
		s = s.inGroups(func(g projection.Group) bool { return g.Retries == (state == api.QueueRetrying) })
		return s.that(func(e *projection.Entry) bool { return e.Due > now }), err
	}

	s.dueBy = now
	s = s.that(func(e *projection.Entry) bool { return e.Due <= now })
	if state != api.QueueLate {
		s.blocks = &blockFilter{reader: rd, wanted: state == api.QueueBlocked, byClass: map[projection.QueueClass]bool{}}
	}
	return s, err
}

// blockFilter selects the blocked ones of the jobs whose time has come, or the others. It lasts for one request.
type blockFilter struct {
	reader  *Reader
	wanted  bool
	byClass map[projection.QueueClass]bool // whether all jobs of a class are blocked
	present *present
	seq     uint64 // of the state that present has seen
}

// has selects nothing while the state cannot be read, so that a bulk change spares the job.
func (f *blockFilter) has(e *projection.Entry) bool {
	class := e.QueueClass()
	if blocked, known := f.byClass[class]; known {
		return blocked == f.wanted
	}

	var blocked bool
	err := f.reader.scheduler.Look(func(st *projection.State) {
		if f.present == nil || f.present.state != st || f.seq != st.Seq() {
			f.present = f.reader.present(st)
			f.seq = st.Seq()
		}

		if f.present.isMixed(class) {
			blocked = f.present.reasonOfJob(e.ID) != api.HeldSlots
			return
		}
		blocked = f.present.reasonOfClass(class) != api.HeldSlots
		f.byClass[class] = blocked
	})
	return err == nil && blocked == f.wanted
}

// isMixed says that the due jobs of a class may wait for different reasons.
func (p *present) isMixed(c projection.QueueClass) bool {
	f := p.state.FunctionByRef(c.Target, true)
	if p.state.Cluster().Held() || f != nil && f.Paused != nil {
		return false
	}
	if c.Irregular || c.Keyed && p.state.HasKeyQueues() {
		return true
	}

	l := p.state.LimitOf(c.Target)
	return l != nil && l.GroupBy != ""
}

// reasonOfClass says why the due jobs of a class wait, unless it is mixed.
func (p *present) reasonOfClass(c projection.QueueClass) api.HeldReason {
	like := &projection.Job{Target: c.Target, Rule: c.Rule, Live: new(projection.LiveJob)}
	like.Live.Pool = c.Pool
	return p.heldDue(like).Reason
}

// reasonOfJob says why a due job waits. One that has started meanwhile had waited only for a slot.
func (p *present) reasonOfJob(id string) api.HeldReason {
	if held := p.held(id, api.Queued); held != nil {
		return held.Reason
	}
	return api.HeldSlots
}

// parts divides a selection with unstarted into those that one index has: its runs, and its items that have not begun.
func (s selection) parts() (runs, items selection) {
	runs = s
	runs.unstarted = false

	items = runs.only(projection.Queued).inGroups(func(g projection.Group) bool { return !g.Run })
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
