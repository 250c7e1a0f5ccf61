package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// Automation is a named sequence of steps.
type Automation struct {
	Meta
	eventlog.AutomationSpec
	Edits
	// Note has a line for each step whose data is missing a required parameter, and one if waiting runs keep the old steps.
	// Only the response to a create or an update has it.
	Note string `json:"note,omitzero"`
	// DataFields are the fields of the run's data that the steps read. Only get, create and update respond with them.
	DataFields []Parameter `json:"data_fields,omitzero"`

	Masked []string `json:"masked,omitzero"` // the fields that have *** in place of an encrypted value
	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// AutomationInput creates or updates an automation; steps are given as a whole.
type AutomationInput struct {
	ID          string      `json:"id,omitzero"`
	IfRevision  *uint64     `json:"if_revision,omitzero"`
	Name        *string     `json:"name,omitzero"`
	Description *string     `json:"description,omitzero"`
	Steps       []StepInput `json:"steps,omitzero"`
	Options
}

// StepInput is a step of an automation. It needs one of Function, Automation and Wait.
type StepInput struct {
	Name            *string        `json:"name,omitzero"`              // unique in the automation
	Function        *RefInput      `json:"function,omitzero"`          // the function to run
	Data            jsontext.Value `json:"data,omitzero"`              // the arguments; strings may have {{ expressions }}
	When            *string        `json:"when,omitzero"`              // skips the step if false, such as steps.ask.result == 'approved'
	ContinueOnError *bool          `json:"continue_on_error,omitzero"` // continues the run if this step fails
	Automation      *RefInput      `json:"automation,omitzero"`        // the automation to run, in place of Function
	Each            *string        `json:"each,omitzero"`              // an expression that gives a list: one run for each element, named item in Data
	Retry           *RetryInput    `json:"retry,omitzero"`             // default: that of the automation's run, or else the function's
	Timeout         *string        `json:"timeout,omitzero"`           // a duration for each attempt; default: the function's
	Wait            *WaitInput     `json:"wait,omitzero"`              // waits for a time or a signal, in place of Function
}

// WaitInput is what a step waits for: one of For, Until and Signal. Timeout and By are those of Signal. For, Until
// and By may have {{ expressions }}.
type WaitInput struct {
	For     string   `json:"for,omitzero"`     // a duration, such as 3d
	Until   string   `json:"until,omitzero"`   // a time, such as "a day before {{ data.due }} at 9:00 in Europe/Berlin"
	Signal  []string `json:"signal,omitzero"`  // the names of the signals that end the wait; run.signal sends them
	Timeout string   `json:"timeout,omitzero"` // ends a wait for Signal after this duration; default: never
	By      []string `json:"by,omitzero"`      // the ids of the users whose signals end the wait
}

func automationKind() Kind {
	return Kind{
		Entity: eventlog.EntityAutomation, About: "lists of steps that run functions and wait, without Python",
		Record: Automation{}, Input: AutomationInput{},
		Create: `{"name":"x","steps":[{"name":"x","function":"x"}]}`, CreateHelp: "store steps under a name",
		Columns: []Column{{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"STEPS", []string{"steps"}}, {"MODIFIED", []string{"modified_date"}}},
		Fields: []Field{
			{Name: "name", Means: "a name that no other automation has", Help: "its `NAME`, which no other automation has"},
			descriptionField(),
			{
				Name: "steps", Means: "the steps in their order, from 1 to 100",
				Help:    "a `JSON` list of steps, such as {\"name\", \"function\", \"data\", \"when\"} or {\"name\", \"wait\": {\"for\": \"3d\"}}; @FILE reads a file",
				Example: `[{"name": "greet", "function": "hello"}]`,
			},
			{Name: "data_fields", Means: "the fields of `data` that the steps read, such as `email` for `{{ data.email }}`; only in the responses of get, create and update"},
			{Name: "note", Means: "warnings, one to a line: required parameters that the data of a step is missing, and waiting runs that keep the old steps; only in the response to a change"},
		},
		Examples: []string{
			`belfry automation create --name welcome --steps '[{"name": "greet", "function": "hello", "data": {"to": "Ann"}}]'`,
			"belfry automation get welcome",
			"belfry automation list",
			"belfry automation count --name wel",
			"belfry automation update welcome --steps @steps.json",
			"belfry automation delete welcome",
			"belfry automation run welcome --wait",
			`belfry automation run drip --key drip/bob --data '{"email": "bob@example.com"}'`,
		},
	}
}
