package ledger

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection"
)

// A day with more than denseTimes is read in windows of denseWindow. Else each page would compute up to 86,400 slots.
const (
	denseTimes  = 2000
	denseWindow = eventlog.Time(30 * time.Minute / time.Millisecond)
)

// window gathers the slots from one time up to and including another.
type window struct {
	ledger   *Ledger
	from, to eventlog.Time
	isDay    bool
	byTime   map[eventlog.Time]*slot
}

// slots visits those of a period in order, as far as history has them. It ends early with ctx: see checkDeadline.
func (l *Ledger) slots(ctx context.Context, period api.LedgerPeriod) iter.Seq[*slot] {
	if unknown := l.unknown(period); unknown != nil {
		period.From = unknown.To + 1
	}

	return func(yield func(*slot) bool) {
		upcoming := make([]eventlog.Time, len(l.past.phases))
		for from := period.From; from <= period.To && ctx.Err() == nil; {
			w := l.windowAt(from)
			w.addPhases(upcoming)
			w.addRuns()
			w.joinBackfills()
			w.explain()

			for _, at := range slices.Sorted(maps.Keys(w.byTime)) {
				if at >= from && at <= period.To && !yield(w.byTime[at]) {
					return
				}
			}
			from = w.to + 1
		}
	}
}

// windowAt returns the empty window that has a time.
func (l *Ledger) windowAt(at eventlog.Time) *window {
	year, month, day := at.Std().In(l.zone).Date()
	start, _ := cron.Moment(l.zone, time.Date(year, month, day, 0, 0, 0, 0, time.UTC))
	end, _ := cron.Moment(l.zone, time.Date(year, month, day+1, 0, 0, 0, 0, time.UTC))
	w := &window{ledger: l, from: eventlog.TimeOf(start), to: eventlog.TimeOf(end) - 1, isDay: true, byTime: map[eventlog.Time]*slot{}}

	p := l.past.phasesFrom(at)[0]
	isDense := p.after < at && !p.timetable.Moves() && p.timetable.CountNamed(w.from, w.to) > denseTimes
	if isDense || w.to < at { // the latter where clocks go back over midnight
		w.from = at
		w.to = min(at+denseWindow-1, p.until)
		w.isDay = false
	}
	return w
}

// addPhases adds the times of the schedule. A later phase may have some, too, if it runs what a calendar has moved.
// upcoming has, for each phase, a time before which it has no further slot that is due.
func (w *window) addPhases(upcoming []eventlog.Time) {
	phases := w.ledger.past.phasesFrom(w.from)
	upcoming = upcoming[len(upcoming)-len(phases):]

	for n := range phases {
		p := &phases[n]
		if p.after < w.to {
			w.addClosed(p)
		}
		if upcoming[n] <= w.to {
			upcoming[n] = w.addDue(p)
		}
	}
}

func (w *window) addClosed(p *phase) {
	for after := max(w.from-1, p.after); ; {
		at, movedTo := p.timetable.NextClosed(after, min(w.to, p.until))
		if at == 0 {
			return
		}

		w.byTime[at] = w.closedSlot(p, at, movedTo)
		after = at
	}
}

func (w *window) closedSlot(p *phase, at, movedTo eventlog.Time) *slot {
	if movedTo <= p.until || w.ledger.past.isDue(movedTo) {
		return &slot{time: at, due: cmp.Or(movedTo, at), phase: p, planned: api.LedgerClosed}
	}
	if skip := w.ledger.past.droppedMove(p, at, movedTo); skip != nil {
		return &slot{time: at, due: movedTo, phase: p, planned: api.LedgerSkipped, skip: skip}
	}
	return &slot{time: at, due: at, phase: p, planned: api.LedgerClosed}
}

// addDue adds the occurrences of a phase. It returns the time of the phase's first slot after the window.
func (w *window) addDue(p *phase) eventlog.Time {
	for after := max(w.from-1, p.after); ; {
		due, movedFrom := p.timetable.Next(after)
		if due == 0 || due > p.until {
			return forever
		}

		at := cmp.Or(movedFrom, due)
		if at > w.to {
			return at
		}
		if at >= w.from {
			w.byTime[at] = &slot{time: at, due: due, phase: p}
		}
		after = due
	}
}

