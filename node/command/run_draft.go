package command

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// RunDraft runs unsaved code of a function once, as its caller. The function stays as it is.
type RunDraft struct {
	By
	Run   string
	Draft eventlog.Draft // the caller sets it, once an executor has checked it

	function string
	call     Call
	settings Update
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

	settings, err := readDraftSettings(by, in.Settings)
	return RunDraft{By: by, Run: run, function: in.ID, call: call, settings: settings}, inSettings(err)
}

func readDraftSettings(by By, fields api.Fields) (Update, error) {
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains(api.DraftSettings(), field) {
			return Update{}, api.Errorf(api.Invalid, "", "a draft cannot change %s: use %s", show(field), strings.Join(api.DraftSettings(), ", "))
		}
	}
	return NewUpdate(by, eventlog.EntityFunction, ReadBody(api.JSON(fields)), "")
}

func inSettings(err error) error {
	if err == nil {
		return nil
	}
	return api.InField(err, strings.TrimSuffix("settings."+api.FieldOf(err), "."))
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
	if isTask(state, c.function) {
		return nil, api.Errorf(api.Invalid, "id", "a task runs only the code of its application, so it has no drafts: try the change with belfry dev")
	}

	settings, err := c.ownSettings(state)
	if err != nil {
		return nil, inSettings(err)
	}

	call := c.call
	call.By = c.By
	call.New.Draft = &c.Draft
	if settings != nil {
		call.New.Draft.Settings = settings
		call.New.Retry = cmp.Or(call.New.Retry, &settings.Retry)
	}
	return call.decide(state)
}

// ownSettings returns nil if the draft has the saved ones.
func (c RunDraft) ownSettings(state *projection.State) (*eventlog.FunctionSpec, error) {
	f := state.FunctionByRef(c.function, true)
	if f == nil {
		return nil, nil // the call returns the error
	}

	saved := &functionDraft{FunctionSpec: f.FunctionSpec}
	saved.Description = ""
	saved.Code = ""
	saved.Files = nil
	saved.Lock = ""
	saved.Applied = nil
	saved.OnFailure = nil

	next, changed, err := c.settings.revise(saved, runner{}, state)
	if err != nil || changed == nil {
		return nil, err
	}

	settings := &next.(*functionDraft).FunctionSpec
	if settings.Env == nil {
		settings.Env = []string{} // as other nodes read it from the event: their states must be equal
	}
	return settings, nil
}
