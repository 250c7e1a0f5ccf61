package command

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// described is an event of Belfry as rules see it. All events have all fields, with null or "" for what does not apply, so
// that one rule serves items, runs and triggers.
type described struct {
	Type           eventlog.Type   `json:"type"`
	ID             string          `json:"id"` // of the record
	Name           string          `json:"name"`
	Title          string          `json:"-"` // of an item or a run; see title
	Time           eventlog.Time   `json:"time"`
	Actor          string          `json:"actor"`
	Trigger        *eventlog.Ref   `json:"trigger"`
	Function       *eventlog.Ref   `json:"function"`
	Automation     *eventlog.Ref   `json:"automation"`
	Source         *api.Source     `json:"source"`
	Key            string          `json:"key"`
	Run            string          `json:"run"`
	Attempt        int             `json:"attempt"`
	ScheduledFor   *eventlog.Time  `json:"scheduled_for"`
	Status         string          `json:"status"`
	Result         *jsontext.Value `json:"result"`
	Error          *eventlog.Error `json:"error"`
	Reason         string          `json:"reason"`
	FailuresInARow int             `json:"failures_in_a_row"`
	Recovered      bool            `json:"recovered"`
	CalledBy       *caller         `json:"called_by"`
	Seal           string          `json:"seal"`
	Link           string          `json:"link"`

	masks eventlog.Masks // of Result
}

// caller is the run whose step has started another one.
type caller struct {
	Run  string `json:"run"`
	Name string `json:"name"`
}

// describeEvent returns what rules see of an event that the state has.
func describeEvent(state *projection.State, e *eventlog.Event) described {
	d := described{Type: e.Type(), ID: e.Subject, Time: e.Time, Actor: e.Actor}
	switch e.Entity {
	case eventlog.EntityItem, eventlog.EntityRun:
		d.job(state, state.Job(e.Subject))
	case eventlog.EntityTrigger:
		d.Source, d.Link = &api.Source{Kind: "trigger", ID: e.Subject}, "/schedules/"+e.Subject
		if t := d.trigger(state, e.Subject, ""); t != nil {
			d.Name = t.Name
			d.target(state, t.Target())
		}
	case eventlog.EntityHistory:
		d.Name, d.Link = "history", "/cluster"
		if e.Actor != eventlog.System { // the ready functions show the reason, and not the actor
			d.Reason = "by " + e.Actor
		}
	default:
		if r := state.Find(e.Entity, e.Subject); r != nil {
			d.Name = r.Header().Name
		}
		if e.Entity == eventlog.EntityFunction {
			d.Function, d.Link = &eventlog.Ref{ID: e.Subject, Name: d.Name}, "/functions/"+e.Subject
		}
		if e.Entity == eventlog.EntityRule {
			d.Link = "/rules/" + e.Subject
		}
		if e.Entity == eventlog.EntitySecret || e.Entity == eventlog.EntityVariable {
			d.Link = "/secrets"
		}
		if e.Entity == eventlog.EntityHook {
			d.Link = api.HookPath + e.Subject
		}
		if e.Entity == eventlog.EntityLimit || e.Entity == eventlog.EntityCalendar {
			d.Link = "/" + string(e.Entity) + "s/" + e.Subject
		}
	}
	d.payload(e.Data)
	d.Recovered = d.Recovered && d.Status == projection.Completed.String()
	return d
}

// describeFailure returns what rules see when a rule has failed on the message e.
func describeFailure(state *projection.State, e *eventlog.Event, failure *eventlog.Effect) described {
	return described{
		Type: typeRuleFailed, ID: failure.Rule, Name: state.Rule(failure.Rule).Name, Time: e.Time, Actor: e.Actor, Status: projection.Failed.String(),
		Error: &eventlog.Error{Type: "RuleFailed", Message: failure.Error}, Reason: e.Data.(*eventlog.MessageSent).Subject, Link: "/rules/" + failure.Rule,
	}
}

func (b *Rulebook) encode(d described) jsontext.Value {
	d.Link = b.Site + d.Link
	data, _ := json.Marshal(d, jsontext.AllowInvalidUTF8(true)) // the event has the same values, and was written
	if d.Result == nil {                                        // an error that quotes a reference must not make an alert fail
		return encrypted.Mask(data)
	}
	return data
}

// title is the value of event.title. It is missing in the JSON, whose fields become the arguments of stored functions.
func (d *described) title() string { return encrypted.MaskString(cmp.Or(d.Title, d.Name)) }

