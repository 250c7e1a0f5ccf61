package command

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection"
)

// plan computes a trigger's occurrences. The zero plan has none.
type plan struct {
	schedule             *cron.Schedule
	anchor, starts, ends eventlog.Time // starts and ends are 0 if there is no bound
	zone                 *time.Location
	days                 *openDays // nil without a calendar
}

// newPlan makes a plan of a schedule that was checked before, or is from the log. calendar may be nil.
func newPlan(t *eventlog.TriggerSpec, calendar *projection.Calendar, zones Zones) (plan, error) {
	schedule, wrong := cron.ParseStored(t.CronSchedule)
	if wrong != nil {
		return plan{}, InvalidCron(wrong)
	}
	if t.EndsAt != 0 && t.EndsAt < t.StartsAt {
		return plan{}, api.Errorf(api.InvalidTime, "ends_at", "ends_at is before starts_at: choose a later one")
	}
	zone, err := zones.Find("time_zone", t.TimeZone)
	if err != nil {
		return plan{}, err
	}
	return plan{schedule: schedule.In(zone), anchor: t.Anchor, starts: t.StartsAt, ends: t.EndsAt, zone: zone}.on(calendar, t.OnClosed), nil
}

// planOf is the plan of a trigger in the log. It is the zero plan if this node lacks the trigger's zone.
func planOf(t *projection.Trigger, zones Zones) plan {
	p, _ := newPlan(&t.TriggerSpec, t.Days(), zones)
	return p
}

// next is the first occurrence after a moment; 0 if there is none.
func (p plan) next(after eventlog.Time) eventlog.Time {
	if p.schedule == nil {
		return 0
	}
	var at time.Time
	if from := max(after, p.starts-1).Std(); p.days == nil {
		at = p.schedule.Next(p.anchor.Std(), from)
	} else {
		at = p.days.next(p.anchor.Std(), from)
	}
	if at.IsZero() || at.Year() > 9999 || p.ends != 0 && eventlog.TimeOf(at) > p.ends {
		return 0
	}
	return eventlog.TimeOf(at)
}

// between counts the occurrences after one moment and up to another.
func (p plan) between(after, until eventlog.Time) (first, last eventlog.Time, count int) {
	if p.schedule == nil {
		return 0, 0, 0
	}
	if p.ends != 0 {
		until = min(until, p.ends)
	}
	after = max(after, p.starts-1)
	if after >= until {
		return 0, 0, 0
	}
	if p.days != nil {
		return p.days.between(p.anchor.Std(), after.Std(), until.Std())
	}
	from, to, count := p.schedule.Between(p.anchor.Std(), after.Std(), until.Std())
	return eventlog.TimeOf(from), eventlog.TimeOf(to), count
}

// due counts the occurrences of an active trigger that wait for a decision. The first is the one that an
// event has named. So it takes place at that time, even if the zone database of this node differs from the
// one that computed it, or lacks the zone.
func (p plan) due(t *projection.Trigger, now eventlog.Time) (first, last eventlog.Time, count int) {
	if !bool(t.Active) || t.NextRun == 0 || t.NextRun > now {
		return 0, 0, 0
	}
	first, last, count = p.between(t.NextRun-1, now)
	if first == t.NextRun || t.TimeZone == "" {
		return first, last, count
	}
	_, last, count = p.between(p.settled(t.NextRun), now)
	return t.NextRun, max(t.NextRun, last), count + 1
}

// settled is the moment up to which nothing is left to decide after an occurrence. If another zone database
// has computed that, this one may say that it comes a little later. It must not run again then. If this one says
// that it came earlier, the next one is another occurrence, and must run.
func (p plan) settled(at eventlog.Time) eventlog.Time {
	const (
		monthsBack    = 60                                              // how old the other database may be
		differenceMax = eventlog.Time(2 * time.Hour / time.Millisecond) // by which clocks change
	)
	if p.zone == time.UTC {
		return at
	}
	next := p.next(at - 1)
	if next == at || next == 0 {
		return at
	}
	// The other database most likely has an offset that the zone had before.
	for month := range monthsBack {
		same := at + p.offset(at.Std().AddDate(0, -month, 0)) - p.offset(at.Std())
		if p.occurs(same) {
			return max(at, same)
		}
	}
	// Its offset is new, so the nearest occurrence is the same one.
	if ahead := next - at; ahead <= differenceMax && p.next(at-ahead-1) == next {
		return next
	}
	return at
}

// occurs says that the schedule has an occurrence at a moment, whatever its bounds are.
func (p plan) occurs(at eventlog.Time) bool {
	return p.schedule.Next(p.anchor.Std(), (at - 1).Std()).Equal(at.Std())
}

// offset is by how many milliseconds the clocks of the zone are ahead of UTC.
func (p plan) offset(at time.Time) eventlog.Time {
	_, seconds := at.In(p.zone).Zone()
	return eventlog.Time(seconds) * 1000
}

// NextOccurrence is a trigger's next run. During a pause with an end, it is the first occurrence after that pause.
func NextOccurrence(t *projection.Trigger, zones Zones) eventlog.Time {
	if t.PausedUntil == 0 {
		return NextRun(&t.TriggerSpec, t.Days(), zones)
	}
	return planOf(t, zones).next(max(t.PausedUntil-1, t.DecidedUpTo, t.ServedUntil))
}

// Steps counts the future occurrences of a trigger from one moment on and before another, as
// cron.Schedule.Steps does. A paused trigger has only those after the end of its pause.
func Steps(t *projection.Trigger, zones Zones, from, until eventlog.Time, step time.Duration, add func(first eventlog.Time, count int)) {
	p := planOf(t, zones)
	if p.ends != 0 {
		until = min(until, p.ends+1)
	}
	next := NextOccurrence(t, zones)
	if p.schedule == nil || next == 0 || next >= until {
		return
	}
	after := max(from, next) - 1
	found := func(first time.Time, count int) { add(eventlog.TimeOf(first), count) }
	if p.days == nil {
		p.schedule.Steps(p.anchor.Std(), after.Std(), until.Std(), step, found)
		return
	}
	for after, last := range p.days.parts(p.anchor.Std(), after.Std(), (until - 1).Std()) {
		p.days.times.Steps(p.anchor.Std(), after, last.Add(time.Millisecond), step, found)
	}
}
