package eventlog

import "github.com/go-json-experiment/json/jsontext"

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

// StepWait says what a step waits for. It has one of For, Until and Signal.
type StepWait struct {
	For     Duration `json:"for,omitzero"`
	Until   string   `json:"until,omitzero"` // a time; it may have {{ expressions }}
	Signal  []string `json:"signal,omitzero"`
	Timeout Duration `json:"timeout,omitzero"` // of Signal; absent: none
}

// AutomationSpec holds the fields of an automation, which callers set.
type AutomationSpec struct {
	Description string `json:"description"`
	Steps       []Step `json:"steps"`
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
