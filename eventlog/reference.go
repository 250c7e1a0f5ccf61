package eventlog

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// hasReference says whether an event brings data with a reference. A leader of 0.7.0 would give code that text.
func (e *Event) hasReference() bool {
	inCall := func(call Call) bool { return encrypted.In(call.Data) }

	switch d := e.Data.(type) {
	case *ItemCreated:
		return encrypted.In(d.Data)
	case *RunCreated:
		return encrypted.In(d.Data)
	case *TriggerCreated:
		return encrypted.In(d.Data)
	case *TriggerFired:
		return encrypted.In(d.Data)
	case *Signaled:
		return encrypted.In(d.Data)
	case *MessageSent:
		return encrypted.In(d.Data) || encrypted.In(d.Delivery)
	case *RuleCreated:
		return d.Spec.Data != nil && encrypted.In(*d.Spec.Data)
	case *AutomationCreated:
		return slices.ContainsFunc(d.Spec.Steps, func(step Step) bool { return encrypted.In(step.Data) })
	case *Suspended:
		return d.Calls != nil && slices.ContainsFunc(d.Calls.List, inCall)
	case *CallsStaged:
		return slices.ContainsFunc(d.List, inCall)
	case *Updated:
		return e.Entity != EntityFunction && encrypted.In(d.Changes)
	}
	return false
}
