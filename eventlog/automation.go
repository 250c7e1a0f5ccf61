package eventlog

import "github.com/go-json-experiment/json/jsontext"

// Step is one step of an automation: a run of a function.
type Step struct {
	Name            string         `json:"name"`
	Function        Ref            `json:"function"`
	Data            jsontext.Value `json:"data"`
	When            string         `json:"when,omitzero"`
	ContinueOnError bool           `json:"continue_on_error"`
}

// AutomationSpec holds the fields of an automation, which callers set.
type AutomationSpec struct {
	Description string `json:"description"`
	Steps       []Step `json:"steps"`
}

// RefersTo returns the part that refers to a record, such as "step greet of"; "" if none does.
func (a *AutomationSpec) RefersTo(id string) (part string) {
	for _, step := range a.Steps {
		if step.Function.ID == id {
			return "step " + step.Name + " of"
		}
	}
	return ""
}

// AutomationCreated holds the whole automation.
type AutomationCreated = Created[AutomationSpec]