// addRuns adds each run to its slot. A run gets a slot even if no phase has its time: the events have the last word.
func (w *window) addRuns() {
	l := w.ledger
	for at, e := range l.store.OccurrenceRuns(l.id, w.from, w.to) {
		if l.begins.Ended(&e.Job) {
			continue
		}

		s := w.byTime[at]
		if s == nil {
			s = &slot{time: at, due: e.RunDateTime}
			w.byTime[at] = s
		}
		if !e.Backfill || s.planned == api.LedgerClosed {
			s.due = e.RunDateTime
		}

		s.fired = s.fired || !e.Backfill
		s.add(l.withReruns(e))
	}
}

// withReruns returns a run, its reruns, and theirs.
func (l *Ledger) withReruns(first *projection.Entry) []run {
	runs := []run{runOf(first)}
	for n := 0; n < len(runs); n++ {
		if !runs[n].hasReruns {
			continue
		}
		for e := range l.store.Scan(projection.Range{Order: projection.RunsByStart, Scope: projection.OfRetry(runs[n].id), Ascending: true}) {
			runs = append(runs, runOf(e))
		}
	}
	return runs
}

// joinBackfills gives a day's only slot the backfills at another time of that day. A plain backfill follows the
// current schedule. After a daily job has moved from 9:00 to 10:00, its backfilled days would else count as missing.
func (w *window) joinBackfills() {
	var planned, unplanned []*slot
	for _, s := range w.byTime {
		if s.isUnplanned() {
			unplanned = append(unplanned, s)
		} else {
			planned = append(planned, s)
		}
	}
	if !w.isDay || len(planned) != 1 || len(unplanned) == 0 {
		return
	}

	only := planned[0]
	if only.phase == nil || only.phase.timetable.CountNamed(w.from, w.to) != 1 {
		return
	}

	for _, s := range unplanned {
		if w.ledger.past.backfillOf(s.runs[0].fired).timetable.CountNamed(w.from, w.to) == 1 {
			only.add(s.runs)
			only.also = append(only.also, s.time)
			delete(w.byTime, s.time)
		}
	}
	slices.Sort(only.also)
}

// explain finds out why the schedule has started no run for times that were due.
func (w *window) explain() {
	var unexplained []*slot
	last := w.from
	for _, s := range w.byTime {
		if !s.fired && s.phase != nil && s.planned == "" {
			unexplained = append(unexplained, s)
			last = max(last, s.due)
		}
	}
	if len(unexplained) == 0 {
		return
	}

	skips := w.ledger.readSkips(w.from, last)
	for _, s := range unexplained {
		s.skip = skips.of(s.due)
		s.planned = w.ledger.outcomeWithoutRun(s)
	}
}

func (l *Ledger) outcomeWithoutRun(s *slot) string {
	pause := s.phase.pause
	isLast := s.phase.until == forever

	switch {
	case s.skip != nil && s.skip.Reason == eventlog.SkipPaused:
		return api.LedgerPaused
	case s.skip != nil:
		return api.LedgerSkipped
	case s.due > l.now:
		return api.LedgerOpen
	case pause != nil && isLast && pause.until != 0 && s.due >= pause.until: // the leader has yet to end the pause
		return api.LedgerOpen
	case pause != nil:
		return api.LedgerPaused
	case l.isUndecided(s.due):
		return api.LedgerOpen
	}
	return api.LedgerUnknown
}

// isUndecided says that the schedule has yet to run or skip an occurrence.
func (l *Ledger) isUndecided(due eventlog.Time) bool {
	switch t := l.current; {
	case t == nil:
		return false
	case t.RescheduleAfter != 0:
		return due > t.RescheduleAfter
	default:
		return t.NextRun != 0 && due >= t.NextRun
	}
}
