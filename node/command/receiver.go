package command

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// Receiver returns the function that a command will give some data, or nil. name may be an id. caller is the run whose code
// has used it, or "".
func Receiver(state *projection.State, caller, name string, data jsontext.Value) *eventlog.FunctionSpec {
	item := itemDraft{sender: senderOf(data)}
	item.Function.Name = name

	if job := state.Run(caller); job != nil && job.Live != nil && job.Live.Run != nil {
		item.Function = scheduledFunction(state, job, item.Function)
	}

	if f := sentFunction(state, item.sendersFunction(state)); f != nil {
		return &f.FunctionSpec
	}
	return nil
}
