package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// MustNotStart says that a job with an open claim would be blocked or canceled by now, had it stayed queued.
func MustNotStart(state *projection.State, job *projection.Job, now eventlog.Time) bool {
	return missedCancel(state, job) != "" || state.PausesClaim(job, now)
}

// missedCancel is the reason of a cancel that has spared a job only because of its open claim; "" if there was none.
func missedCancel(state *projection.State, job *projection.Job) string {
	t := state.Trigger(job.Trigger)
	r := state.Rule(job.Rule)

	switch {
	case job.Live.Stopping != "":
		return job.Live.Stopping
	case endsWithTrigger(state, job):
		return reasonTriggerDeleted
	case job.Live.Run.Attempts() > 1:
		return ""
	case t != nil && !bool(t.Active) && !job.Live.Manual:
		return reasonTriggerPaused
	case t != nil && t.Backfill.Run == job.ID && cancelCauseOf(t.Backfill.Reason) == causeBackfillCanceled:
		return reasonBackfillCanceled
	case job.Rule != "" && (r == nil || r.CreatedDate > job.Created):
		return reasonRuleDeleted
	}
	return ""
}

// endsWithTrigger says that a job gets no further attempt, as its trigger was deleted. A run with steps continues.
func endsWithTrigger(state *projection.State, job *projection.Job) bool {
	return job.Trigger != "" && !state.Trigger(job.Trigger).Fired(job) && !job.HasSteps()
}

// handBack is the decision about a claim whose code never began. It undoes the claim, and then does to the job what
// would have happened meanwhile if it had stayed queued.
type handBack struct {
	by     By
	state  *projection.State
	job    *projection.Job // with the claim still open
	events []eventlog.Event
}

func (c FinishAttempt) handBack(state *projection.State, job *projection.Job) []eventlog.Event {
	h := handBack{by: c.By, state: state, job: job}
	h.add(job, &eventlog.Interrupted{
		RunAttempt: attemptOf(job), Reason: eventlog.InterruptionHandedBack,
		Unstarted: true, Recalled: c.Recalled, Declined: c.Declined, Limited: state.Refund(job),
	})
	waitsUnderKey := job.Kind == projection.KindItem && job.Key != "" && job.Live.Run.Attempts() == 1

	reason := cmp.Or(missedCancel(state, job), h.missedReplacement())
	if reason == "" {
		if waitsUnderKey {
			h.keepOne()
		}
		return h.events
	}

	canceled := cancelOf(job, reason)
	if canceled.Attempt != 0 {
		canceled.UnstartedClaims++
	}
	h.add(job, canceled)
	if waitsUnderKey {
		h.updateSuccessor(cancelCauseOf(reason) == causeReplaced)
	} else {
		h.events = append(h.events, c.passCountOn(state, job)...)
	}
	return c.passSignalsOn(state, job, h.events)
}

// missedReplacement is the reason of a cancel if an item with again: follow has spared the job only because of its claim.
func (h *handBack) missedReplacement() string {
	if h.job.Key == "" || h.job.Live.Run.Attempts() > 1 {
		return ""
	}

	for _, other := range h.state.KeyedJobs(projection.FamilyOf(h.job.Key)) {
		if other.Follows && other.Item && other.Arrival > h.job.Arrival {
			return reasonReplacedBy + other.ID
		}
	}
	return ""
}

func (h *handBack) add(job *projection.Job, p eventlog.Payload) {
	e := h.by.jobEvent(job, p)
	for n := range h.events {
		if h.events[n].Subject == job.ID {
			e.Revision++
		}
	}
	h.events = append(h.events, e)
}

// waitingItem has the fields of an item that depend on the other items of its key.
type waitingItem struct {
	Count       int           `json:"count"`
	LedBy       []string      `json:"led_by"`
	RunDateTime eventlog.Time `json:"run_date_time"`
	eventlog.Merged
}

func waitingItemOf(job *projection.Job) waitingItem {
	return waitingItem{job.Live.Count, job.Live.LedBy, job.RunDateTime, job.Live.Merged}
}

// absorb counts the messages of another item.
func (w *waitingItem) absorb(other *projection.Job) {
	w.Count = max(w.Count, 1) + max(other.Live.Count, 1)
	w.LedBy = union(w.LedBy, other.Live.LedBy...)
	w.Merged = mergeOrigins(w.Merged, other.Live.Merged)
}

func (h *handBack) update(job *projection.Job, to waitingItem) {
	changed, _ := eventlog.Changes(new(waitingItemOf(job)), &to) // numbers, ids and times can be written
	if changed != nil {
		h.add(job, changed)
	}
}

// waitingBeside lists the other items of the job's key that have not begun.
func (h *handBack) waitingBeside() (items []*projection.Job) {
	if r := h.state.Rule(h.job.Rule); r != nil && r.Again == eventlog.AgainAdd {
		return nil // its items are independent, and may be many
	}

	for _, other := range h.state.OpenFamily(projection.FamilyOf(h.job.Key)) {
		if other.Kind == projection.KindItem && other.FirstClaimed == 0 {
			items = append(items, other)
		}
	}
	return items
}

// madeSinceClaim returns the rule that has made an item after the last claim of another one, or nil.
func (h *handBack) madeSinceClaim(item, claimed *projection.Job) *projection.Rule {
	if claimed.Live.Run == nil || item.Created < claimed.Live.Run.Claimed {
		return nil
	}
	return h.state.Rule(item.Rule)
}

// keepOne restores again: keep. A message during the claim found no waiting item, and so made a second one.
func (h *handBack) keepOne() {
	kept, dropped := h.duplicate()
	item := waitingItemOf(kept)
	if dropped != nil {
		h.add(dropped, cancelOf(dropped, "counted in "+kept.ID))
		item.absorb(dropped)
	}

	began := h.state.FamilyBeganWithout(h.job)
	overtaken := began > h.job.FirstClaimed
	if r := h.state.Rule(kept.Rule); overtaken && r != nil && r.Again == eventlog.AgainKeep && r.AtMostEvery > 0 {
		item.RunDateTime = max(item.RunDateTime, later(began, r.AtMostEvery))
	}
	h.update(kept, item)
}

// duplicate finds two items that again: keep would have made one. The job is one of them. Without such a pair, it is kept.
func (h *handBack) duplicate() (kept, dropped *projection.Job) {
	duplicates := func(newer, older *projection.Job) bool {
		r := h.madeSinceClaim(newer, older)
		return r != nil && r.Again == eventlog.AgainKeep && len(newer.Progress().Signals) == 0
	}

	for _, other := range h.waitingBeside() {
		if duplicates(other, h.job) {
			return h.job, other
		}
		if duplicates(h.job, other) {
			return other, h.job
		}
	}
	return h.job, nil
}

// updateSuccessor restores at_most_every for the item that follows a canceled job. That item no longer waits for a start
// that never was. If it has replaced the job, it stands for the job's messages, too.
func (h *handBack) updateSuccessor(replaced bool) {
	for _, next := range h.waitingBeside() {
		r := h.madeSinceClaim(next, h.job)
		if r == nil || r.AtMostEvery == 0 {
			continue
		}

		item := waitingItemOf(next)
		if replaced {
			item.absorb(h.job)
		}
		if next.RunDateTime == later(h.job.FirstClaimed, r.AtMostEvery) { // else the claim has not delayed it, or a caller has moved it
			item.RunDateTime = later(next.Created, r.After)
			if began := h.state.FamilyBeganWithout(h.job); began != 0 {
				item.RunDateTime = max(item.RunDateTime, later(began, r.AtMostEvery))
			}
		}
		h.update(next, item)
		return
	}
}
