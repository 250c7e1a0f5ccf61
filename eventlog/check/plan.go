package check

import (
	"strconv"
	"time"
)

const day = 24 * time.Hour

// timeMax is the last moment in RFC 3339.
func timeMax() time.Time { return time.Date(9999, 12, 31, 23, 59, 59, 999_999_999, time.UTC) }

// plan is a schedule with its bounds.
type plan struct {
	expression, zone            string      // no zone: UTC
	anchor, after, starts, ends time.Time   // no bound: zero
	servedUntil                 time.Time   // occurrences up to it get no run, since their day has had one
	days                        *closedDays // nil without a calendar
	moves, back                 bool        // on_closed is next or previous; it is previous

	stated []time.Duration // offsets of the zone that a leader has followed, and that this database is missing
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// bound returns a bound. The year 1970 in an event removes it.
func bound(t time.Time) time.Time {
	if t.Unix() == 0 {
		return time.Time{}
	}
	return t
}

func (p *plan) String() string {
	if p.zone == "" {
		return strconv.Quote(p.expression)
	}
	return strconv.Quote(p.expression) + " in " + p.zone
}

// change applies an event.
func (p *plan) change(d *Facts) {
	if d.CronSchedule != nil {
		p.expression = *d.CronSchedule
	}
	if d.TimeZone != nil {
		p.zone = *d.TimeZone
		p.stated = nil
	}
	if d.Anchor != nil {
		p.anchor = *d.Anchor
	}
	if d.ServedUntil != nil {
		p.servedUntil = bound(*d.ServedUntil)
	}
	if d.StartsAt != nil {
		p.starts = bound(*d.StartsAt)
	}
	if d.EndsAt != nil {
		p.ends = bound(*d.EndsAt)
	}
}
