package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// RunDraft runs unsaved code of a function once, as its caller. The function stays as it is.
type RunDraft struct {
	By
	Run   string
	Draft eventlog.Draft // the caller sets it, once an executor has checked it

	function string
	call     Call
}

// NewRunDraft makes the command of a request that names its function by id.
func NewRunDraft(by By, in api.DraftRun, run string) (RunDraft, error) {
	call, err := NewCall(by, api.Call{ID: in.ID, Data: in.Data, Try: true}, eventlog.EntityFunction, run)
	switch {
	case err != nil:
		return RunDraft{}, err
	case in.Code == "":
		return RunDraft{}, api.Errorf(api.Invalid, "code", "code is missing: give the draft, or use function.run for the saved code")
	case len(in.Code) > api.CodeBytesMax:
		return RunDraft{}, api.Errorf(api.TooLarge, "code", "code has %d bytes, more than %d: move parts into a package", len(in.Code), api.CodeBytesMax)
	}

	if !in.WithRetries { // else a faulty draft repeats its effects long after its author has moved on
		once := eventlog.DefaultRetry()
		once.MaxAttempts = 1
		call.New.Retry = &once
	}
	return RunDraft{By: by, Run: run, function: in.ID, call: call}, nil
}

// Target implements Command.
func (c RunDraft) Target() (eventlog.Entity, string) { return eventlog.EntityRun, c.Run }

// asks wants the right to save the code, since a draft gets the function's secrets.
func (c RunDraft) asks(state *projection.State) access.Request {
	request := Update{By: c.By, Entity: eventlog.EntityFunction, ID: c.function}.asks(state)
	request.Verb = "run_draft"
	return request
}

func (c RunDraft) decide(state *projection.State) ([]eventlog.Event, error) {
	call := c.call
	call.By = c.By
	call.New.Draft = &c.Draft
	return call.decide(state)
}
