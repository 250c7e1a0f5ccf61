package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// The statuses that only steps have.
const (
	Waiting Status = "Waiting"
	Skipped Status = "Skipped"
)

// RunStep is a step of a run: one that has ended, or the one in which the run waits.
type RunStep struct {
	Status Status `json:"status"` // the state of the step; a wait is "Canceled" if its run was canceled
	// Attempt is the attempt of the run that did the step, or ended in it. It is 0 for a step that run.retry has kept.
	Attempt int `json:"attempt"`
	eventlog.RunStep
}

// Wait says what a Queued run waits for.
type Wait struct {
	eventlog.Wait
	Since eventlog.Time `json:"since"` // when the wait began
	// Calls is how many runs the step has, and CallsLeft how many of them have not ended.
	Calls     int `json:"calls,omitzero"`
	CallsLeft int `json:"calls_left,omitzero"`
}

// Signal gives a signal to a run, or to an item that has not begun.
type Signal struct {
	ID   string         `json:"id,omitzero"`   // the id or the name of the run, or the id of its item
	Key  string         `json:"key,omitzero"`  // in place of ID
	Name string         `json:"name"`          // the name of the signal, such as approved
	Data jsontext.Value `json:"data,omitzero"` // what the waiting code receives
	// Step, if given, must be the step in which the run waits for this signal. So a second click does not answer the next wait.
	Step string `json:"step,omitzero"`
}

// Skip ends the sleep of a run, or its wait for a signal or for its next attempt, as if the time were over.
type Skip struct {
	ID  string `json:"id,omitzero"`  // the id or the name of the run, or the id of its item
	Key string `json:"key,omitzero"` // in place of ID
	// Step, if given, must be the step in which the run waits. So two people do not skip two waits.
	Step string `json:"step,omitzero"`
	// Retry ends only the wait for a retry, or the run's own snooze. So a duplicate cannot skip a later sleep or approval.
	Retry bool `json:"retry,omitzero"`
}
