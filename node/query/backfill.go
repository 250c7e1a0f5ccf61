package query

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/internal/ledger"
	"github.com/belfryhq/belfry/node/internal/samework"
	"github.com/belfryhq/belfry/projection"
)

// FindMissing completes the command of a backfill with missing, from the trigger's ledger.
func (rd *Reader) FindMissing(ctx context.Context, by Caller, c *command.BackfillTrigger) error {
	_, err := rd.planMissing(ctx, by, c)
	return err
}

// PlanBackfill is FindMissing for any backfill. It returns the warnings of the response.
func (rd *Reader) PlanBackfill(ctx context.Context, by Caller, c *command.BackfillTrigger) (api.Backfilled, error) {
	if c.Request.Missing {
		return rd.planMissing(ctx, by, c)
	}
	return api.Backfilled{Note: rd.repeatsOf(ctx, by, c)}, nil
}

// repeatsOf names the work that a plain backfill does again. It is "" for a request that the command refuses.
func (rd *Reader) repeatsOf(ctx context.Context, by Caller, c *command.BackfillTrigger) (warning string) {
	var t *projection.Trigger
	unread := rd.Read(ctx, by, func(st *projection.State) {
		if found := st.Trigger(c.Request.ID); found != nil {
			t = new(found.Copy())
		}
	})

	span, err := c.Occurrences(t)
	if unread != nil || err != nil || span.Count == 0 {
		return ""
	}

	ctx, cancel := context.WithTimeout(ctx, repeatsTimeout)
	defer cancel()

	err = rd.withLedger(ctx, by, t.ID, c.Now, func(l *ledger.Ledger, _ *projection.Snapshot) error {
		warning = l.Repeats(ctx, span)
		return ctx.Err()
	})
	if err != nil {
		return "the ledger was not read in time, so this backfill may do work again: see trigger.ledger"
	}
	return warning
}

// repeatsTimeout leaves a plain backfill the time to start, however long its ledger is.
const repeatsTimeout = 2 * time.Second

func (rd *Reader) planMissing(ctx context.Context, by Caller, c *command.BackfillTrigger) (plan api.Backfilled, _ error) {
	var missing *ledger.Missing
	in := c.Request

	err := rd.withLedger(ctx, by, in.ID, c.Now, func(l *ledger.Ledger, v *projection.Snapshot) (err error) {
		if t := v.Trigger(in.ID); t != nil {
			c.LastBackfillRun = t.Backfill.Run
		}

		missing, err = l.Missing(ctx, in.From, in.To)
		return err
	})
	if err != nil {
		return plan, err
	}

	if err := rd.checkContinued(in, missing); err != nil {
		return plan, err
	}

	if pending := rd.scheduler.CheckLevel(eventlog.LevelWork()); pending != nil {
		if len(missing.Continues) > 0 || missing.HasOtherZone {
			return plan, pending
		}
		missing.Seq = 0
	}

	c.Missing = &missing.MissingTimes
	c.OtherRuns = missing.Warning()
	return api.Backfilled{Note: c.OtherRuns, Doubts: samework.Listed(missing.Doubts), Continued: len(missing.Continues)}, nil
}

// checkContinued adds a doubt for each run whose steps the backfill drops, or continues with other inputs.
func (rd *Reader) checkContinued(in api.TriggerBackfill, missing *ledger.Missing) error {
	for n := range missing.Times {
		due := &missing.Times[n]
		run := missing.Continues[due.ScheduledFor]
		if run == "" {
			continue
		}

		doubt := api.Doubt{Time: cmp.Or(due.MovedFrom, due.ScheduledFor), Run: run}
		var refusal error
		if err := rd.scheduler.Look(func(st *projection.State) { doubt.Reason, refusal = command.CheckContinue(st, in.ID, run) }); err != nil {
			return err
		}
		if refusal == nil && in.Restart {
			refusal = command.ErrStepsLost
		}

		switch {
		case errors.Is(refusal, command.ErrStepsLost):
			doubt.Reason = refusal.Error()
			due.Restart = true
			delete(missing.Continues, due.ScheduledFor)
		case refusal != nil:
			return refusal
		}

		if doubt.Reason != "" {
			missing.Doubts = append(missing.Doubts, doubt)
		}
	}
	return nil
}
