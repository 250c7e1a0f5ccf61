package api

import (
	"github.com/belfryhq/belfry/eventlog"
)

// CallersInput is the request of function.callers.
type CallersInput struct {
	Function string `json:"function,omitzero"` // the id or the name of a function or an automation; absent for all
	Strong   bool   `json:"strong,omitzero"`
}

// FunctionCallers is the response of function.callers.
type FunctionCallers struct {
	Callers []FunctionCaller `json:"callers"`       // at most 1,000
	More    int              `json:"more,omitzero"` // how many further callers are left out
}

// FunctionCaller is a function whose code may call or schedule another function, or an automation.
type FunctionCaller struct {
	Function         eventlog.Ref  `json:"function"`           // the caller
	Target           string        `json:"target"`             // the id of the function or the automation that it uses
	InCode           bool          `json:"in_code"`            // true if its newest code has the target's name or id as a string
	InUnfinishedRuns bool          `json:"in_unfinished_runs"` // true if the code of its unfinished runs has that string
	LastCall         eventlog.Time `json:"last_call,omitzero"` // when it last called or scheduled one of the target's recent runs

	OnFailure bool `json:"on_failure,omitzero"` // true if the target is its failure handler
}
