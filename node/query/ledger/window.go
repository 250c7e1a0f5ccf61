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
	"github.com/belfryhq/belfry/projection/work"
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
			w.addWork()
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
	w := &window{ledger: l, from: eventlog.TimeOf(start), to: eventlog.TimeOf(end) - 1, byTime: map[eventlog.Time]*slot{}}

	p := l.past.phasesFrom(at)[0]
	isDense := p.after < at && !p.timetable.Moves() && p.timetable.CountNamed(w.from, w.to) > denseTimes
	if isDense || w.to < at { // the latter where clocks go back over midnight
		w.from = at
		w.to = min(at+denseWindow-1, p.until)
	}
	return w
}

// addPhases adds the times of the schedule. Another phase may have some, too, if it runs what a calendar has moved.
// upcoming has, for each phase, a time before which it has no further slot that is due.
func (w *window) addPhases(upcoming []eventlog.Time) {
	phases := w.ledger.past.phasesFrom(w.from - w.ledger.past.lead)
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

		if w.byTime[at] == nil { // else an earlier phase has moved it back
			w.byTime[at] = w.closedSlot(p, at, movedTo)
		}
		after = at
	}
}

func (w *window) closedSlot(p *phase, at, movedTo eventlog.Time) *slot {
	if movedTo != 0 && movedTo <= p.after {
		return w.ledger.past.movedBeforePhase(p, at, movedTo)
	}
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
	for after := max(p.timetable.DueAfter(w.from-1), p.after); ; {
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

// withReruns lists a run, its reruns and successors, and theirs.
func (l *Ledger) withReruns(first *projection.Entry) []work.Run {
	runs := []work.Run{first.WorkRun()}
	for n := 0; first.Repeated && n < len(runs); n++ {
		for e := range l.store.Scan(projection.Range{Order: projection.RunsByStart, Scope: projection.OfRetry(runs[n].ID), Ascending: true}) {
			if e.RetryOf != "" || e.Kind == projection.KindItem { // else a backfill has continued it
				runs = append(runs, e.WorkRun())
			}
		}
	}
	return runs
}

// joinBackfills gives a day's only slot the backfills at other times of that day.
func (w *window) joinBackfills() {
	l := w.ledger
	if len(l.past.backfills) == 0 {
		return
	}

	for _, d := range l.daysAround(w.from, w.to) {
		times := d.joined()
		if len(times) < 2 {
			continue
		}

		only := w.byTime[times[0]]
		for _, at := range times[1:] {
			if s := w.byTime[at]; s != nil && s.isUnplanned() {
				delete(w.byTime, at)
			}
			if only == nil {
				continue
			}

			only.also = append(only.also, at)
			for _, e := range l.store.OccurrenceRuns(l.id, at, at) {
				only.add(l.withReruns(e))
			}
		}
	}
}

// addWork gives each slot the row of its work. A single run is its own row.
func (w *window) addWork() {
	l := w.ledger
	for _, s := range w.byTime {
		s.work.Runs = s.runs
		if len(s.runs) > 1 {
			s.work = l.Work(s.time)
		}
	}

	for at, said := range l.store.Settlements(l.id, w.from, w.to) {
		if s := w.byTime[at]; s != nil {
			s.work.Settlement = said
		}
	}
}

// explain finds out why the schedule has started no run for times that were due.
func (w *window) explain() {
	var unexplained []*slot
	first := w.from
	last := w.from
	for _, s := range w.byTime {
		if !s.fired && s.phase != nil && s.planned == "" {
			unexplained = append(unexplained, s)
			first = min(first, s.due)
			last = max(last, s.due)
		}
	}
	if len(unexplained) == 0 {
		return
	}

	skips := w.ledger.readSkips(first, last)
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