func (d *described) job(state *projection.State, job *projection.Job) {
	d.Name, d.Key, d.Source, d.ScheduledFor = job.Name, job.Key, new(record.SourceOf(job)), new(job.RunDateTime)
	d.Title = title.Of(job, state)
	d.Status, d.Link = projection.Queued.String(), "/items/"+job.ID
	if job.RunSince() != 0 {
		d.Run, d.Link = job.RunID(), "/runs/"+job.RunID()
	}
	d.target(state, job.Target)
	if by := state.Run(job.Caller); by != nil {
		d.CalledBy = &caller{Run: job.Caller, Name: by.Name}
	}
	if t := state.Trigger(cmp.Or(job.Trigger, job.SucceededTrigger())); t != nil {
		d.Recovered = t.RecoveredBy == job.ID
	}

	trigger, inBackfill := record.TriggerOf(job, state)
	if trigger != "" {
		d.trigger(state, trigger, job.Name)
	}
	if inBackfill {
		d.FailuresInARow = 0
	}
}

// trigger returns nil if the trigger was deleted. Then it has the given name.
func (d *described) trigger(state *projection.State, id, name string) *projection.Trigger {
	t := state.Trigger(id)
	if d.Trigger = (&eventlog.Ref{ID: id, Name: name}); t != nil {
		d.Trigger.Name, d.FailuresInARow = t.Name, t.FailuresInARow
	}
	return t
}

func (d *described) target(state *projection.State, id string) {
	if function, automation := record.Target(state, id); function.ID != "" {
		d.Function = &function
	} else {
		d.Automation = &automation
	}
}

// payload adds what the event itself says. That includes the status: rule.test describes past events, too.
func (d *described) payload(data eventlog.Payload) {
	attempt := func(of eventlog.RunAttempt, status projection.Status) {
		d.Attempt = of.Attempts()
		d.Status = status.String()
	}
	switch p := data.(type) {
	case *eventlog.Claimed:
		attempt(p.RunAttempt, projection.Processing)
	case *eventlog.Interrupted:
		attempt(p.RunAttempt, projection.Queued)
		d.Reason = string(p.Reason)
	case *eventlog.RetryScheduled:
		attempt(p.RunAttempt, projection.Queued)
		d.Error = &p.Error
	case *eventlog.Snoozed:
		attempt(p.RunAttempt, projection.Queued)
		d.Reason = p.Reason
	case *eventlog.Suspended:
		attempt(p.RunAttempt, projection.Queued)
		d.Reason = p.Wait.Step
	case *eventlog.StepEnded:
		d.Attempt, d.Reason, d.Error = p.Attempts(), p.Name, p.Error
	case *eventlog.CancelRequested:
		d.Reason = p.Reason
	case *eventlog.Signaled:
		d.Reason = p.Name
	case *eventlog.Completed:
		attempt(p.RunAttempt, projection.Completed)
		d.Result = &p.Result
		d.masks = p.Masks
		d.FailuresInARow = 0
	case *eventlog.Failed:
		attempt(p.RunAttempt, projection.Failed)
		d.Error, d.FailuresInARow = &p.Error, max(d.FailuresInARow, 1)
	case *eventlog.Canceled:
		attempt(p.RunAttempt, projection.Canceled)
		d.Reason = p.Reason
	default:
		d.recordPayload(data)
	}
}

// recordPayload is payload for the events that belong to no attempt.
func (d *described) recordPayload(data eventlog.Payload) {
	switch p := data.(type) {
	case *eventlog.TriggerFired:
		d.Run, d.ScheduledFor, d.Status = p.Run, &p.ScheduledFor, projection.Queued.String()
	case *eventlog.TriggerSkipped:
		d.Reason, d.ScheduledFor, d.Status = string(p.Reason), &p.To, "Skipped"
	case *eventlog.TriggerPaused:
		d.Reason = p.Reason
	case *eventlog.TriggerResumed:
		d.Reason = p.Reason
	case *eventlog.FunctionPaused:
		d.Reason = p.Reason
	case *eventlog.FunctionResumed:
		d.Reason = p.Reason
	case *eventlog.RulePaused:
		d.Reason = p.Reason
	case *eventlog.RuleResumed:
		d.Reason = p.Reason
	case *eventlog.LimitPaused:
		d.Reason = p.Reason
	case *eventlog.LimitResumed:
		d.Reason = p.Reason
	case *eventlog.BackfillSkipped:
		d.ScheduledFor = &p.ScheduledFor
	case *eventlog.TriggerSettled:
		d.ScheduledFor = &p.ScheduledFor
		d.Reason = p.Reason
	case *eventlog.BackfillEnded:
		d.Reason = p.Reason
	case *eventlog.HistorySealed:
		d.Seal = p.Seal.String()
	case *eventlog.HistoryCut:
		d.Reason = p.Reason
	case *eventlog.Deleted:
		if d.Name = p.Name; d.Trigger != nil || d.Function != nil {
			cmp.Or(d.Trigger, d.Function).Name = p.Name
		}
	}
}
