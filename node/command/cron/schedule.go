package cron

import (
	"math/bits"
	"time"

	cronlib "github.com/netresearch/go-cron"
)

// Schedule is an expression that was read.
type Schedule struct {
	text  string
	every time.Duration         // of @every, or
	spec  *cronlib.SpecSchedule // of fields
	zone  *time.Location        // whose clocks the fields mean; nil: UTC
}

// String is the expression as it was written.
func (s *Schedule) String() string { return s.text }

// Interval is the duration of @every. It is 0 for a schedule with fields.
func (s *Schedule) Interval() time.Duration { return s.every }

// Daily returns the schedule that has the same times of day on every day. An interval stays as it is.
func (s *Schedule) Daily() *Schedule {
	if s.spec == nil {
		return s
	}
	daily, _ := Parse("* * * * * *") // it is valid
	daily.spec.Second, daily.spec.Minute, daily.spec.Hour = s.spec.Second, s.spec.Minute, s.spec.Hour
	return daily.In(s.zone)
}

// Next is the first occurrence strictly after a moment, in UTC; the zero time
// if there is none. Anchor counts for @every only: its occurrences are anchor +
// n × duration, n from 1.
func (s *Schedule) Next(anchor, after time.Time) time.Time {
	if s.zone != nil {
		return s.nextInZone(after.UTC())
	}
	if s.spec != nil {
		return s.spec.Next(after.UTC())
	}
	if after.Before(anchor) {
		return anchor.Add(s.every).UTC()
	}
	return anchor.Add(s.every * (after.Sub(anchor)/s.every + 1)).UTC()
}

// Between counts the occurrences after one moment and up to another, including that one, and
// returns the first and the last of them.
func (s *Schedule) Between(anchor, after, until time.Time) (first, last time.Time, count int) {
	switch {
	case s.zone != nil:
		return s.betweenInZone(after.UTC(), until.UTC())
	case s.spec != nil:
		return s.between(after.UTC(), until)
	}
	first = s.Next(anchor, after)
	if first.After(until) {
		return time.Time{}, time.Time{}, 0
	}
	n := until.Sub(first) / s.every
	return first, first.Add(n * s.every), int(n) + 1
}

// between is Between for fields in UTC. It goes from day to day, not from occurrence to occurrence: all
// days with occurrences have the same number of them.
func (s *Schedule) between(after, until time.Time) (first, last time.Time, count int) {
	first = s.spec.Next(after)
	if first.IsZero() || first.After(until) {
		return time.Time{}, time.Time{}, 0
	}
	if until.Sub(first) < time.Second { // as for a trigger that fires on time: each search takes microseconds
		return first, first.UTC(), 1
	}
	for at := first; !at.IsZero() && !at.After(until); at = s.spec.Next(last) {
		midnight := at.Truncate(day)
		if last = midnight.Add(day - time.Second); last.After(until) {
			last = until
		}
		count += s.before(int(last.Sub(midnight)/time.Second)+1) - s.before(int(at.Sub(midnight)/time.Second))
	}
	return first, s.spec.Prev(last.Truncate(time.Second).Add(time.Second)).UTC(), count
}

// Steps divides the time after one moment and before another into steps, and counts the occurrences
// in each. It calls add with the first occurrence and the count of each step that has any. Steps
// begin at multiples of their length in UTC, which must be whole seconds that divide a day.
func (s *Schedule) Steps(anchor, after, until time.Time, step time.Duration, add func(first time.Time, count int)) {
	switch {
	case s.zone != nil:
		s.stepsInZone(after.UTC(), until.UTC(), step, add)
		return
	case s.spec != nil:
		s.steps(after.UTC(), until, 0, step, add)
		return
	}
	for at := s.Next(anchor, after); at.Before(until); {
		end := at.Truncate(step).Add(step)
		if end.After(until) {
			end = until
		}
		n := (end.Sub(at)-1)/s.every + 1
		add(at, int(n))
		at = at.Add(n * s.every)
	}
}

// steps is Steps for fields in UTC, or for the clocks of a zone with an offset from UTC.
func (s *Schedule) steps(after, until time.Time, offset, step time.Duration, add func(first time.Time, count int)) {
	length := int(step / time.Second)
	shift := (length - int(offset%step/time.Second)) % length
	for at := s.spec.Next(after); !at.IsZero() && at.Before(until); {
		midnight := at.Truncate(day)
		second, stop := int(at.Sub(midnight)/time.Second), int((min(until.Sub(midnight), day)+time.Second-1)/time.Second)
		for found := true; found && second < stop; {
			end := min(second-(second+shift)%length+length, stop)
			add(midnight.Add(time.Duration(second)*time.Second), s.before(end)-s.before(second))
			second, found = s.inDay(end)
		}
		at = s.spec.Next(midnight.Add(day - time.Second))
	}
}

const day = 24 * time.Hour

// before counts the occurrences before a second of a day. The day must have occurrences.
func (s *Schedule) before(second int) int {
	h, m, sec := second/3600, second/60%60, second%60
	below := func(set uint64, n int) int { return bits.OnesCount64(set & (1<<n - 1)) }
	perMinute := bits.OnesCount64(s.spec.Second)
	count := below(s.spec.Hour, h) * bits.OnesCount64(s.spec.Minute) * perMinute
	if s.spec.Hour>>h&1 == 1 {
		count += below(s.spec.Minute, m) * perMinute
		if s.spec.Minute>>m&1 == 1 {
			count += below(s.spec.Second, sec)
		}
	}
	return count
}

// inDay finds the first occurrence at or after a second of a day. The day must have occurrences.
func (s *Schedule) inDay(from int) (second int, found bool) {
	h, m, sec := from/3600, from/60%60, from%60
	if s.spec.Hour>>h&1 == 1 {
		if later := s.spec.Second >> sec; s.spec.Minute>>m&1 == 1 && later != 0 {
			return from + bits.TrailingZeros64(later), true
		}
		if later := s.spec.Minute >> (m + 1); later != 0 {
			return h*3600 + (m+1+bits.TrailingZeros64(later))*60 + bits.TrailingZeros64(s.spec.Second), true
		}
	}
	if later := s.spec.Hour >> (h + 1); later != 0 {
		return (h+1+bits.TrailingZeros64(later))*3600 + bits.TrailingZeros64(s.spec.Minute)*60 + bits.TrailingZeros64(s.spec.Second), true
	}
	return 0, false
}
