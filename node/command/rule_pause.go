package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// PauseRule stops a rule. It makes no items, and its queued items wait until it is resumed. Its cancel_on goes on, so that
// no item runs after the pause whose reason has gone meanwhile.
type PauseRule struct {
	By
	Request api.Pause
}

// ResumeRule ends the pause.
type ResumeRule PauseRule

// NewPauseRule makes the command of a request.
func NewPauseRule(by By, in api.Pause) (PauseRule, error) {
	return PauseRule{by, in}, firstError(checkReason(in.Reason), refuseUntil(in.Until))
}

// NewResumeRule makes the command of a request.
func NewResumeRule(by By, in api.Pause) (ResumeRule, error) {
	return ResumeRule{by, in}, firstError(checkReason(in.Reason), refuseUntil(in.Until))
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
	if err == nil && bool(r.Active) {
		s.add(&eventlog.RulePaused{Reason: c.Request.Reason})
	}
	return s.events, err
}

func (c ResumeRule) decide(state *projection.State) ([]eventlog.Event, error) {
	r, s, err := c.findRule(state, c.Request.ID, c.Request.IfRevision)
	if err == nil && !bool(r.Active) {
		spec := r.RuleSpec
		spec.Active = true
		s.add(&eventlog.RuleResumed{Reason: c.Request.Reason})
		s.read(state, &spec, projection.Cursor{})
	}
	return s.events, err
}
