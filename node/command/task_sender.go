package command

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// celerySender is the sender of a Celery message: see valstorm/celery/_message.py.
type celerySender struct {
	App string `json:"app"` // "" if the sender does not have the task, or has valstorm 0.6
}

// senderOf returns nil unless the data is a Celery message.
func senderOf(data jsontext.Value) *celerySender {
	if !bytes.Contains(data, []byte(signature.Envelope)) {
		return nil
	}

	var message struct {
		Envelope *celerySender `json:"_celery"`
	}
	_ = json.Unmarshal(data, &message) // other data has no sender

	return message.Envelope
}

// sendersFunction returns the item's function, or the function TASK@APP that its message means.
func (i *itemDraft) sendersFunction(state *projection.State) eventlog.Ref {
	if i.sender == nil || i.Function.ID != "" {
		return i.Function
	}

	task := i.Function.Name
	first := sentFunction(state, i.Function)

	var own *projection.Function
	switch {
	case i.sender.App != "":
		own = functionApart(state, task, i.sender.App)
	case first == nil:
		own = onlyFunctionApart(state, task)
	case first.Task.IsBuiltin():
		own = functionApart(state, task, appOfCanvas(state, task, i.Data))
	}

	// An application that shares the task from now on has pruned its own function.
	if own == nil || first != nil && own.Applied != nil && own.Applied.Pruned {
		return i.Function
	}
	return eventlog.Ref{ID: own.ID}
}

// functionApart returns the function TASK@APP, or nil.
func functionApart(state *projection.State, task, app string) *projection.Function {
	f := sentFunction(state, eventlog.Ref{Name: eventlog.Task{Name: task}.NameIn(app)})
	if f == nil || f.Task.CeleryApp() == "" {
		return nil
	}
	return f
}

// onlyFunctionApart finds a task that has moved to another application. It is nil if several have the task.
func onlyFunctionApart(state *projection.State, task string) (only *projection.Function) {
	for _, r := range state.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)

		switch {
		case !strings.HasPrefix(f.Name, task) || f.Name != (eventlog.Task{Name: task}).NameIn(f.Task.CeleryApp()):
		case only != nil:
			return nil
		default:
			only = f
		}
	}
	return only
}

// appOfCanvas returns the application of the tasks that a built-in task starts, such as the body of a chord, or "".
func appOfCanvas(state *projection.State, builtin string, data jsontext.Value) string {
	tasks, _ := celery.Tasks(builtin, data) // it cannot read a pickle
	for _, task := range tasks {
		f := sentFunction(state, eventlog.Ref{Name: task})
		if f != nil && f.Task.CeleryApp() != "" {
			return f.Task.CeleryApp()
		}
	}
	return ""
}
