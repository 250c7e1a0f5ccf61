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

// joint has the plans of a trigger before and after a change of its times.
type joint struct {
	before, after plan
	last          eventlog.Time // the last due time that has had a run
	first         eventlog.Time // of the new plan
	old, changed  *projection.Trigger
}

// joint compares a trigger before and after a change. state has the calendar of the latter.
func (by By) joint(old, changed *projection.Trigger, state *projection.State) joint {
	j := joint{old: old, changed: changed}
	j.before, _ = newPlan(&old.TriggerSpec, cmp.Or(old.Days(), state.Calendar(old.Calendar.ID)), by.Zones)
	j.after, _ = newPlan(&changed.TriggerSpec, state.Calendar(changed.Calendar.ID), by.Zones) // the update has checked the fields

	// The old expression may not name the last run's time: users change a schedule twice in a row.
	j.last = max(j.before.afterMove(changed.Served), changed.Backfill.Latest)
	j.first = j.after.next(max(by.Now, changed.DecidedUpTo, changed.PausedUntil-1))
	return j
}

// isDaily says that a day is the unit of work on both sides.
func (j joint) isDaily() bool {
	return j.first != 0 && j.before.isAtMostDaily() && j.after.isAtMostDaily()
}

// repeatsUntil is the end of the day whose run the new plan would repeat, or 0.
func (j joint) repeatsUntil() eventlog.Time {
	if !j.isDaily() {
		return 0
	}
	if j.last != 0 && j.after.date(j.first) <= j.before.date(j.last) {
		return j.after.endOf(j.before.date(j.last))
	}

	// A run that has moved back counts for a later day, and a new expression or zone may name that day again.
	_, movedFrom := Timetable{j.after}.Next(j.first - 1)
	named := cmp.Or(movedFrom, j.first)
	if named > j.changed.Served && j.after.date(named) == j.before.date(j.old.Served) {
		return j.after.endOf(j.after.date(j.first))
	}
	return 0
}

// seamOf is nil if the times are the same. Either trigger may be nil.
func (by By) seamOf(old, changed *projection.Trigger, state *projection.State) *api.Seam {
	if old == nil || changed == nil || sameTimes(&old.TriggerSpec, &changed.TriggerSpec) {
		return nil
	}

	j := by.joint(old, changed, state)
	seam := &api.Seam{Last: j.last, Next: j.first}
	if j.first != 0 && j.first <= changed.ServedUntil {
		seam.Next = j.after.next(changed.ServedUntil)
		return seam
	}
	if !j.isDaily() {
		return seam
	}

	replaced := cmp.Or(old.NextRun, j.before.next(by.Now))
	if served := max(seam.Last, old.ServedUntil); replaced <= served { // the update itself may have started its run
		replaced = j.before.next(served)
	}

	day := j.before.date(replaced)
	staysActive := bool(old.Active && changed.Active)
	losesDay := staysActive && j.before.date(seam.Last) < day && day < j.after.date(seam.Next)

	switch {
	case losesDay && j.after.hasTimeOn(day):
		seam.Warning = fmt.Sprintf("the schedule does not run on %s, because its new time has passed: run it manually if that day needs a run", day)
	case losesDay && day == j.before.date(by.Now):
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

// endOf is the last moment of a date.
func (p plan) endOf(date string) eventlog.Time {
	day, _ := time.Parse(time.DateOnly, date) // plan.date wrote it
	start := time.Date(day.Year(), day.Month(), day.Day()+1, 0, 0, 0, 0, p.zone)
	if start.Day() == day.Day() { // the clocks skip this midnight
		_, start = start.ZoneBounds()
	}
	return eventlog.TimeOf(start) - 1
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

	if d.after.Trigger(id).ServedUntil > d.by.Now {
		d.impact(id, "", "a day that has had its run gets no second one; a manual run would repeat its work")
	}
	if seam.Warning != "" {
		d.impact(id, "", "%s", seam.Warning)
	}
}
