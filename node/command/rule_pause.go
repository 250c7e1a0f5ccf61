package command

import (
	"cmp"
	"errors"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/projection"
)

// PauseRule stops a rule: its queued items wait until it is resumed. It makes new items unless keep_messages is false.
// Its cancel_on continues, so that no item runs after the pause whose reason has gone meanwhile.
type PauseRule struct {
	By
	Request api.Pause
}

// ResumeRule ends the pause.
type ResumeRule PauseRule

// NewPauseRule makes the command of a request.
func NewPauseRule(by By, in api.Pause) (PauseRule, error) {
	return PauseRule{by, in}, cmp.Or(checkReason(in.Reason), refuseUntil(in.Until))
}

// NewResumeRule makes the command of a request.
func NewResumeRule(by By, in api.Pause) (ResumeRule, error) {
	return ResumeRule{by, in}, cmp.Or(checkReason(in.Reason), refuseUntil(in.Until), refuseKeepMessages(in))
}

// refuseKeepMessages refuses the field keep_messages of a request that does not take it.
func refuseKeepMessages(in api.Pause) error {
	return must(in.KeepMessages == nil, api.Invalid, "keep_messages", "only rule.pause takes keep_messages: leave it out")
}

// Target implements Command.
func (c PauseRule) Target() (eventlog.Entity, string) { return eventlog.EntityRule, c.Request.ID }

// Target implements Command.
func (c ResumeRule) Target() (eventlog.Entity, string) { return eventlog.EntityRule, c.Request.ID }

func (c PauseRule) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityRule, "pause")
}

func (c ResumeRule) asks(state *projection.State) access.Request {
	return c.wants(eventlog.EntityRule, "resume", ruleRunners(state, c.Request.ID)...)
}

func (c PauseRule) decide(state *projection.State) ([]eventlog.Event, error) {
	r, s, err := c.findRule(state, c.Request.ID, c.Request.IfRevision)
	if err != nil {
		return nil, err
	}

	keep := *cmp.Or(c.Request.KeepMessages, new(r.MakesItems())) // a second pause leaves the choice of the first
	if !bool(r.Active) && keep == r.KeepMessages {
		return nil, nil
	}

	s.add(&eventlog.RulePaused{Reason: cmp.Or(c.Request.Reason, r.PauseReason), KeepMessages: keep})
	if !r.MakesItems() {
		s.read(state, r.Subject, projection.Cursor{})
	}
	return s.events, nil
}

func (c ResumeRule) decide(state *projection.State) ([]eventlog.Event, error) {
	r, s, err := c.findRule(state, c.Request.ID, c.Request.IfRevision)
	if err != nil || bool(r.Active) {
		return nil, err
	}

	s.add(&eventlog.RuleResumed{Reason: c.Request.Reason})
	if !r.MakesItems() { // otherwise it has missed no event, and reading would replace or duplicate the items that it has kept
		s.read(state, r.Subject, projection.Cursor{})
	}
	return s.events, nil
}

// DroppedBy lists the paused rules that have dropped a decided message.
func (c SendMessage) DroppedBy() (rules []*projection.Rule) { return c.values.droppedBy() }

// dropped returns the ids of the paused rules that drop the message.
func (m *ruleMatch) dropped() (ids []string) {
	before := m.values.spent
	for _, r := range m.values.droppedBy() {
		ids = append(ids, r.ID)
	}

	m.book.steps.Add(int64(m.values.spent - before))
	return ids
}

// droppedBy evaluates the conditions of the paused rules only now, and with a small budget: pausing a costly rule must relieve
// the leader. A condition with an error counts as true.
func (e *evaluator) droppedBy() (rules []*projection.Rule) {
	e.spent += sharedSteps
	defer func() { e.spent -= sharedSteps }()

	for _, r := range e.paused {
		matches, err := e.condition(r.When)
		_, missing := errors.AsType[*expression.MissingError](err)
		if matches || err != nil && !missing {
			rules = append(rules, r)
		}
	}
	return rules
}
