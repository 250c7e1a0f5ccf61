package query

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// The counts of run.queues and the filter state both ask heldDue why a job waits: once for a whole class if they can, and
// otherwise for single jobs.

// reasonsOfTurns are the reasons that end when other runs start or end.
func reasonsOfTurns() []api.HeldReason {
	return []api.HeldReason{api.HeldConcurrency, api.HeldGroupConcurrency, api.HeldRate, api.HeldGroupRate, api.HeldOneAtATime}
}

// blockingReasons are all but api.HeldSlots.
func blockingReasons() []api.HeldReason {
	return append(reasonsOfTurns(), api.HeldSnoozed, api.HeldPaused, api.HeldFunctionPaused, api.HeldRestored, api.HeldDrained,
		api.HeldNoExecutor, api.HeldOldExecutor, api.HeldPreparing, api.HeldSecretsKey)
}

// reasonOfClass says why the due jobs of a class wait. It is "" if the class is mixed: its jobs may have different reasons.
func (p *present) reasonOfClass(c projection.QueueClass) api.HeldReason {
	like := &projection.Job{Target: c.Target, Rule: c.Rule, Live: new(projection.LiveJob)}
	like.Live.Pool = c.Pool
	held := p.heldDue(like)

	f := p.state.FunctionOf(like)
	l := p.state.Limit(held.Limit.ID)

	switch { // in the order of heldDue
	case held.Reason == api.HeldRestored, held.Reason == api.HeldFunctionPaused, p.state.WaitsForRule(like):
	case c.Keyed && (c.Follows || p.state.HasKeyQueues()):
		return ""
	case held.Reason == api.HeldDrained, f != nil && !p.live.For(f).Serves(poolOf(like, f)):
	case c.Irregular, l != nil && l.GroupBy != "" && p.state.Gate(l.ID, nil, p.now).Paused == 0:
		return ""
	}

	if p.opensSoon(held) && p.hasFullPool(like) {
		return api.HeldSlots
	}
	return held.Reason
}

// heldInQueue says why a due job waits. One that has started meanwhile had waited only for a slot.
func (p *present) heldInQueue(id string) *api.Held {
	held := cmp.Or(p.held(id, api.Queued), &api.Held{Reason: api.HeldSlots})
	if p.opensSoon(held) && p.hasFullPool(p.state.JobOf(id)) {
		held.Reason = api.HeldSlots
	}
	return held
}

// opensSoon says that a job waits in the short gap that a rate leaves after each start. If its pool is full, the slots
// are the bound, and its backlog would otherwise be due and blocked in turns.
func (p *present) opensSoon(held *api.Held) bool {
	isRate := held.Reason == api.HeldRate || held.Reason == api.HeldGroupRate
	return isRate && held.Until.Std().Sub(p.now.Std()) < api.BackedUpAfter
}

func (p *present) hasFullPool(job *projection.Job) bool {
	f := p.state.FunctionOf(job)
	hasRoom := func(e api.QueueExecutor) bool { return !e.Drained && e.Busy < e.Slots }

	return f != nil && !slices.ContainsFunc(p.live.QueueExecutors(poolOf(job, f), f.IsTask()), hasRoom)
}

// reasonFilter selects due jobs by the reason for which they wait. It lasts for one request.
type reasonFilter struct {
	reader  *Reader
	wanted  []api.HeldReason
	byClass map[projection.QueueClass]api.HeldReason
	present *present
	seq     uint64 // of the state that present has seen
}

func (rd *Reader) newReasonFilter(wanted ...api.HeldReason) *reasonFilter {
	return &reasonFilter{reader: rd, wanted: wanted, byClass: map[projection.QueueClass]api.HeldReason{}}
}

// has selects nothing while the state cannot be read, so that a bulk change spares the job.
func (f *reasonFilter) has(e *projection.Entry) bool {
	class := e.QueueClass()

	reason, known := f.byClass[class]
	if !known {
		reason = f.ask(func(p *present) api.HeldReason { return p.reasonOfClass(class) })
		f.byClass[class] = reason
	}
	if reason == "" {
		reason = f.ask(func(p *present) api.HeldReason { return p.heldInQueue(e.ID).Reason })
	}
	return slices.Contains(f.wanted, reason)
}

func (f *reasonFilter) ask(question func(*present) api.HeldReason) (reason api.HeldReason) {
	_ = f.reader.scheduler.Look(func(st *projection.State) { // see has
		if f.present == nil || f.present.state != st || f.seq != st.Seq() {
			f.present = f.reader.present(st)
			f.seq = st.Seq()
		}
		reason = question(f.present)
	})
	return reason
}
