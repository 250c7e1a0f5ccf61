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

// sendersFunction returns the item's function, or the sender's own one for a task that several applications have.
func (i *itemDraft) sendersFunction(state *projection.State) eventlog.Ref {
	if i.sender == "" {
		return i.Function
	}

	task := eventlog.Task{Name: i.Function.Name}
	f := sentFunction(state, eventlog.Ref{Name: task.NameIn(i.sender)})
	if f == nil || f.Task.CeleryApp() == "" {
		return i.Function
	}
	return eventlog.Ref{ID: f.ID}
}
