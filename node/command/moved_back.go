package command

import (
	"cmp"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// With on_closed "previous", an occurrence is due before the time that the expression names.

func (p plan) movesBack() bool { return p.days != nil && p.days.back }

// beforeLastOpenDay is the last moment before the day of a time, or before the open day to which that time moves back.
func (o *openDays) beforeLastOpenDay(at eventlog.Time) eventlog.Time {
	return eventlog.TimeOf(o.before(o.nearestOpen(o.dayOf(at.Std()), -oneDay)))
}

// NamedUpTo is the latest named time that is due by a moment. It is that moment, unless a later time has moved back.
func (t Timetable) NamedUpTo(due eventlog.Time) eventlog.Time {
	p := t.plan
	if !p.movesBack() {
		return due
	}

	_, last, count := p.between(p.days.beforeLastOpenDay(due), due)
	if count == 0 {
		return due
	}
	return max(due, p.days.movedFrom(last.Std()))
}

// DueAfter is the moment after which all named times after another one are due. It is that one, unless some have moved back.
func (t Timetable) DueAfter(named eventlog.Time) eventlog.Time {
	if t.NamedUpTo(named) == named {
		return named
	}

	at, from := t.Next(t.plan.days.beforeLastOpenDay(named))
	for at != 0 && cmp.Or(from, at) <= named {
		at, from = t.Next(at)
	}
	return at - 1
}

// lastNamedFor is a time on the last day whose times are due on the day of another time.
func (p plan) lastNamedFor(due eventlog.Time) eventlog.Time {
	if !p.movesBack() {
		return due
	}
	return max(due, p.days.movedFrom(due.Std()))
}

// keepsUpcoming refuses a plan that moves the trigger's next run back to a time which has passed. That run would never start.
// It accepts a time that merges with an earlier run, as when a daily schedule gets a holiday.
func keepsUpcoming(by By, t *projection.Trigger, next plan, field string) error {
	if !next.movesBack() || t.NextRun == 0 {
		return nil
	}

	decided := min(by.Now, t.NextRun-1)
	due, movedFrom := Timetable{planOf(t, by.Zones)}.Next(decided)
	named := cmp.Or(movedFrom, due)

	movedTo := Timetable{next}.movedTo(named)
	isLost := movedTo != 0 && movedTo <= decided && named > t.Served && next.days.movedFrom(movedTo.Std()) == named
	return must(!isLost, api.Conflict, field, "the run of the schedule %s for %s would move back to %v, which has passed: make this change after its run at %v, or pause it",
		show(t.Name), named.Std().In(next.zone).Format(time.DateOnly), movedTo, due)
}
