package ledger

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// slot is one time of the schedule, with all that indexes know of it. Only the slots of a page become rows.
type slot struct {
	time  eventlog.Time
	due   eventlog.Time // later than time if a calendar has moved it
	phase *phase        // nil if only its runs name this time
	fired bool          // the schedule has started a run
	// planned is the outcome if the slot has no runs.
	planned string
	skip    *projection.SkippedSpan
	runs    []run           // the oldest first
	also    []eventlog.Time // see joinBackfills
}

// run is what a slot needs of an index entry.
type run struct {
	id, kind  string
	status    projection.Status
	created   eventlog.Time
	fired     uint64
	hasReruns bool
}

func runOf(e *projection.Entry) run {
	r := run{id: e.ID, kind: api.LedgerRunScheduled, status: e.Status, created: e.Created, fired: e.Fired, hasReruns: e.Repeated}
	switch {
	case e.RetryOf != "":
		r.kind = api.LedgerRunRerun
	case e.Backfill:
		r.kind = api.LedgerRunBackfill
	}
	return r
}

func (s *slot) add(runs []run) {
	s.runs = append(s.runs, runs...)
	slices.SortStableFunc(s.runs, func(a, b run) int { return cmp.Compare(a.created, b.created) })
}

func (s *slot) isUnplanned() bool { return s.phase == nil && !s.fired }

// decidingRun is the first success, or else an open run, or else the last one. The slot must have a run.
func (s *slot) decidingRun() run {
	deciding := s.runs[len(s.runs)-1]
	for _, r := range s.runs {
		if r.status == projection.Completed {
			return r
		}
		if !r.status.Final() {
			deciding = r
		}
	}
	return deciding
}

func (s *slot) outcome() string {
	if len(s.runs) == 0 {
		return s.planned
	}

	switch r := s.decidingRun(); {
	case !r.status.Final():
		return api.LedgerOpen
	case r.status == projection.Failed:
		return api.LedgerFailed
	case r.status == projection.Canceled:
		return api.LedgerCanceled
	case r.kind == api.LedgerRunRerun:
		return api.LedgerRerun
	case r.kind == api.LedgerRunBackfill:
		return api.LedgerBackfilled
	}
	return api.LedgerCompleted
}

func (s *slot) isMissing(now eventlog.Time) bool {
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
		if r.status == projection.Completed {
			successes++
		}
	}
	if successes > 0 {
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
