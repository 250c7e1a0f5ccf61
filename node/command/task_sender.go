package command

import (
	"bytes"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/internal/signature"
	"github.com/belfryhq/belfry/projection"
)

// celerySender returns the Celery application that has sent one of its own tasks, or "": see valstorm/celery/_message.py.
func celerySender(data jsontext.Value) string {
	if !bytes.Contains(data, []byte(signature.Envelope)) {
		return ""
	}

	var message struct {
		Envelope struct {
			App string `json:"app"`
		} `json:"_celery"`
	}
	_ = json.Unmarshal(data, &message) // other data has no sender

	return message.Envelope.App
}

// sendersFunction returns the function that the sender of a new item has for a task of several applications, or nil.
func (i *itemDraft) sendersFunction(state *projection.State) *projection.Function {
	if i.sender == "" {
		return nil
	}

	task := eventlog.Task{Name: i.Function.Name}
	f := state.FunctionByRef(task.NameIn(i.sender), false)
	if f == nil || f.Task.CeleryApp() != i.sender {
		return nil
	}
	return f
}

// scopedFunction returns the function that a token needs for a new item. The name of a built-in task stands for that of
// each application. Otherwise tokens would stop working when their application gets its own.
func (i *itemDraft) scopedFunction(state *projection.State) eventlog.Ref {
	if f := i.sendersFunction(state); f != nil && !f.Task.IsBuiltin() {
		return eventlog.Ref{ID: f.ID}
	}
	return i.Function
}
