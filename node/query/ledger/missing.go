package ledger

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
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

		for _, doubt := range l.runs.DoubtsOfParts(s.work) {
			doubt.Time = s.time
			m.Doubts = append(m.Doubts, doubt)
		}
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
