package check

import (
	"slices"
	"time"
)

const (
	// near is how far the next run is searched day by day, which triggers of the same schedule
	// share.
	near = 366 * day
	// horizon bounds the search. The longest pause of a schedule is 40 years: from one 29th of
	// February that is a Monday to the next, around 2100.
	horizon = 41 * 366 * day
)

// calendar finds the occurrences of schedules, which triggers of the same schedule share.
type calendar struct {
	findings *Findings
	settings *Settings
	stream   *stream
	days     map[string][]time.Time
	zones    map[string]*time.Location // nil for an unknown one
}

func newCalendar(findings *Findings, settings *Settings, stream *stream) *calendar {
	return &calendar{findings: findings, settings: settings, stream: stream, days: map[string][]time.Time{}, zones: map[string]*time.Location{}}
}

// occurrences returns the occurrences after one moment and up to another. It evaluates whole
// days, which triggers of the same schedule share.
func (c *calendar) occurrences(p plan, after, until time.Time) (all []time.Time) {
	if !p.starts.IsZero() {
		after = later(after, p.starts.Add(-time.Nanosecond))
	}
	if !p.ends.IsZero() && until.After(p.ends) {
		until = p.ends
	}
	if until.After(timeMax()) {
		until = timeMax()
	}
	for begin := after.UTC().Truncate(day); !begin.After(until); begin = begin.Add(day) {
		of := c.day(p, begin)
		first, _ := slices.BinarySearchFunc(of, after.Add(time.Nanosecond), time.Time.Compare)
		end, _ := slices.BinarySearchFunc(of, until.Add(time.Nanosecond), time.Time.Compare)
		all = append(all, of[first:max(first, end)]...)
	}
	return all
}

// day returns all occurrences of a day.
func (c *calendar) day(p plan, begin time.Time) []time.Time {
	if p.days != nil {
		return c.openDay(p, begin)
	}
	key := p.expression + "\n" + p.zone + "\n" + timeText(begin)
	if p.expression != "" && p.expression[0] == '@' {
		key += "\n" + timeText(p.anchor)
	}
	of, known := c.days[key]
	if !known {
		var err error
		of, err = c.settings.evaluate(p.expression, c.zone(p.zone), p.anchor, begin.Add(-time.Nanosecond), begin.Add(day-time.Nanosecond))
		if err != nil {
			c.findings.fail("C4", place{seq: max(1, c.stream.end()), partition: -1}, "%q is no schedule: %v", p.expression, err)
		}
		c.days[key] = of
	}
	return of
}

// next returns the first occurrence after a moment; zero if there is none.
func (c *calendar) next(p plan, after time.Time) time.Time {
	if !p.starts.IsZero() {
		after = later(after, p.starts.Add(-time.Nanosecond))
	}
	reach := near
	if p.days != nil { // only day knows closed days
		reach = horizon
	}
	for begin := after.UTC().Truncate(day); begin.Before(after.Add(reach)) && !begin.After(timeMax()); begin = begin.Add(day) {
		if !p.ends.IsZero() && begin.After(p.ends) {
			return time.Time{}
		}
		of := c.day(p, begin)
		if n, _ := slices.BinarySearchFunc(of, after.Add(time.Nanosecond), time.Time.Compare); n < len(of) {
			if !p.ends.IsZero() && of[n].After(p.ends) {
				return time.Time{}
			}
			return of[n]
		}
	}
	if p.days != nil {
		return time.Time{}
	}
	until := after.Add(horizon)
	if !p.ends.IsZero() && until.After(p.ends) {
		until = p.ends
	}
	if until.After(timeMax()) {
		until = timeMax()
	}
	if rare, err := c.settings.evaluate(p.expression, c.zone(p.zone), p.anchor, after, until); err == nil && len(rare) > 0 {
		return rare[0]
	}
	return time.Time{}
}

// zone returns the zone of a name. "" and an unknown name are UTC.
func (c *calendar) zone(name string) *time.Location {
	if !c.knows(name) {
		return time.UTC
	}
	return c.zones[name]
}

// knows returns whether this database has a zone.
func (c *calendar) knows(name string) bool {
	zone, known := c.zones[name]
	if !known {
		var err error
		if zone, err = c.settings.LoadZone(name); err != nil {
			if zone = nil; !c.settings.OtherZones {
				c.findings.fail("C4", place{seq: max(1, c.stream.end()), partition: -1}, "%q is no time zone: %v", name, err)
			}
		}
		c.zones[name] = zone
	}
	return zone != nil
}
