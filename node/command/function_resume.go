package command

import (
	"bytes"
	"cmp"
	"encoding/json/v2"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// ResumeFunction ends the pause of a function, and the snooze of one without a limit.
type ResumeFunction struct {
	By
	Request api.Pause
}

// NewResumeFunction makes the command of a request.
func NewResumeFunction(by By, in api.Pause) (ResumeFunction, error) {
	return ResumeFunction{by, in}, cmp.Or(checkReason(in.Reason), refuseUntil(in.Until), refuseKeepMessages(in))
}

// Target implements Command.
func (c ResumeFunction) Target() (eventlog.Entity, string) {
	return eventlog.EntityFunction, c.Request.ID
}

func (c ResumeFunction) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityFunction, "resume")
}

func (c ResumeFunction) decide(state *projection.State) ([]eventlog.Event, error) {
	in := c.Request
	f, err := findDefinition(state, eventlog.EntityFunction, in.ID, in.IfRevision)
	if err != nil {
		return nil, err
	}

	if f.(*projection.Function).Paused != nil {
		return []eventlog.Event{c.event(eventlog.EntityFunction, in.ID, f.Header().Revision+1, &eventlog.FunctionResumed{Reason: in.Reason})}, nil
	}

	if l := state.LimitOf(in.ID); l != nil {
		return nil, api.Errorf(api.Conflict, "id", "the function is not paused, and its snoozes belong to its limit %s: resume that limit, or one of its groups", show(l.Name))
	}
	return endSnooze{By: c.By, function: in.ID, reason: in.Reason}.decide(state)
}

// EndSnooze ends the snooze of a function whose executors have got new code. A pause stays.
func EndSnooze(by By, function string) Command {
	return endSnooze{By: by, function: function, reason: "new code"}
}

type endSnooze struct {
	By
	function, reason string
}

// Target implements Command.
func (c endSnooze) Target() (eventlog.Entity, string) { return eventlog.EntityFunction, c.function }

func (c endSnooze) decide(state *projection.State) ([]eventlog.Event, error) {
	f := state.FunctionByRef(c.function, true)
	if f == nil || state.Gate(f.ID, nil, c.Now).Snoozed == 0 {
		return nil, nil
	}

	resumed, _ := json.Marshal(map[string]map[string]string{eventlog.FieldResumed: {"reason": c.reason}}) // it was read from JSON
	return []eventlog.Event{c.event(eventlog.EntityFunction, f.ID, f.Revision+1, &eventlog.Updated{Changes: resumed})}, nil
}

// resumingNewCode makes the update of a snoozed function end that snooze, if the update stores a new version.
func resumingNewCode(update *eventlog.Updated) *eventlog.Updated {
	if !update.Has("version") {
		return update
	}

	members := bytes.TrimSuffix(update.Changes, []byte("}"))
	return &eventlog.Updated{Changes: fmt.Appendf(nil, `%s,%q:{"reason":"new code"}}`, members, eventlog.FieldResumed)}
}
