package wire

import (
	"encoding/json/jsontext"
	"strings"
	"time"
)

// StepLogBytesMax is how much of a step's output is stored with the step. The output of the attempt has all of it.
const StepLogBytesMax = 1 << 10

// WaitBytesMax bounds a Wait in JSON, so that its report fits a message.
const WaitBytesMax = 512 << 10

// Step is a step of a run: one that an attempt stores, one that has failed in it, or one that had ended before it.
type Step struct {
	// Number is the place that a step to store takes in its run, from 1. So the leader knows a repeated question.
	Number   int            `json:"number,omitzero"`
	Name     string         `json:"name"`
	Kind     string         `json:"kind"`            // step, sleep, wait_for, call or call_each
	Thread   bool           `json:"thread,omitzero"` // not of the main thread
	Started  time.Time      `json:"started,omitzero"`
	Finished time.Time      `json:"finished,omitzero"`
	Result   jsontext.Value `json:"result,omitzero"`
	Error    *Error         `json:"error,omitzero"`
	Failures []CallFailure  `json:"failures,omitzero"` // of call_each
	Logs     []LogLine      `json:"logs,omitzero"`
	// Unmasked is set if the Result of a step to store is masked.
	Unmasked *Unmasked `json:"unmasked,omitzero"`
	// Secrets occur in the true Result of a step that had ended before, and in no earlier step. The executor masks them.
	Secrets []Secret `json:"secrets,omitzero"`
	// InPlaceOf has the approvers that the code named, if a stand-in has answered.
	InPlaceOf []string `json:"in_place_of,omitzero"`
	// Inputs describe what the step is given, by names such as "argument 1", "variable total" or "global CACHE". Only a
	// Rehearsal has them.
	Inputs map[string]string `json:"inputs,omitzero"`
	// Fingerprint is a checksum of what the step was given, for replays.
	Fingerprint int64 `json:"fingerprint,omitzero"`
	// Checksums has one for each argument, by its name. They tell a replay whether a loop has shifted.
	Checksums map[string]int64 `json:"checksums,omitzero"`
	// FanOut stands in place of Result and Failures of a large call_each: see CallsRequest.
	FanOut FanOut `json:"fan_out,omitzero"`
}

// HasChoices says that this is no step of the code. Result has what timing has told the code, such as the winner of a race.
// The name says it, since the name of a step has no tab.
func (s *Step) HasChoices() bool { return strings.HasPrefix(s.Name, "choices\t") }

// Changes say what deploys have changed since a run began.
type Changes struct {
	// Deploy describes the new version of a task, for the message of ReplayDiffers.
	Deploy string `json:"deploy,omitzero"`
	// Steps maps the names of renamed functions to those that the run has given its steps.
	Steps map[string]string `json:"steps,omitzero"`
}

// Rehearsal has the steps of an attempt report their Inputs.
type Rehearsal string

// The plays of a rehearsal.
const (
	RehearsalReal Rehearsal = "real"
	RehearsalDry  Rehearsal = "dry" // steps do not call their functions
)

// CallFailure is one call of call_each that has failed.
type CallFailure struct {
	Index   int    `json:"index"`
	Type    string `json:"type"`
	Message string `json:"message"`
}

// Wait is the step in which an attempt has ended. Its fields are as the code gave them: the leader checks them.
type Wait struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
	// At is a time, and After a duration from when the leader stores the wait. Without both, the wait has no end.
	At      string   `json:"at,omitzero"`
	After   string   `json:"after,omitzero"`
	Signals []string `json:"signals,omitzero"`
	// Approval stands in place of Signals if only some users may answer.
	Approval *Approval `json:"approval,omitzero"`
	// Function is the id or the name of the function or automation to call, once for each of Calls.
	Function string `json:"function,omitzero"`
	Calls    []Call `json:"calls,omitzero"`

	Fingerprint int64            `json:"fingerprint,omitzero"` // of Calls, as in Step
	Checksums   map[string]int64 `json:"checksums,omitzero"`   // likewise
	Trace       Trace            `json:"trace,omitzero"`       // of the span that calls

	// Spills says that the code can read results with a CallsRequest.
	Spills bool `json:"spills,omitzero"`
	// In place of Calls, Staged is how many the attempt has staged, or Refusal is why the leader has not taken them.
	Staged  int    `json:"staged,omitzero"`
	Refusal string `json:"refusal,omitzero"`
}

// Approval has the signals of a Wait, and the ids of the users who may send them.
type Approval struct {
	Signals []string `json:"signals"`
	By      []string `json:"by"`
}

// Call is one of the calls of a Wait.
type Call struct {
	Data jsontext.Value `json:"data,omitzero"`
}
