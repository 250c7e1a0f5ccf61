package ledger

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection/work"
)

// day has the times of one date of a schedule that is due at most daily. Each time has that date in the zone that it had then.
//
// A plain backfill follows the current schedule. After a daily job has moved from 9:00 to 10:00, its backfilled days would
// count as missing, and their failures would be rerun.
type day struct {
	planned    []eventlog.Time // several if a change has made the day due again
	backfilled []eventlog.Time // the other times, in the order of their backfills
}

// joined lists the times that are one piece of work. The first has the row.
func (d day) joined() []eventlog.Time {
	if len(d.planned) > 1 {
		return nil
	}
	return slices.Concat(d.planned, d.backfilled)
}

// SameDay returns the other times whose runs do the work of a due time.
func (l *Ledger) SameDay(at eventlog.Time) []eventlog.Time {
	return l.othersOfDay(at, day.joined)
}

// Work returns the work of a due time, with that of SameDay.
func (l *Ledger) Work(at eventlog.Time) work.Row {
	row := l.store.DueWork(l.id, at)
	for _, other := range l.SameDay(at) {
		row = row.Merge(l.store.DueWork(l.id, other))
	}
	return row
}

// twinsOf returns the other rows of a day that a change has made due again.
func (l *Ledger) twinsOf(at eventlog.Time) []eventlog.Time {
	return l.othersOfDay(at, func(d day) []eventlog.Time { return d.planned })
}

func (l *Ledger) othersOfDay(at eventlog.Time, timesOf func(day) []eventlog.Time) []eventlog.Time {
	for _, d := range l.daysAround(at, at) {
		times := timesOf(d)
		if n := slices.Index(times, at); n >= 0 {
			return slices.Concat(times[:n], times[n+1:])
		}
	}
	return nil
}

// daysAround returns the days that may have several times, of which one is in a period, in any zone.
func (l *Ledger) daysAround(from, to eventlog.Time) (days []day) {
	if !l.past.retimed {
		return nil
	}

	for date := from - from%oneDay - oneDay; date <= to+oneDay; date += oneDay {
		if l.past.hasSeveralTimetables(date) {
			days = append(days, l.dayAt(date))
		}
	}
	return days
}

// hasSeveralTimetables is false for most dates. It saves reading them.
func (p *past) hasSeveralTimetables(date eventlog.Time) bool {
	var all []string
	for _, of := range p.phasesFrom(date - oneDay) {
		if of.after > date+2*oneDay {
			break
		}
		all = append(all, of.times)
	}

	for n := range p.backfills {
		if b := &p.backfills[n]; !b.missing && b.last >= date-oneDay {
			all = append(all, b.phase.times)
		}
	}
	return len(slices.Compact(all)) > 1
}

// dayAt takes the date as its midnight in UTC. The day is empty if the schedule was due more often then.
func (l *Ledger) dayAt(date eventlog.Time) day {
	d, known := l.days[date]
	if known {
		return d
	}

	if planned, isDaily := l.plannedOn(date); isDaily {
		d = day{planned: planned, backfilled: l.backfilledOn(date, planned)}
	}

	l.days[date] = d
	return d
}

func (l *Ledger) plannedOn(date eventlog.Time) (times []eventlog.Time, isDaily bool) {
	w := &window{ledger: l, byTime: map[eventlog.Time]*slot{}}

	phases := l.past.phasesFrom(date - oneDay - l.past.lead)
	for n := range phases {
		p := &phases[n]
		if p.deleted || p.after > date+2*oneDay && !p.timetable.Moves() {
			continue
		}

		w.from, w.to = p.bounds(date)
		if p.after < w.to && p.until >= w.from {
			if p.timetable.CountNamed(w.from, w.to) > 1 {
				return nil, false
			}
			w.addClosed(p)
		}
		w.addDue(p)
	}
	return slices.Sorted(maps.Keys(w.byTime)), true
}

func (l *Ledger) backfilledOn(date eventlog.Time, planned []eventlog.Time) []eventlog.Time {
	if len(l.past.backfills) == 0 {
		return nil
	}

	first := map[eventlog.Time]uint64{} // the commit of each time's first run
	for at, e := range l.store.OccurrenceRuns(l.id, date-oneDay, date+2*oneDay) {
		if e.Backfill && !l.begins.Ended(&e.Job) && !slices.Contains(planned, at) {
			first[at] = min(cmp.Or(first[at], e.Fired), e.Fired)
		}
	}

	var times []eventlog.Time
	notDaily := map[uint64]bool{}
	for at, fired := range first {
		b := l.past.backfillOf(fired)
		if b.seq == 0 || b.missing || notDaily[b.seq] {
			continue
		}

		from, to := b.phase.bounds(date)
		notDaily[b.seq] = b.phase.timetable.CountNamed(from, to) != 1
		if !notDaily[b.seq] && at >= from && at <= to {
			times = append(times, at)
		}
	}

	slices.SortFunc(times, func(a, b eventlog.Time) int { return cmp.Compare(first[a], first[b]) })
	return times
}

// bounds returns the first and the last moment of a date in the phase's zone.
func (p *phase) bounds(date eventlog.Time) (from, to eventlog.Time) {
	start, _ := cron.Moment(p.zone, date.Std().UTC())
	end, _ := cron.Moment(p.zone, (date + oneDay).Std().UTC())
	return eventlog.TimeOf(start), eventlog.TimeOf(end) - 1
}

// dateOf is the inverse of bounds.
func (p *phase) dateOf(at eventlog.Time) eventlog.Time {
	year, month, day := at.Std().In(p.zone).Date()
	return eventlog.TimeOf(time.Date(year, month, day, 0, 0, 0, 0, time.UTC))
}
