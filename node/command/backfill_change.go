package command

import (
	"cmp"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// Why a change ends a backfill.
const (
	calendarChanged = "the calendar was changed"
	scheduleChanged = "the schedule was changed"
)

// keepsBackfill reports whether a backfill can continue under a changed plan: it has as many occurrences left as before,
// with the same first and last one.
func (p plan) keepsBackfill(b *projection.Backfill) bool {
	if b.Next == 0 || b.Missing != nil { // missing times follow from the past
		return true
	}

	first, last, count := p.backTo(b.From).between(b.Next-1, b.To)
	return first == b.Next && last == b.To && count == b.Count-b.Started-b.Skipped
}

// followCalendar ends the backfill if a change of the calendar's days affects it.
func (s *series) followCalendar() {
	if b := &s.t.Backfill; b.Stale && !planOf(s.t, s.by.Zones).keepsBackfill(b) {
		s.endBackfill(calendarChanged)
	}
}

// followSchedule ends the backfill if the trigger's new fields affect it.
func (s *series) followSchedule(state *projection.State, next *eventlog.TriggerSpec) {
	p, _ := newPlan(next, state.Calendar(next.Calendar.ID), s.by.Zones) // the update has checked the fields
	if !p.keepsBackfill(&s.t.Backfill) {
		s.endBackfill(scheduleChanged)
	}
}

// EndedByChange reports whether a backfill has ended early without a request to cancel it.
func EndedByChange(b *projection.Backfill) bool {
	return b.Reason == calendarChanged || b.Reason == scheduleChanged
}

// RestOfBackfill returns from and to of a backfill that completes one which has ended early. Both are "" if they are unknown.
func RestOfBackfill(t *projection.Trigger, zones Zones) (from, to string) {
	b := &t.Backfill
	zone, err := zones.Find("", cmp.Or(b.TimeZone, t.TimeZone)) // a new zone may give its times other dates
	if b.Rest == 0 || err != nil {
		return "", ""
	}

	// With at most one occurrence a day, whole days also cover a new time of day.
	day := func(at eventlog.Time) string { return at.Std().In(zone).Format(time.DateOnly) }
	days := int(b.To.Std().Sub(b.From.Std()).Round(oneDay) / oneDay)
	if days >= b.Count-1 && day(b.Latest) != day(b.Rest) {
		return day(b.Rest), day(planOf(t, zones).lastNamedFor(b.To))
	}

	if b.TimeZone != "" && b.TimeZone != cmp.Or(t.TimeZone, record.UTC) { // its times of day are other instants now
		local := func(at eventlog.Time) string { return at.Std().In(zone).Format("2006-01-02T15:04:05") }
		return local(b.Rest), local(b.To)
	}
	return b.Rest.String(), b.To.String()
}
