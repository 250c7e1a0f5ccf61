package projection

import "github.com/belfryhq/belfry/eventlog"

// Calendar finds a calendar by its id. It returns nil for an unknown id.
func (s *State) Calendar(id string) *Calendar {
	if id == "" {
		return nil
	}
	c, _ := s.Record(eventlog.EntityCalendar, id, true).(*Calendar)
	return c
}

// TriggersOn lists the triggers that use a calendar, also paused ones, the oldest first.
func (s *State) TriggersOn(calendar string) (triggers []*Trigger) {
	for _, t := range s.triggersByAge {
		if t.Calendar.ID == calendar {
			triggers = append(triggers, t)
		}
	}
	return triggers
}

// evolveCalendar makes the active triggers of a calendar due when its days change. The leader then states their next runs
// one by one: the events of thousands of triggers would fit neither one commit nor one turn.
func (s *State) evolveCalendar(e *eventlog.Event) {
	d, updated := e.Data.(*eventlog.Updated)
	if !updated {
		return
	}
	days := d.Has("closed") || d.Has("dates")
	for _, t := range s.TriggersOn(e.Subject) {
		if days && bool(t.Active) && t.RescheduleAfter == 0 {
			after := e.Time // a day that opens brings no occurrences in the past
			if t.NextRun != 0 {
				after = min(after, t.NextRun-1)
			}
			s.triggers.edit(t.ID).RescheduleAfter = max(after, t.DecidedUpTo)
		}
		if days && t.Backfill.Next != 0 {
			s.triggers.edit(t.ID).Backfill.Stale = true
		}
		s.schedule(t)
	}
}
