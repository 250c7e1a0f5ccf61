package command

import (
	"iter"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection"
)

const (
	oneDay = 24 * time.Hour
	// closedWeekdaysMax ends the search of a schedule whose times all fall on closed weekdays. It covers ten years of a weekly one.
	closedWeekdaysMax = 520
)

// openDays computes the occurrences of a schedule under a calendar. A day is local to the zone, and written as its midnight in UTC.
//
// All days of a schedule with fields have the same times. So moving and merging is a choice of days: an open day has these
// times if the schedule names it, or one of the closed days just before it. If occurrences move back, these are the
// closed days just after it.
type openDays struct {
	calendar *projection.Calendar
	zone     *time.Location
	times    *cron.Schedule // its occurrences count on the days that firstDay returns
	named    *cron.Schedule // in UTC, to find the days that the schedule names; nil unless occurrences move
	back     bool           // they move to the previous open day
}

// on returns the plan under a calendar, which may be nil.
func (p plan) on(calendar *projection.Calendar, onClosed eventlog.OnClosed) plan {
	if calendar == nil {
		return p
	}
	p.days = &openDays{calendar: calendar, zone: p.zone, times: p.schedule, back: onClosed == eventlog.OnClosedPrevious}
	if onClosed == eventlog.OnClosedNext || p.days.back {
		p.days.times, p.days.named = p.schedule.Daily(), p.schedule.In(time.UTC)
	}
	return p
}

func (o *openDays) closedWeekday(day time.Time) bool {
	return slices.Contains(o.calendar.Spec.Closed, shortWeekday(day.Weekday()))
}

func (o *openDays) closed(day time.Time) bool {
	_, listed := slices.BinarySearch(o.calendar.Spec.Dates, day.Format(time.DateOnly))
	return listed || o.closedWeekday(day)
}

func (o *openDays) dayOf(at time.Time) time.Time {
	year, month, day := at.In(o.zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// before is the last moment before a day.
func (o *openDays) before(day time.Time) time.Time {
	start, _ := cron.Moment(o.zone, day)
	return start.Add(-time.Millisecond)
}

// firstNamed is the first day from this one on that the schedule names. After the last one it is zero.
func (o *openDays) firstNamed(day time.Time) time.Time {
	return o.named.Next(time.Time{}, day.Add(-time.Second)).Truncate(oneDay)
}

// step is from a closed day towards the day that gets its times.
func (o *openDays) step() time.Duration {
	if o.back {
		return -oneDay
	}
	return oneDay
}

// nearestOpen is the first open day in a direction, which may be the day itself. The zero day stays zero.
func (o *openDays) nearestOpen(day time.Time, step time.Duration) time.Time {
	for !day.IsZero() && o.closed(day) {
		day = day.Add(step)
	}
	return day
}

// sameTimeOn is the moment at which the clocks show the same on another day.
func (o *openDays) sameTimeOn(day, at time.Time) eventlog.Time {
	hour, minute, second := at.In(o.zone).Clock()
	same, _ := cron.Moment(o.zone, time.Date(day.Year(), day.Month(), day.Day(), hour, minute, second, 0, time.UTC))
	return eventlog.TimeOf(same)
}

// firstDay is the first day from this one on whose times count. After the last one it is zero.
func (o *openDays) firstDay(day time.Time) time.Time {
	switch {
	case o.back:
		day = o.firstNamed(o.nearestOpen(day, oneDay))
	case o.named != nil:
		lastOpen := o.nearestOpen(day.Add(-oneDay), -oneDay)
		day = o.firstNamed(lastOpen.Add(oneDay))
	}
	return o.nearestOpen(day, o.step())
}

// next is cron.Schedule.Next under the calendar.
func (o *openDays) next(anchor, after time.Time) time.Time {
	for misses := 0; misses < closedWeekdaysMax; {
		at := o.times.Next(anchor, after)
		if at.IsZero() {
			break
		}
		day := o.dayOf(at)
		first := o.firstDay(day)
		switch {
		case first.IsZero():
			return first
		case first.Equal(day):
			return at
		case o.closedWeekday(day):
			misses++
		}
		if after = o.before(first); after.Before(at) { // clocks went back over midnight
			after = at
		}
	}
	return time.Time{}
}

// parts visits the days with occurrences after one moment and up to another. It yields the same kind of bounds for each.
func (o *openDays) parts(anchor, after, until time.Time) iter.Seq2[time.Time, time.Time] {
	return func(yield func(after, until time.Time) bool) {
		for at := o.next(anchor, after); !at.IsZero() && !at.After(until); {
			end := o.before(o.dayOf(at).Add(oneDay))
			if end.After(until) {
				end = until
			} else if end.Before(at) { // clocks went back over midnight
				end = at
			}
			if !yield(at.Add(-time.Millisecond), end) {
				return
			}
			at = o.next(anchor, end)
		}
	}
}

// between is plan.between under the calendar.
func (o *openDays) between(anchor, after, until time.Time) (first, last eventlog.Time, count int) {
	for after, until := range o.parts(anchor, after, until) {
		from, to, n := o.times.Between(anchor, after, until)
		if count == 0 {
			first = eventlog.TimeOf(from)
		}
		last, count = eventlog.TimeOf(to), count+n
	}
	return first, last, count
}

// movedFrom is the nearest time that has moved to an occurrence. It is 0 if the schedule names that day itself.
func (o *openDays) movedFrom(at time.Time) eventlog.Time {
	day := o.dayOf(at)
	if o.named == nil || o.firstNamed(day).Equal(day) {
		return 0
	}
	for day = day.Add(-o.step()); o.closed(day); day = day.Add(-o.step()) {
		if o.firstNamed(day).Equal(day) {
			return o.sameTimeOn(day, at)
		}
	}
	return 0
}

// words continues the words of the schedule.
func (o *openDays) words() string {
	if o.back {
		return ", or on the previous open day of the calendar " + show(o.calendar.Name)
	}
	if o.named != nil {
		return ", or on the next open day of the calendar " + show(o.calendar.Name)
	}
	return ", except on closed days of the calendar " + show(o.calendar.Name)
}
