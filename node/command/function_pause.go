package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// pauseFunction keeps all attempts of a function from starting. Its runs stay queued.
type pauseFunction struct {
	By
	request api.Pause
}

// NewPauseFunction makes the command of a request.
func NewPauseFunction(by By, in api.Pause) (Command, error) {
	return pauseFunction{by, in}, cmp.Or(checkReason(in.Reason), refuseUntil(in.Until), refuseKeepMessages(in))
}

// Target implements Command.
func (c pauseFunction) Target() (eventlog.Entity, string) {
	return eventlog.EntityFunction, c.request.ID
}

func (c pauseFunction) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityFunction, "pause")
}

func (c pauseFunction) decide(state *projection.State) ([]eventlog.Event, error) {
	in := c.request
	found, err := findDefinition(state, eventlog.EntityFunction, in.ID, in.IfRevision)
	if err != nil {
		return nil, err
	}

	f := found.(*projection.Function)
	if f.Paused != nil && (in.Reason == "" || in.Reason == f.Paused.Reason) {
		return nil, nil
	}
	return []eventlog.Event{c.event(eventlog.EntityFunction, f.ID, f.Revision+1, &eventlog.FunctionPaused{Reason: in.Reason})}, nil
}
