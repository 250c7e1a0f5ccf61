package property

import (
	"encoding/json/jsontext"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// eventDraws draws events that may follow a state. Commands seldom lead to keys, rules, steps and calls in one short sequence.
type eventDraws struct {
	draws
	state *projection.State // in memory alone
	names *names
	now   eventlog.Time
}

const drawnTrigger = "sts_0000000000000001"

func event(entity eventlog.Entity, id string, data eventlog.Payload) eventlog.Event {
	return eventlog.Event{Entity: entity, Subject: id, Data: data}
}

func eventOf(job *projection.Job, data eventlog.Payload) eventlog.Event {
	if job.Kind == projection.KindItem {
		return event(eventlog.EntityItem, job.ID, data)
	}
	return event(eventlog.EntityRun, job.ID, data)
}

// newID returns an id whose place among the others is drawn.
func (h eventDraws) newID(prefix string) string {
	return fmt.Sprintf("%s%d%015d", prefix, one(h.draws, "id", 1, 2, 3), len(h.names.jobs))
}

// soon draws a time before, within or behind the minute that memory has.
func (h eventDraws) soon() eventlog.Time {
	return h.now + one[eventlog.Time](h.draws, "due", 0, -5_000, 1_000, 30_000, 60_000, 60_001, 90_000, 3_600_000)
}

func (h eventDraws) target() eventlog.Ref {
	return eventlog.Ref{ID: one(h.draws, "target", "fun_0000000000000001", "fun_0000000000000002")}
}

// freeKey draws a key that no open job has, or "".
func (h eventDraws) freeKey() string {
	if key := one(h.draws, "key", "k", "k~2", "k~10", "kk", "ü/k", ""); h.state.OpenKey(key) == nil {
		return key
	}
	return ""
}

// create draws the first event of a job, or an event of a trigger, a limit, a rule or a message.
func (h eventDraws) create() eventlog.Event {
	rule := one(h.draws, "rule", "rul_0000000000000001", "rul_0000000000000002")
	switch one(h.draws, "what", "item", "item", "item", "trigger", "trigger", "rule", "message", "limit", "limit") {
	case "limit":
		return h.ofLimit()
	case "trigger":
		return h.ofTrigger()
	case "rule":
		return h.ofRule(rule)
	case "message":
		effect := eventlog.Effect{Rule: rule, Key: "k", Did: one(h.draws, "did", eventlog.DidCreate, eventlog.DidRemember, eventlog.DidFail)}
		id := fmt.Sprintf("%s%016d", eventlog.PrefixMessage, len(h.names.messages))
		return event(eventlog.EntityMessage, id, &eventlog.MessageSent{Subject: "s", ID: one(h.draws, "delivery", "d", ""), Effects: []eventlog.Effect{effect}})
	}
	return event(eventlog.EntityItem, h.newID(eventlog.PrefixItem), &eventlog.ItemCreated{Name: "k", ItemSpec: eventlog.ItemSpec{
		RunDateTime: h.soon(), Function: h.target(), Data: jsontext.Value(`{}`), Priority: one(h.draws, "priority", 0, -5, 500), Key: h.freeKey(),
		RunningUser: one[eventlog.UserID](h.draws, "runner", "", "ann"), Rule: eventlog.RuleID(one(h.draws, "of the rule", rule, "")), StartWithin: h.startWithin(),
	}})
}

func (h eventDraws) ofTrigger() eventlog.Event {
	var data eventlog.Payload = &eventlog.TriggerFired{Run: h.newID(eventlog.PrefixRun), ScheduledFor: h.now, Due: h.soon(), Function: h.target(), NextRun: h.now + 1000, StartWithin: h.startWithin()}
	if h.state.Trigger(drawnTrigger) == nil {
		data = &eventlog.TriggerCreated{Name: "t", TriggerSpec: eventlog.TriggerSpec{Active: true, Function: h.target(), Data: jsontext.Value(`{}`), NextRun: h.now + 1000}}
	} else if h.seldom("deleted") {
		data = &eventlog.Deleted{}
	}
	return event(eventlog.EntityTrigger, drawnTrigger, data)
}

func (h eventDraws) ofRule(id string) eventlog.Event {
	switch r := h.state.Rule(id); {
	case r == nil:
		return event(eventlog.EntityRule, id, &eventlog.RuleCreated{Name: id, Spec: eventlog.RuleSpec{Subject: eventlog.Subjects{"s"}, Function: h.target(), OneAtATime: one(h.draws, "one at a time", true, false)}})
	case bool(r.Active):
		return event(eventlog.EntityRule, id, &eventlog.RulePaused{})
	}
	return event(eventlog.EntityRule, id, &eventlog.RuleResumed{})
}

// next draws the next event of a job, or the first one of a run that it leads to.
func (h eventDraws) next(job *projection.Job) eventlog.Event {
	attempt := eventlog.RunAttempt{Run: job.RunID(), Attempt: 1}
	switch {
	case job.Status.Final() && job.RunSince() == 0:
		return h.create()
	case job.Status.Final():
		run := &eventlog.RunCreated{RetryOf: job.RunID(), Key: h.freeKey(), Rule: eventlog.RuleID(job.Rule), Steps: h.state.Journal(job).Steps}
		return h.newRun(run)
	case job.Status == projection.Processing:
		return eventOf(job, h.ofAttempt(job, attempt))
	case h.seldom("canceled"), job.Progress().Calls != nil && job.Progress().Calls.Open > 0 && one(h.draws, "leaves orphans", false, true):
		return eventOf(job, &eventlog.Canceled{RunAttempt: attempt})
	case job.HasCallsToStart():
		return h.newRun(&eventlog.RunCreated{CalledBy: &eventlog.CalledBy{Run: job.RunID(), Step: "s", Index: job.Progress().Calls.Next}})
	case job.RunSince() == 0 && one(h.draws, "updated", false, true):
		changes := one(h.draws, "changes", map[string]any{"run_date_time": h.soon()}, map[string]any{"function": h.target(), "priority": 7}, map[string]any{"start_within": h.startWithin()})
		return eventOf(job, &eventlog.Updated{Changes: request(changes)})
	}
	return eventOf(job, &eventlog.Claimed{RunAttempt: attempt, Limited: h.limited(job)})
}

func (h eventDraws) newRun(run *eventlog.RunCreated) eventlog.Event {
	run.Run, run.ScheduledFor, run.Function = h.newID(eventlog.PrefixRun), h.now, h.target()
	return event(eventlog.EntityRun, run.Run, run)
}

// ofAttempt draws an event of a job that runs.
func (h eventDraws) ofAttempt(job *projection.Job, attempt eventlog.RunAttempt) eventlog.Payload {
	number, ended, result := job.Progress().Steps+1, eventlog.Ended{FunctionVersion: 1, Started: h.now, Finished: h.now + 5}, jsontext.Value(`1`)
	step := &eventlog.StepEnded{RunAttempt: attempt, Number: number, Version: 1, RunStep: eventlog.RunStep{Name: fmt.Sprint("s", number), Finished: h.now, Result: result}}
	calls := &eventlog.Calls{Function: h.target(), List: []eventlog.Call{{Data: jsontext.Value(`{}`)}, {Data: jsontext.Value(`{}`)}}}
	if job.Waiting() != nil {
		return step
	}
	return one[eventlog.Payload](h.draws, "of the attempt",
		step,
		&eventlog.Suspended{RunAttempt: attempt, Ended: ended, Wait: eventlog.Wait{Step: "s"}, Calls: calls},
		&eventlog.Completed{RunAttempt: attempt, Ended: ended, Result: result},
		&eventlog.Failed{RunAttempt: attempt, Ended: ended, Error: eventlog.Error{Type: "ValueError"}},
		&eventlog.RetryScheduled{RunAttempt: attempt, Ended: ended, RetryAt: h.soon()},
		&eventlog.Suspended{RunAttempt: attempt, Ended: ended, Wait: eventlog.Wait{Step: "s", Until: one(h.draws, "until", h.soon(), 0)}},
		&eventlog.Interrupted{RunAttempt: attempt, Reason: eventlog.InterruptionLost},
		h.snoozed(job, attempt, ended),
	)
}
