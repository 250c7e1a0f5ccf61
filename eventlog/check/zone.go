package check

import (
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog/check/crontab"
)

// databaseAgeMax is how old a database of time zones may be. So old changes of a zone explain its
// occurrences.
const databaseAgeMax = 5 * 366 * day

// New rules move the clocks of a zone by a multiple of offsetStep, and by at most offsetChangeMax.
const (
	offsetStep      = 15 * time.Minute
	offsetChangeMax = 2 * time.Hour
)

// isCount returns whether a range may have so many occurrences. Another database may differ in
// those near its ends.
func (c *calendar) isCount(p plan, o outcome) bool {
	from, shift := o.from.Add(-time.Nanosecond), time.Duration(0)
	if c.mayDiffer(&p) {
		if !c.knows(p.zone) {
			return true
		}
		_, shift = c.shifts(&p, o.to)
	}
	least, most := c.occurrences(p, from.Add(shift), o.to.Add(-shift)), c.occurrences(p, from.Add(-shift), o.to.Add(shift))
	return len(least) <= o.count && o.count <= len(most)
}

// mayDiffer returns whether another database may have other occurrences of a schedule.
func (c *calendar) mayDiffer(p *plan) bool {
	return c.settings.OtherZones && p.zone != "" && !strings.HasPrefix(p.expression, "@every")
}

// shifts returns the offsets that a plan's zone had or will have in the years around a moment, and the
// largest difference between two of them.
func (c *calendar) shifts(p *plan, at time.Time) (offsets []time.Duration, most time.Duration) {
	offsets = slices.Clone(p.stated)
	for _, period := range crontab.ClocksOf(c.zone(p.zone), at.Add(-databaseAgeMax), at.Add(databaseAgeMax)) {
		offsets = append(offsets, period.Offset)
	}
	slices.Sort(offsets)
	offsets = slices.Compact(offsets)
	return offsets, offsets[len(offsets)-1] - offsets[0]
}

// learnOffsets notes the offsets that explain the next run which a leader states for new rules of a zone.
// A database that is older than those rules may not have them.
func (c *calendar) learnOffsets(t *Trigger, next time.Time) {
	p := &t.plan
	isFixed := p.zone == "UTC" || strings.HasPrefix(p.zone, "Etc/")
	if !c.mayDiffer(p) || isFixed {
		return
	}

	after := later(p.after, t.decided)
	wanted := c.next(*p, after)
	if wanted.Equal(next) || c.isOfOtherDatabase(t, after, wanted, next) {
		return
	}

	known, _ := c.shifts(p, next)
	_, seconds := next.In(c.zone(p.zone)).Zone()
	for change := -offsetChangeMax; change <= offsetChangeMax; change += offsetStep {
		offset := []time.Duration{time.Duration(seconds)*time.Second + change}
		if c.isNextBy(t, after, next, slices.Concat(known, offset), offset) {
			p.stated = slices.Concat(p.stated, offset)
		}
	}
}

// isOfOtherDatabase returns whether an occurrence is not the one that this database wants, and is
// the next one after a moment by another. There, the clocks of the zone have another of their
// offsets, or change from one to another in between. The occurrence before must agree with that.
//
// So only a stated offset explains anything in a zone that keeps its clocks. Nothing explains an
// occurrence that is left out or decided twice.
func (c *calendar) isOfOtherDatabase(t *Trigger, after, wanted, at time.Time) bool {
	p := &t.plan
	if !c.mayDiffer(p) || !c.knows(p.zone) || wanted.Equal(at) {
		return c.mayDiffer(p) && !c.knows(p.zone)
	}

	until := at
	if at.IsZero() {
		until = p.ends
	}
	offsets, _ := c.shifts(p, until)
	return c.isNextBy(t, after, at, offsets, offsets)
}

// isNextBy returns whether an occurrence is the next one after a moment, if the clocks change from one of the
// earlier offsets to one of the final ones.
func (c *calendar) isNextBy(t *Trigger, after, at time.Time, earlier, final []time.Duration) bool {
	p := &t.plan
	from, want, until := after, []time.Time{at}, at
	if !p.starts.IsZero() && !p.starts.Add(-time.Nanosecond).Before(after) {
		from = p.starts.Add(-time.Nanosecond)
	} else if after.Equal(t.last) {
		from, want = after.Add(-time.Nanosecond), []time.Time{after, at}
	}
	if at.IsZero() { // the next one would be after the end
		want, until = want[:len(want)-1], p.ends
	}
	if until.Before(after) || !p.ends.IsZero() && until.After(p.ends) {
		return false
	}
	for _, change := range c.changes(p.zone, after, until) {
		for _, before := range earlier {
			for _, then := range final {
				found, err := c.occurrencesBy(clockChange{change, before, then}, p, from, until)
				if err == nil && slices.EqualFunc(found, want, time.Time.Equal) {
					return true
				}
			}
		}
	}
	return false
}

// clockChange is the rule of a zone in another database: its offset before a moment, and from then on.
type clockChange struct {
	at           time.Time
	before, then time.Duration
}

// local returns what the clocks show at a moment, as a time in UTC.
func (c clockChange) local(at time.Time) time.Time {
	if at.Before(c.at) {
		return at.UTC().Add(c.before)
	}
	return at.UTC().Add(c.then)
}

// occurrencesBy returns a plan's occurrences after one moment and up to another, by the clocks of another database.
func (c *calendar) occurrencesBy(change clockChange, p *plan, after, until time.Time) ([]time.Time, error) {
	clocks := crontab.Clocks{{To: change.at, Offset: change.before}, {From: change.at, To: timeMax(), Offset: change.then}}
	times, err := crontab.OccurrencesBy(clocks, p.withoutCalendar().expression, after, until)
	if err != nil {
		return nil, err
	}
	return c.onOpenDays(*p, times, change.local), nil
}

// changes returns when another database may change the clocks between two moments: at the hours
// at which this one has changed them, on the first and the last days. In between it makes no
// difference.
func (c *calendar) changes(zone string, after, until time.Time) []time.Time {
	all := []time.Time{after.Add(time.Nanosecond)} // no occurrence that is left out is moved to it
	first, last := after.Truncate(day), until.Truncate(day)
	for _, p := range crontab.ClocksOf(c.zone(zone), until.Add(-databaseAgeMax), until.Add(databaseAgeMax))[1:] {
		for _, midnight := range []time.Time{first, first.Add(day), last.Add(-day), last} {
			change := midnight.Add(p.From.Sub(p.From.Truncate(day)))
			if !change.Before(after) && !change.After(until) && !slices.ContainsFunc(all, change.Equal) {
				all = append(all, change)
			}
		}
	}
	return all
}
