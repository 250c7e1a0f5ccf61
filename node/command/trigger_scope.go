package command

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// decideSchedule decides a command about a schedule that must be in the scope before and after it. It checks the events
// and not the request, so it holds for each command of schedules.
func (by By) decideSchedule(state *projection.State, c Command) ([]eventlog.Event, error) {
	_, id := c.Target()
	before := state.Trigger(id)
	if err := cmp.Or(by.Scope.CheckSchedule(state, before), by.checkScheduleRequest(state, c, before)); err != nil {
		return nil, err
	}

	events, err := c.decide(state)
	if err != nil || len(events) == 0 {
		return events, err
	}

	for _, e := range events { // a deletion cancels queued runs, which may be of the schedule's former function
		if err := by.checkJobs(state, state.JobOf(e.Subject)); err != nil {
			return nil, err
		}
	}

	after, _ := state.After(eventlog.EntityTrigger, id, events).(*projection.Trigger)
	if err := by.Scope.CheckSchedule(state, after); err != nil {
		return nil, err
	}
	if after != nil && (before == nil || before.Target() != after.Target() || !bytes.Equal(before.Data, after.Data)) {
		if err := by.checkScheduleData(state, after, after.Data); err != nil {
			return nil, err
		}
	}
	return events, nil
}

// checkScheduleRequest checks what a request names besides its schedule, which may be nil.
func (by By) checkScheduleRequest(state *projection.State, c Command, t *projection.Trigger) error {
	switch c := c.(type) {
	case RunTrigger:
		if t != nil && c.Data != nil {
			return by.checkScheduleData(state, t, c.Data)
		}
	case settleTrigger:
		return by.checkJobs(state, state.Run(c.request.Run))
	}
	return nil
}

// checkScheduleData checks the tasks and files that data names. The schedule itself is in the scope.
func (by By) checkScheduleData(state *projection.State, t *projection.Trigger, data jsontext.Value) error {
	if t.Applied != nil { // the function of a project's schedule may be in another project
		by.Scope.Project = ""
	}

	if t.Function.ID == "" {
		return by.checkFilesFor(state, t.Target(), data)
	}

	function := eventlog.Ref{ID: t.Target()}
	return by.checkNew(state, function, function, data)
}
