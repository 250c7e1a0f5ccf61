package ledger

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// slot is one time of the schedule, with all that indexes know of it. Only the slots of a page become rows.
type slot struct {
	time  eventlog.Time
	due   eventlog.Time // differs from time if a calendar has moved it
	phase *phase        // nil if only its runs name this time
	fired bool          // the schedule has started a run
	// planned is the outcome if the slot has no runs.
	planned string
	skip    *projection.SkippedSpan
	runs    []work.Run      // that the ledger lists, the oldest first
	work    work.Row        // decides the outcome
	also    []eventlog.Time // see day
}

func (s *slot) add(runs []work.Run) {
	if s.runs == nil && len(runs) == 1 {
		s.runs = runs
		return
	}

	s.runs = append(s.runs, runs...)
	slices.SortStableFunc(s.runs, func(a, b work.Run) int { return cmp.Compare(a.Created, b.Created) })
}

func (s *slot) isUnplanned() bool { return s.phase == nil && !s.fired }

// settlement returns the one that decides the outcome, or nil.
func (s *slot) settlement() *work.Settlement {
	if s.work.Settlement == nil || s.work.Success().ID != "" || s.work.State() == work.StateOpen {
		return nil
	}
	return s.work.Settlement
}

func (s *slot) outcome() string {
	said := s.settlement()

	switch r := s.work.Deciding(); {
	case said != nil && said.Run != "":
		return api.LedgerAssigned
	case said != nil:
		return api.LedgerWaived
	case r.ID == "":
		return s.planned
	case r.Status == work.Unfinished, r.HandsOn:
		return api.LedgerOpen
	case r.Status == work.Failed:
		return api.LedgerFailed
	case r.Status == work.Canceled:
		return api.LedgerCanceled
	case r.RetryOf != "":
		return api.LedgerRerun
	case r.Backfill:
		return api.LedgerBackfilled
	}
	return api.LedgerCompleted
}

func (s *slot) isMissing(now eventlog.Time) bool {
	if len(s.runs) == 0 && s.phase != nil && s.due <= s.phase.servedUntil {
		return false
	}

	switch s.outcome() {
	case api.LedgerFailed, api.LedgerCanceled, api.LedgerPaused:
		return s.due <= now && s.planned != api.LedgerOpen
	case api.LedgerSkipped:
		return s.due <= now && s.skip.Reason != eventlog.SkipRepeated // that work has had its run
	}
	return false
}

func (s *slot) missingTime() eventlog.MissingTime {
	missing := eventlog.MissingTime{ScheduledFor: s.due, Also: s.also}
	if s.due != s.time {
		missing.MovedFrom = s.time
	}
	return missing
}

// addTo counts the slot.
func (s *slot) addTo(totals *api.LedgerTotals, now eventlog.Time) {
	totals.Rows++
	*counterOf(totals, s.outcome())++
	if s.isMissing(now) {
		totals.Missing++
	}

	successes := 0
	for _, r := range s.runs {
		if r.Status == work.Completed && !r.HandsOn {
			successes++
		}
	}
	if s.work.State() == work.StateDone {
		totals.Succeeded++
	}
	if successes > 1 {
		totals.Duplicated++
	}
}

func counterOf(totals *api.LedgerTotals, outcome string) *int {
	switch outcome {
	case api.LedgerCompleted:
		return &totals.Completed
	case api.LedgerRerun:
		return &totals.Rerun
	case api.LedgerBackfilled:
		return &totals.Backfilled
	case api.LedgerAssigned:
		return &totals.Assigned
	case api.LedgerWaived:
		return &totals.Waived
	case api.LedgerFailed:
		return &totals.Failed
	case api.LedgerCanceled:
		return &totals.Canceled
	case api.LedgerOpen:
		return &totals.Open
	case api.LedgerSkipped:
		return &totals.Skipped
	case api.LedgerPaused:
		return &totals.Paused
	case api.LedgerClosed:
		return &totals.Closed
	}
	return &totals.Unknown
}
