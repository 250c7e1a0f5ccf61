package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// startMissing starts a backfill of the times in Missing. Without any, it does nothing.
func (c BackfillTrigger) startMissing(s series) ([]eventlog.Event, error) {
	if s.t.Backfill.Run != c.LastBackfillRun {
		return nil, api.Errorf(api.Conflict, "", "another backfill has just run: try again; nothing was stored")
	}

	span := c.Missing.Span()
	if span.Count == 0 {
		return nil, nil
	}
	if c.OtherRuns != "" && !c.Request.IgnoreOtherRuns {
		return nil, api.Errorf(api.Conflict, "ignore_other_runs", "%s; choose only times that still need a run, and set ignore_other_runs", c.OtherRuns)
	}

	s.add(&eventlog.BackfillStarted{Span: span, Missing: c.Missing})
	return s.events, nil
}

// backfillMissing runs or skips the next of the missing times, or ends the backfill.
//
// The list may be hours old, and a user may have rerun that time since. Only this check keeps it from running twice.
func (s *series) backfillMissing(state *projection.State, run string) {
	b := &s.t.Backfill
	left := b.Missing.Times[b.Started+b.Skipped:]
	if len(left) == 0 {
		s.endBackfill("")
		return
	}

	var step eventlog.BackfillStep
	if len(left) > 1 {
		step.Next = left[1].ScheduledFor
	}

	missing := left[0]
	occurrence := cmp.Or(missing.MovedFrom, missing.ScheduledFor)
	covering := state.CoveringRun(s.t.ID, append([]eventlog.Time{occurrence}, missing.Also...))
	if covering != "" || state.History().First.MayHavePruned(s.t, occurrence) {
		s.add(&eventlog.BackfillSkipped{ScheduledFor: missing.ScheduledFor, Run: covering, BackfillStep: step})
		return
	}

	fired := fire(s.t, run, missing.ScheduledFor)
	fired.MovedFrom = missing.MovedFrom
	s.fireBackfill(fired, step)
}
