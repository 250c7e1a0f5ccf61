package query

import (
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
	case c.Keyed && p.state.HasKeyQueues():
		return ""
	case held.Reason == api.HeldDrained, f != nil && !p.live.For(f).Serves(poolOf(like, f)):
	case c.Irregular, l != nil && l.GroupBy != "" && p.state.Gate(l.ID, nil, p.now).Paused == 0:
		return ""
	}
	return held.Reason
}

// reasonOfJob says why a due job waits. One that has started meanwhile had waited only for a slot.
func (p *present) reasonOfJob(id string) api.HeldReason {
	if held := p.held(id, api.Queued); held != nil {
		return held.Reason
	}
	return api.HeldSlots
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
		reason = f.ask(func(p *present) api.HeldReason { return p.reasonOfJob(e.ID) })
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
