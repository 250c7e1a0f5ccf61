package query

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/node/query/ledger"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// planPeriod is PlanBackfill for a request without missing. It leaves errors in the request to the command.
func (rd *Reader) planPeriod(ctx context.Context, by Caller, c *command.BackfillTrigger) (plan api.Backfilled, _ error) {
	var t *projection.Trigger
	err := rd.readWork(ctx, by, c.Request.ID, func(st *projection.State) {
		if found := st.Trigger(c.Request.ID); found != nil {
			t = new(found.Copy())
		}
	})
	if err != nil {
		return plan, err
	}

	span, refusal := c.Occurrences(t)
	if refusal != nil || span.Count == 0 {
		c.Needed = &eventlog.BackfillStarted{} // it starts nothing, even if the schedule changes before the command
		return plan, nil
	}

	c.LastBackfillRun = t.Backfill.Run
	err = rd.withLedger(ctx, by, t.ID, c.Now, func(l *ledger.Ledger, _ *projection.Snapshot) error {
		times, err := l.DueTimes(ctx, c.DueTimes(t, span), c.Request)
		if err != nil {
			return err
		}

		if c.Request.Repeat {
			plan = record.Backfilled(span)
		} else if plan, err = rd.planNeeded(c, times); err != nil {
			return err
		}

		plan.Note = noteOfPeriod(l, times, c.Request.Repeat)
		return nil
	})
	return plan, err
}

// planNeeded gives the command the span from the first to the last time that needs a run.
func (rd *Reader) planNeeded(c *command.BackfillTrigger, times []ledger.DueTime) (plan api.Backfilled, _ error) {
	var doubts []api.Doubt
	var first, last int

	for n := range times {
		t := &times[n]
		if err := rd.doubtContinued(c.Request.ID, t); err != nil {
			return plan, err
		}
		if !t.NeedsRun() {
			doubts = append(doubts, t.Doubts...)
			continue
		}

		if plan.Count == 0 {
			first = n
			plan.First = t.Due
		}
		last = n
		plan.Last = t.Due
		plan.Count++
		if t.Continues != "" {
			plan.Continued++
		}
	}

	plan.LeftOut = len(times) - plan.Count
	plan.Doubts = samework.Listed(doubts)
	c.Needed = &eventlog.BackfillStarted{}
	if plan.Count == 0 {
		return plan, nil
	}

	within := times[first : last+1]
	only := &eventlog.OnlyNeeded{LeftOut: len(within) - plan.Count, Restart: c.Request.Restart}
	for _, t := range within {
		if len(t.Also) > 0 {
			only.SameDay = append(only.SameDay, eventlog.MissingTime{ScheduledFor: t.Due, Also: t.Also})
		}
	}
	if len(only.SameDay) > api.BackfillMissingMax {
		return plan, api.Errorf(api.Invalid, "to", "a backfill takes at most %d days that the schedule had at another time: choose a shorter period", api.BackfillMissingMax)
	}

	c.Needed.Span = eventlog.Span{From: plan.First, To: plan.Last, Count: len(within)}

	// An earlier release runs the whole span from the beginning, which is right as long as no time in it has finished work.
	pending := rd.scheduler.CheckLevel(eventlog.LevelSafeDefaults)
	if pending == nil {
		c.Needed.OnlyNeeded = only
	} else if only.LeftOut > 0 || plan.Continued > 0 {
		return plan, pending
	}
	return plan, nil
}

// doubtContinued adds a doubt if a backfill cannot keep the steps of a time, or would continue them with other inputs.
func (rd *Reader) doubtContinued(trigger string, t *ledger.DueTime) error {
	if t.Continues == "" || !t.NeedsRun() {
		return nil
	}

	var reason string
	var refusal error
	err := rd.scheduler.Look(func(st *projection.State) { reason, refusal = command.CheckContinue(st, trigger, t.Continues) })
	switch {
	case errors.Is(refusal, command.ErrStepsLost):
		reason = refusal.Error()
		refusal = nil
	case api.Is(refusal, api.IllegalTransition): // it concerns this time alone, so the others still run
		reason = api.AsError(refusal).Message
		refusal = nil
	}

	if reason != "" {
		t.Doubts = append(t.Doubts, api.Doubt{Time: t.Named, Run: t.Continues, Reason: reason})
	}
	return cmp.Or(err, refusal)
}

// noteOfPeriod names the times that a backfill leaves out, or runs again with repeat.
func noteOfPeriod(l *ledger.Ledger, times []ledger.DueTime, repeats bool) string {
	var taken, doubtful []api.Doubt
	for _, t := range times {
		if t.Taken.Reason != "" {
			taken = append(taken, t.Taken)
		}
		if len(t.Doubts) > 0 {
			doubtful = append(doubtful, t.Doubts[0])
		}
	}

	var lines []string
	if all := slices.Concat(taken, doubtful); repeats && len(all) > 0 {
		lines = append(lines, "this backfill does work again: "+l.Describe(all))
	}
	if !repeats && len(taken) > 0 {
		lines = append(lines, plural(len(taken), "due time")+" left out: "+l.Describe(taken)+"; to run such a time again, backfill it and set repeat")
	}
	if !repeats && len(doubtful) > 0 {
		lines = append(lines, plural(len(doubtful), "due time")+" left out, since the work may have been done: "+l.Describe(doubtful)+
			"; check each, then rerun its failed run, or to run it from its beginning, backfill it alone and set repeat")
	}

	if deleted := l.Namesake(times[0].Due); deleted != "" {
		lines = append(lines, "a deleted schedule of the same name may have run these times: see the ledger of "+deleted)
	}
	return strings.Join(lines, "\n")
}
