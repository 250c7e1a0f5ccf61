package eventlog

import (
	"regexp"

	"github.com/go-json-experiment/json"
)

// levelRuleSignals is the level of rules that signal, and of timed_out in automations.
const levelRuleSignals = levelKeptWorkers

// timedOutPath matches steps.NAME.timed_out in JSON, also with brackets. Earlier releases refuse to save that path.
var timedOutPath = regexp.MustCompile(`([^.\w]|\\[nt])steps(\??\.[\pL\d_$]+|(\?\.)?\[[^\]]+\])(\??\.timed_out\b|(\?\.)?\[\\?['"]timed_out\\?['"])`)

// setsRuleSignal says whether an event sets the signal of a rule. An older leader would create items that run nothing.
func (e *Event) setsRuleSignal() bool {
	switch d := e.Data.(type) {
	case *RuleCreated:
		return d.Spec.Signal != ""
	case *Updated:
		return e.Entity == EntityRule && d.Has("signal")
	}
	return false
}

// readsTimedOut says whether an event stores a step that reads timed_out. An older leader would fail that step.
func (e *Event) readsTimedOut() bool {
	switch d := e.Data.(type) {
	case *AutomationCreated:
		steps, _ := json.Marshal(d.Spec.Steps) // the commit reports the error
		return timedOutPath.Match(steps)
	case *Updated:
		return e.Entity == EntityAutomation && d.Has("steps") && timedOutPath.Match(d.Changes)
	}
	return false
}
