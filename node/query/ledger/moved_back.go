package ledger

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// With on_closed "previous", a row is due before its time. So it may belong to an earlier phase, or have a run and lie in the future.

// measureLead sets lead, once all phases are known.
func (p *past) measureLead() {
	for _, of := range p.phases {
		if of.until != forever {
			p.lead = max(p.lead, of.timetable.NamedUpTo(of.until)-of.until)
		}
	}
}

// rowsUpTo returns the time of the last row that is due by a moment, or that moment if it is later.
func (p *past) rowsUpTo(due eventlog.Time) eventlog.Time {
	last := due
	for _, of := range p.phasesFrom(due - p.lead) {
		if of.after > due {
			break
		}
		last = max(last, of.timetable.NamedUpTo(min(due, of.until)))
	}
	return last
}

// period reads from and to of a request. A period that includes now has all rows that were due.
func (l *Ledger) period(from, to string) (api.LedgerPeriod, error) {
	last := l.past.rowsUpTo(l.now)

	period, err := l.zones.PastPeriod(l.past.timeZone, from, to, l.now)
	switch {
	case err != nil || period.To < l.now:
		return period, err
	case period.From > l.now:
		return l.zones.PastPeriod(l.past.timeZone, from, to, last)
	}

	period.To = last
	return period, nil
}

// movedBeforePhase returns the slot of a closed time that a phase moves to before its own beginning. That time is missing if
// only a change of the calendar has taken its run, which is possible during a pause. No event records that.
func (p *past) movedBeforePhase(of *phase, at, movedTo eventlog.Time) *slot {
	s := &slot{time: at, due: at, phase: of, planned: api.LedgerClosed}
	then := p.phasesFrom(movedTo)[0]
	_, from := of.timetable.Next(movedTo - 1)

	switch {
	case movedTo <= then.after: // before the trigger, or its history
	case p.isDue(movedTo):
		s.due = movedTo
	case from == at && then.times == of.times && then.timetable.Moves():
		s.due = movedTo
		s.planned = api.LedgerSkipped
		s.skip = &projection.SkippedSpan{Reason: eventlog.SkipChanged, Seq: of.seq}
	}
	return s
}
