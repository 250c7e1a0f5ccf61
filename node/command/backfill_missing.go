package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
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
	if c.OtherRuns != "" && !c.Request.Repeat && !c.Request.IgnoreOtherRuns {
		return nil, api.Errorf(api.Conflict, "ignore_other_runs", "%s; check them, settle the times that are done, and for the rest set repeat", c.OtherRuns)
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
	fired := fire(s.t, run, missing.ScheduledFor)
	fired.MovedFrom = missing.MovedFrom
	if missing.TimeZone != "" && missing.TimeZone != cmp.Or(fired.TimeZone, record.UTC) {
		fired.TimeZone = missing.TimeZone
	}

	occurrence := cmp.Or(missing.MovedFrom, missing.ScheduledFor)
	row := withSameDay(state, state.DueWork(s.t.ID, occurrence), missing.Also)
	runs := row.NeedsRun() && !state.History().First.MayHavePruned(s.t, occurrence)
	if runs && b.Missing.Seq != 0 {
		runs = continueWork(state, fired, row, b.Missing.Seq, missing.Restart)
	}

	if !runs {
		s.add(&eventlog.BackfillSkipped{ScheduledFor: missing.ScheduledFor, Run: cmp.Or(row.Success(), row.Open()).ID, BackfillStep: step})
		return
	}
	s.fireBackfill(state, fired, step)
}

// continueWork gives the run of a missing time the finished steps of that time. It returns false if the run would need another
// confirmation than that of its request, which has seen the log up to the commit seen.
func continueWork(state *projection.State, fired *eventlog.TriggerFired, row work.Row, seen uint64, restart bool) bool {
	runs := samework.In(state)

	var kept *projection.Job
	if !restart {
		kept = runs.ToContinue(row)
	}

	isNew := func(d api.Doubt) bool { return state.Run(d.Run).Seq > seen }
	if slices.ContainsFunc(runs.Doubts(row, kept), isNew) {
		return false
	}
	return kept == nil || continueRun(state, fired, kept) == nil
}

// ErrStepsLost says that a backfill cannot keep the finished steps of a run.
var ErrStepsLost = errors.New("its finished steps would run again")

// CheckContinue fails with ErrStepsLost, or with an error for the caller, unless a backfill can continue a run now.
// doubt is set if the new run would get other inputs than the steps that it keeps.
func CheckContinue(state *projection.State, trigger, run string) (doubt string, _ error) {
	t := state.Trigger(trigger)
	of := state.Run(run)
	if t == nil || of == nil { // the backfill refuses the former, and skips the latter
		return "", nil
	}

	fired := fire(t, "", 0)
	return otherInputs(state, fired, of), continueRun(state, fired, of)
}

// otherInputs says how a new run differs from the one that it continues, or is "".
func otherInputs(state *projection.State, fired *eventlog.TriggerFired, of *projection.Job) string {
	switch {
	case state.UserOrSuccessor(of.Runner) != fired.RunningUser:
		return fmt.Sprintf("has finished steps as %s, and the rest would run as %s", of.Runner, fired.RunningUser)
	case hasOtherData(fired, of):
		return "has finished steps with other data, and the rest would get the schedule's"
	}
	return ""
}

func hasOtherData(fired *eventlog.TriggerFired, of *projection.Job) bool {
	return editOfData(fired.Data, of.Live.Data) != nil || editOfData(of.Live.Data, fired.Data) != nil
}

// continueRun keeps what a rerun with keep_steps does.
func continueRun(state *projection.State, fired *eventlog.TriggerFired, of *projection.Job) error {
	if open := state.StoppingCall(of.ID); open != "" {
		return api.Errorf(api.Unavailable, "", "%s has called %s, which was told to stop and has not ended yet: try again", of.ID, open)
	}
	if of.Target != fired.Function.ID+fired.Automation.ID {
		return fmt.Errorf("%w, as the schedule has another function now", ErrStepsLost)
	}

	rerun := Call{New: eventlog.RunCreated{Data: fired.Data}}
	err := rerun.KeepWork(state, of, state.Journal(of))
	if api.Is(err, api.NotFound) || !state.HasJournal(of) {
		return fmt.Errorf("%w, as retention has pruned some", ErrStepsLost)
	}
	if err != nil {
		return api.InField(err, "missing")
	}

	if hasOtherData(fired, of) && keptApproval(state, of, rerun.New.Steps) != "" {
		return fmt.Errorf("%w, as one is an approval for other data", ErrStepsLost)
	}

	continued := *fired
	continued.Continues = of.ID
	continued.Steps = rerun.New.Steps
	continued.KeptCalls = rerun.New.KeptCalls
	continued.Answers = rerun.New.Answers
	continued.CopyFrom = rerun.New.CopyFrom
	if otherInputs(state, fired, of) == "" { // see chooseUser
		continued.InheritedUser = state.DepartedUser(of)
	}

	if len(api.JSON(continued)) > keptBytesMax {
		return fmt.Errorf("%w, as they are too large to keep", ErrStepsLost)
	}

	*fired = continued
	return nil
}
