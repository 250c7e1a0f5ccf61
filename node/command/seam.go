package command

import (
	"cmp"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Seam returns the seam that the update of a trigger would have. It is nil if the update keeps the times, or is refused.
func (c Update) Seam(state *projection.State) *api.Seam {
	events, err := Decide(state, c)
	if err != nil {
		return nil
	}

	changed, _ := state.After(c.Entity, c.ID, events).(*projection.Trigger)
	return c.seamOf(state.Trigger(c.ID), changed, state)
}

// StoredSeam is Seam for a duplicate request. events are the trigger's up to the end of the update, and seqs their commits.
func (c Update) StoredSeam(events []eventlog.Event, seqs []uint64, state *projection.State) *api.Seam {
	first := len(events)
	for first > 1 && events[first-1].Cause == c.Cause {
		first--
	}
	if first == len(events) {
		return nil
	}

	old, _ := projection.RecordFromLog(events[:first], seqs[:first]).(*projection.Trigger)
	changed, _ := projection.RecordFromLog(events, seqs).(*projection.Trigger)

	c.Now = events[first].Time
	return c.seamOf(old, changed, state)
}

// seamOf compares a trigger before and after a change. state has the calendar of the latter. Either trigger may be nil.
func (by By) seamOf(old, changed *projection.Trigger, state *projection.State) *api.Seam {
	if old == nil || changed == nil || sameTimes(&old.TriggerSpec, &changed.TriggerSpec) {
		return nil
	}

	before, _ := newPlan(&old.TriggerSpec, cmp.Or(old.Days(), state.Calendar(old.Calendar.ID)), by.Zones)
	after, _ := newPlan(&changed.TriggerSpec, state.Calendar(changed.Calendar.ID), by.Zones) // the update has checked the fields

	// The old expression may not name the last run's time: users change a schedule twice in a row.
	seam := &api.Seam{
		Last: max(before.afterMove(changed.Served), changed.Backfill.Latest),
		Next: after.next(max(by.Now, changed.DecidedUpTo, changed.PausedUntil-1)),
	}
	if seam.Next == 0 || !before.isAtMostDaily() || !after.isAtMostDaily() {
		return seam
	}

	replaced := cmp.Or(old.NextRun, before.next(by.Now))
	if replaced <= seam.Last { // the update itself has started its run
		replaced = before.next(seam.Last)
	}

	day := before.date(replaced)
	staysActive := bool(old.Active && changed.Active)
	losesDay := staysActive && before.date(seam.Last) < day && day < after.date(seam.Next)

	// A run that has moved back counts for a later day, and a new expression or zone may name that day again.
	_, movedFrom := Timetable{after}.Next(seam.Next - 1)
	named := cmp.Or(movedFrom, seam.Next)
	repeatsDay := named > changed.Served && after.date(named) == before.date(old.Served)

	switch {
	case seam.Last != 0 && after.date(seam.Next) <= before.date(seam.Last):
		start := after.startAfter(before.date(seam.Last))
		seam.Warning = fmt.Sprintf("the schedule runs twice on %s: to avoid that, set starts_at to %s", after.date(seam.Next), start)
	case repeatsDay:
		start := after.startAfter(after.date(seam.Next))
		seam.Warning = fmt.Sprintf("the schedule runs twice for %s: to avoid that, set starts_at to %s", after.date(named), start)
	case losesDay && after.hasTimeOn(day):
		seam.Warning = fmt.Sprintf("the schedule does not run on %s, because its new time has passed: run it manually if that day needs a run", day)
	case losesDay && day == before.date(by.Now):
		seam.Warning = fmt.Sprintf("the schedule does not run on %s, although it was still due today: run it manually if that day needs a run", day)
	}
	return seam
}

// afterMove is the time to which the calendar moves an occurrence, or else the same time.
func (p plan) afterMove(named eventlog.Time) eventlog.Time {
	if named == 0 {
		return 0
	}

	times := Timetable{p}
	if at, movedFrom := times.Next(times.DueAfter(named - 1)); movedFrom == named {
		return at
	}
	return named
}

// date is the local day of a time. Dates compare as strings, also between zones.
func (p plan) date(at eventlog.Time) string { return at.Std().In(p.zone).Format(time.DateOnly) }

// startAfter is the value of starts_at for the beginning of the day after a date.
func (p plan) startAfter(date string) string {
	day, _ := time.Parse(time.DateOnly, date) // plan.date wrote it
	start := time.Date(day.Year(), day.Month(), day.Day()+1, 0, 0, 0, 0, p.zone)
	if start.Day() == day.Day() { // the clocks skip this midnight
		_, start = start.ZoneBounds()
	}
	return start.Format(time.RFC3339)
}

// hasTimeOn says that the plan has an occurrence on a date, or would have had one if it had applied then.
func (p plan) hasTimeOn(date string) bool {
	midnight, _ := time.ParseInLocation(time.DateOnly, date, p.zone) // plan.date wrote it
	start := eventlog.TimeOf(midnight)
	return p.date(p.backTo(start).next(start-1)) == date
}

// isAtMostDaily says that the expression names at most one time a day.
func (p plan) isAtMostDaily() bool {
	// An expression has the same times on all its days. The first day may be partial, and clocks may change on the second.
	const comparedPairs = 3

	if p.schedule == nil {
		return false
	}
	if every := p.schedule.Interval(); every > 0 {
		return every >= oneDay
	}

	named := plan{schedule: p.schedule}
	at := named.next(p.anchor)
	for range comparedPairs {
		next := named.next(at)
		if p.date(next) == p.date(at) {
			return false
		}
		at = next
	}
	return true
}

// impactOfSeam shows the seam of a trigger that has run before, or that loses a day.
func (d *deployment) impactOfSeam(id string) {
	seam := d.by.seamOf(d.before.Trigger(id), d.after.Trigger(id), d.after)
	if seam == nil {
		return
	}

	switch {
	case seam.Last != 0 && seam.Next != 0:
		d.impact(id, "", "its last run was due at %v, and the next is due at %v", seam.Last, seam.Next)
	case seam.Last != 0:
		d.impact(id, "", "its last run was due at %v, and it has no further due time", seam.Last)
	}

	if seam.Warning != "" {
		d.impact(id, "", "%s", seam.Warning)
	}
}
