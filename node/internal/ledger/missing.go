package ledger

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/samework"
	"github.com/belfryhq/belfry/projection/work"
)

// Missing is what a backfill with missing would run.
type Missing struct {
	eventlog.MissingTimes
	// Continues has the run whose steps a time keeps, by its ScheduledFor.
	Continues map[eventlog.Time]string
	Doubts    []api.Doubt
	// HasOtherZone says that a time had another zone than the schedule has now.
	HasOtherZone bool

	zone *time.Location
}

// Warning names the doubts, or is "".
func (m *Missing) Warning() string {
	if len(m.Doubts) == 0 {
		return ""
	}
	return "other runs may have done this work already: " + samework.Describe(m.Doubts, m.zone)
}

// Missing returns the times of a period that are neither done, open nor waived.
func (l *Ledger) Missing(ctx context.Context, from, to string) (*Missing, error) {
	period, err := l.period(from, to)
	if err != nil {
		return nil, err
	}
	if l.unknown(period) != nil {
		return nil, api.Errorf(api.InvalidTime, "from", "history begins at %v, so earlier successes are unknown: choose a later from", l.begins.Time)
	}

	slots, err := l.missingSlots(ctx, period)
	if err != nil {
		return nil, err
	}

	m := &Missing{MissingTimes: eventlog.MissingTimes{Seq: l.store.Seq()}, Continues: map[eventlog.Time]string{}, zone: l.zone}
	for _, s := range slots {
		missing := s.missingTime()
		missing.TimeZone = l.zoneOf(s)
		m.Times = append(m.Times, missing)
		m.HasOtherZone = m.HasOtherZone || missing.TimeZone != l.past.zoneName()

		kept := l.runs.ToContinue(s.work)
		if kept != nil {
			m.Continues[s.due] = kept.ID
		}
		m.Doubts = append(m.Doubts, l.doubtsOfTime(s.time, s.work, kept)...)
	}

	m.Doubts = append(m.Doubts, l.doubtsAround(ctx, slots, period)...)
	slices.SortStableFunc(m.Times, func(a, b eventlog.MissingTime) int { return cmp.Compare(a.ScheduledFor, b.ScheduledFor) })
	return m, checkDeadline(ctx)
}

func (l *Ledger) missingSlots(ctx context.Context, period api.LedgerPeriod) (missing []*slot, _ error) {
	var reached eventlog.Time
	rows := 0

	for s := range l.slots(ctx, period) {
		rows++
		if s.isMissing(l.now) {
			missing = append(missing, s)
		}
		if len(missing) > api.BackfillMissingMax || rows > api.LedgerTotalsMax {
			return nil, api.Errorf(api.Invalid, "to", "a backfill takes at most %d missing times among %d: set to to %v, and continue from there afterwards",
				api.BackfillMissingMax, api.LedgerTotalsMax, reached)
		}
		reached = s.time
	}
	return missing, nil
}

// doubtsAround names the runs that may stand for any of the missing times. It widens the period to one interval around each.
// After a monthly job has moved from the 1st to the 5th, a request for the 1st alone must find the backfill of the 5th.
func (l *Ledger) doubtsAround(ctx context.Context, missing []*slot, period api.LedgerPeriod) []api.Doubt {
	if len(missing) == 0 {
		return nil
	}

	hasPlanned := false
	for _, s := range missing {
		if s.phase != nil {
			interval := max(s.due, s.time) + l.intervalAfter(s.due) - s.time
			period.From = min(period.From, max(s.time-interval, 1))
			period.To = max(period.To, min(s.time+interval, l.now))
			hasPlanned = true
		}
	}

	doubts := l.searchManual(period.From, min(missing[0].time, missing[0].due)).doubts
	if hasPlanned {
		doubts = append(doubts, l.doubtsOfUnplanned(ctx, period)...)
	}
	return doubts
}

// Repeats returns warnings, one to a line, about the work that a plain backfill of some due times does again, or "".
func (l *Ledger) Repeats(ctx context.Context, span eventlog.Span) string {
	var doubts []api.Doubt
	for s := range l.slots(ctx, l.rowsOf(span)) {
		switch state := s.work.State(); state {
		case work.StateDone, work.StateOpen, work.StateWaived:
			doubts = append(doubts, api.Doubt{Time: s.time, Run: s.work.Evidence(), Reason: string(state)})
		default:
			own := l.doubtsOfRuns(s.time, s.work, nil)
			doubts = append(doubts, own[:min(len(own), 1)]...)
		}
	}

	var warnings []string
	if len(doubts) > 0 {
		warnings = append(warnings, fmt.Sprintf("this backfill does work again: %s; with missing, it would run only what is left", samework.Describe(doubts, l.zone)))
	}
	if deleted := l.namesakes(span.From); len(deleted) > 0 {
		warnings = append(warnings, "a deleted schedule of the same name may have run these times: see the ledger of "+deleted[len(deleted)-1])
	}
	return strings.Join(warnings, "\n")
}

// rowsOf returns the period of the rows for which some due times of the current schedule count.
func (l *Ledger) rowsOf(span eventlog.Span) api.LedgerPeriod {
	current := &l.past.phases[len(l.past.phases)-1]
	timesOfRows := func(due eventlog.Time) []eventlog.Time {
		_, movedFrom := current.timetable.Next(due - 1)
		at := cmp.Or(movedFrom, due)
		if current.deleted || !l.past.retimed {
			return []eventlog.Time{at}
		}

		d := l.dayAt(current.dateOf(at))
		if times := slices.Concat(d.planned, d.backfilled); len(times) > 0 && current.timetable.CountNamed(current.bounds(current.dateOf(at))) == 1 {
			return times
		}
		return []eventlog.Time{at}
	}
	return api.LedgerPeriod{From: slices.Min(timesOfRows(span.From)), To: slices.Max(timesOfRows(span.To))}
}
