package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Timetable computes the times of a trigger's fields, which may be those of the past. The zero Timetable has none.
type Timetable struct{ plan plan }

// NewTimetable makes the timetable of stored fields. calendar may be nil. It fails if this node does not know the zone.
func NewTimetable(t *eventlog.TriggerSpec, calendar *projection.Calendar, zones Zones) (Timetable, error) {
	p, err := newPlan(t, calendar, zones)
	return Timetable{p}, err
}

// Next is the first occurrence after a moment, or 0. movedFrom is 0 unless the calendar has moved it.
func (t Timetable) Next(after eventlog.Time) (at, movedFrom eventlog.Time) {
	at = t.plan.next(after)
	if at == 0 || t.plan.days == nil {
		return at, 0
	}
	return at, t.plan.days.movedFrom(at.Std())
}

// NextClosed is the first time after one moment and up to another that falls on a closed day, or 0. movedTo is 0 unless
// the calendar moves such times.
func (t Timetable) NextClosed(after, until eventlog.Time) (at, movedTo eventlog.Time) {
	days := t.plan.days
	if days == nil {
		return 0, 0
	}

	named := t.plan
	named.days = nil
	for at = named.next(after); at != 0 && at <= until; {
		day := days.dayOf(at.Std())
		if days.closed(day) {
			return at, t.movedTo(at)
		}
		at = named.next(max(at, eventlog.TimeOf(days.before(day.Add(oneDay)))))
	}
	return 0, 0
}

func (t Timetable) movedTo(closed eventlog.Time) eventlog.Time {
	if !t.Moves() {
		return 0
	}

	days := t.plan.days
	open := days.nearestOpen(days.dayOf(closed.Std()), days.step())
	moved := t.plan.next(days.sameTimeOn(open, closed.Std()) - 1)
	if days.back && moved > closed { // starts_at lies between them
		return 0
	}
	return moved
}

// Moves says that the times of closed days move to open ones.
func (t Timetable) Moves() bool { return t.plan.days != nil && t.plan.days.named != nil }

// AtMostDaily says that the expression names at most one time a day.
func (t Timetable) AtMostDaily() bool { return t.plan.isAtMostDaily() }

// CountNamed counts the times that the expression names from one moment up to and including another. It ignores the
// trigger's bounds and its calendar.
func (t Timetable) CountNamed(from, to eventlog.Time) int {
	named := plan{schedule: t.plan.schedule, anchor: t.plan.anchor}
	_, _, count := named.backTo(from).between(from-1, to)
	return count
}

// PastPeriod reads the fields from and to of a request about the past of a trigger with a time zone. to defaults to
// now, and from to the start of its month. The period ends now at the latest, so it may be empty.
func (z Zones) PastPeriod(timeZone, from, to string, now eventlog.Time) (p api.LedgerPeriod, err error) {
	t := &projection.Trigger{TriggerSpec: eventlog.TriggerSpec{TimeZone: timeZone}}
	zone, err := z.Find("time_zone", timeZone)
	if err != nil {
		return p, err
	}

	end := now
	if to != "" {
		end, err = z.timeOf(t, "to", to, endOfDay)
		if err != nil {
			return p, err
		}
	}

	p.To = min(end, now)
	p.From, err = z.timeOf(t, "from", cmp.Or(from, end.Std().In(zone).Format("2006-01")+"-01"), startOfDay)
	isRecent := p.From > 0 && p.From.Std().AddDate(api.BackfillYearsMax, 0, 0).After(now.Std())
	return p, cmp.Or(err,
		must(to == "" || p.From <= end, api.InvalidTime, "to", "to is before from: choose a later one"),
		must(isRecent, api.InvalidTime, "from", "from is more than %d years ago: check its year", api.BackfillYearsMax))
}
