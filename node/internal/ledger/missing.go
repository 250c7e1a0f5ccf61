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
	"github.com/belfryhq/belfry/projection"
)

// otherRunsNamed is how many runs a warning names. It counts the rest.
const otherRunsNamed = 5

// Missing returns the times of a period that have neither a success nor an open run.
// otherRuns names the runs that may have done their work, or is "".
func (l *Ledger) Missing(ctx context.Context, from, to string) (_ *eventlog.MissingTimes, otherRuns string, _ error) {
	period, err := l.zones.PastPeriod(l.past.timeZone, from, to, l.now)
	if err != nil {
		return nil, "", err
	}
	if l.unknown(period) != nil {
		return nil, "", api.Errorf(api.InvalidTime, "from", "history begins at %v, so earlier successes are unknown: choose a later from", l.begins.Time)
	}

	var times []eventlog.MissingTime
	var reached eventlog.Time
	search := otherRunSearch{ledger: l, period: period}
	rows := 0
	for s := range l.slots(ctx, period) {
		rows++
		if s.isMissing(l.now) {
			times = append(times, s.missingTime())
			search.include(s)
		}
		if len(times) > api.BackfillMissingMax || rows > api.LedgerTotalsMax {
			return nil, "", api.Errorf(api.Invalid, "to", "a backfill takes at most %d missing times among %d: set to to %v, and continue from there afterwards",
				api.BackfillMissingMax, api.LedgerTotalsMax, reached)
		}
		reached = s.time
	}

	if len(times) > 0 {
		otherRuns = search.describe(ctx)
	}

	slices.SortStableFunc(times, func(a, b eventlog.MissingTime) int { return cmp.Compare(a.ScheduledFor, b.ScheduledFor) })
	return &eventlog.MissingTimes{Times: times}, otherRuns, checkDeadline(ctx)
}

// otherRunSearch finds runs that may have done the work of missing times. Only a user can tell whether they have.
type otherRunSearch struct {
	ledger     *Ledger
	period     api.LedgerPeriod
	hasPlanned bool // the schedule itself had one of the missing times
	found      int
	named      []string
}

// include widens the period to one interval around a missing time. After a monthly job has moved from the 1st to the
// 5th, a request for the 1st alone must find the backfill of the 5th.
func (o *otherRunSearch) include(s *slot) {
	if s.phase == nil {
		return
	}

	next, _ := s.phase.timetable.Next(s.due)
	interval := cmp.Or(next, s.due+oneDay) - s.time

	o.hasPlanned = true
	o.period.From = min(o.period.From, max(s.time-interval, 1))
	o.period.To = max(o.period.To, min(s.time+interval, o.ledger.now))
}

// describe returns a sentence about the runs, or "" if there are none.
func (o *otherRunSearch) describe(ctx context.Context) string {
	o.findManual()
	if o.hasPlanned && len(o.ledger.past.backfills) > 0 {
		o.findUnplanned(ctx)
	}
	if o.found == 0 {
		return ""
	}

	text := "other runs may have done this work already: " + strings.Join(o.named, ", ")
	if o.found > len(o.named) {
		text += fmt.Sprintf(" and %d more", o.found-len(o.named))
	}
	return text
}

// findManual looks past the end of the period, since users make up for a time after it.
func (o *otherRunSearch) findManual() {
	l := o.ledger
	for _, e := range l.store.ManualRuns(l.id, projection.Cursor{Time: o.period.From}, l.now+oneDay) { // the leader's clock may be ahead
		if l.begins.Ended(&e.Job) {
			continue
		}

		for _, r := range l.withReruns(e) {
			if r.status != projection.Failed && r.status != projection.Canceled {
				o.add(r, "manually at", r.created)
			}
		}
	}
}

// findUnplanned also names failed runs: their times are missing, too, so both would run.
func (o *otherRunSearch) findUnplanned(ctx context.Context) {
	for s := range o.ledger.slots(ctx, o.period) {
		if s.isUnplanned() && s.time > o.ledger.past.phases[0].after {
			o.add(s.decidingRun(), "backfill for", s.time)
		}
	}
}

func (o *otherRunSearch) add(r run, origin string, at eventlog.Time) {
	o.found++
	if len(o.named) < otherRunsNamed {
		o.named = append(o.named, fmt.Sprintf("%s (%s %s)", r.id, origin, at.Std().In(o.ledger.zone).Format(time.DateTime+" MST")))
	}
}
