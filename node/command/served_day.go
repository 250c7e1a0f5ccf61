package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// A schedule that moves from 9:00 to 17:00 at noon has had that day's run. TriggerSpec.ServedUntil then covers the rest
// of the day, and the due time 17:00 is skipped as repeated.

// servedUntil derives the field for new times. s has decided the due times of the old ones, and changed is not in it yet.
func (s *series) servedUntil(state *projection.State, next *eventlog.TriggerSpec, changed eventlog.Payload) eventlog.Time {
	events := append(slices.Clip(s.events), s.by.event(eventlog.EntityTrigger, s.t.ID, s.revision+1, changed))
	after := state.After(eventlog.EntityTrigger, s.t.ID, events).(*projection.Trigger)

	until := s.by.joint(s.t, after, state).repeatsUntil()
	if next.CronSchedule == s.t.CronSchedule && next.TimeZone == s.t.TimeZone { // the earlier reason still applies
		return max(until, s.t.ServedUntil)
	}
	return until
}

// NextRun is the first due time of a trigger that can get a run; 0 while it is paused. calendar may be nil.
func NextRun(t *eventlog.TriggerSpec, calendar *projection.Calendar, zones Zones) eventlog.Time {
	if t.NextRun == 0 || t.NextRun > t.ServedUntil {
		return t.NextRun
	}

	p, _ := newPlan(t, calendar, zones) // without its zone, it has no times
	return p.next(t.ServedUntil)
}
