package eventlog

import "encoding/json/jsontext"

// Step is one step of an automation. It has one of Function, Automation and Wait.
type Step struct {
	Name            string         `json:"name"`
	Function        Ref            `json:"function,omitzero"`
	Data            jsontext.Value `json:"data"` // its texts may have {{ expressions }}
	When            string         `json:"when,omitzero"`
	ContinueOnError bool           `json:"continue_on_error"`
	Automation      Ref            `json:"automation,omitzero"`
	Each            string         `json:"each,omitzero"`    // an expression that gives a list: one run for each element
	Retry           *Retry         `json:"retry,omitzero"`   // absent: that of the automation's run, or else the function's
	Timeout         Duration       `json:"timeout,omitzero"` // absent: the function's
	Wait            *StepWait      `json:"wait,omitzero"`
}

// Target is the id of the function or automation that the step runs; "" for a wait.
func (s *Step) Target() string { return s.Function.ID + s.Automation.ID }

// Arguments is Data, or {} for a step without data. The log has null for such a step.
func (s *Step) Arguments() jsontext.Value {
	if s.Data == nil || s.Data.Kind() == jsontext.KindNull {
		return jsontext.Value("{}")
	}
	return s.Data
}

// Template is the data of each run of the step, with its expressions. Without data, a run of Each gets its element as item.
func (s *Step) Template() jsontext.Value {
	if s.Each != "" && string(s.Arguments()) == "{}" {
		return jsontext.Value(`{"item":"{{ item }}"}`)
	}
	return s.Arguments()
}

// StepWait says what a step waits for. It has one of For, ForExpression, Until and Signal.
type StepWait struct {
	For Duration `json:"for,omitzero"`
	// ForExpression is a duration with {{ expressions }}. It stands apart, as earlier releases read For as a duration.
	ForExpression string   `json:"for_expression,omitzero"`
	Until         string   `json:"until,omitzero"` // such as "a day before {{ data.due }} at 9:00 in Europe/Berlin"
	Signal        []string `json:"signal,omitzero"`
	Timeout       Duration `json:"timeout,omitzero"` // of Signal; absent: none
	By            []string `json:"by,omitzero"`      // of Signal, as in Wait; each id may have {{ expressions }}
}

// AutomationSpec holds the fields of an automation, which callers set.
type AutomationSpec struct {
	Description string `json:"description"`
	Steps       []Step `json:"steps"`

	Applied *Applied `json:"applied,omitzero" cbor:"applied,omitempty"` // nil unless a project owns it
}

// RefersTo returns the part that refers to a record, such as "step greet of"; "" if none does.
func (a *AutomationSpec) RefersTo(id string) (part string) {
	for _, step := range a.Steps {
		if step.Target() == id {
			return "step " + step.Name + " of"
		}
	}
	return ""
}

// AutomationCreated holds the whole automation.
type AutomationCreated = Created[AutomationSpec]
