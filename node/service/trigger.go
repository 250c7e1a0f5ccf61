package service

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/projection"
)

// triggers carries out the verbs of triggers.
type triggers struct {
	records *records
	reader  *query.Reader
	changer *changer
}

func (h *triggers) verbs() map[string]verb {
	return map[string]verb{
		"create": h.create, "get": decoded(h.reader, h.records.get), "list": queries(h.reader, h.reader.ListTriggers), "count": queries(h.reader, h.reader.CountTriggers),
		"update": h.update, "delete": changes(h.changer, h.records.newDelete),
		"pause": changes(h.changer, command.NewPauseTrigger), "resume": changes(h.changer, command.NewResumeTrigger),
		"pause_many": decoded(h.reader, h.pauseMany), "resume_many": decoded(h.reader, h.resumeMany), "delete_many": decoded(h.reader, h.deleteMany),
		"run": decoded(h.reader, h.run), "preview": decoded(h.reader, h.preview),
		"backfill": refusing(emptyBackfillEnd, decoded(h.reader, h.backfill)),
		"settle":   decoded(h.reader, h.settle),
		"ledger":   queries(h.reader, h.reader.Ledger),
	}
}

// create also starts a run if it replaces the fields of a schedule that is due.
func (h *triggers) create(ctx context.Context, r *request) (any, error) {
	c, err := command.NewCreateOf(h.changer.by(r), eventlog.EntityTrigger, r.body, h.changer.scheduler.NewID(eventlog.PrefixTrigger))
	if err != nil {
		return nil, err
	}

	c.Run = h.changer.newRunID(c.ID)
	return h.changer.change(ctx, r, c)
}

// update also starts a run if one is due by the old schedule.
func (h *triggers) update(ctx context.Context, r *request) (any, error) {
	c, err := command.NewUpdate(h.changer.by(r), eventlog.EntityTrigger, r.body, "")
	if err != nil {
		return nil, err
	}
	c.Run = h.changer.newRunID(c.ID)

	var seam *api.Seam
	var revision uint64 // that the seam follows
	err = h.changer.scheduler.Look(func(st *projection.State) {
		if t := st.Trigger(c.ID); t != nil {
			seam = c.Seam(st.Assuming(r.assume))
			revision = t.Revision
		}
	})
	if err != nil {
		return nil, err
	}

	response, err := h.changer.change(ctx, r, c)
	t, ok := response.(*api.Trigger)
	if !ok || err != nil {
		return response, err
	}

	t.Seam = seam
	if isDuplicate := *r.stored && (revision == 0 || t.Revision <= revision); isDuplicate {
		t.Seam, err = h.storedSeam(ctx, c, t)
	}
	return t, err
}

// storedSeam gives a duplicate request the seam of the first response.
func (h *triggers) storedSeam(ctx context.Context, c command.Update, t *api.Trigger) (seam *api.Seam, _ error) {
	events, seqs, err := h.reader.HistoryUpTo(ctx, t.ID, t.Revision, t.Seq)
	if err != nil {
		return nil, err
	}

	for len(events) > 0 && events[len(events)-1].Revision > t.Revision { // of later requests in the same commit
		events = events[:len(events)-1]
	}

	err = h.changer.scheduler.Look(func(st *projection.State) { seam = c.StoredSeam(events, seqs, st) })
	return seam, err
}

// run starts a run of a trigger now.
func (h *triggers) run(ctx context.Context, r *request, in api.TriggerRun) (any, error) {
	c, err := command.NewRunTrigger(h.changer.by(r), in, h.changer.newRunID(in.ID))
	if err != nil {
		return nil, err
	}
	return h.changer.startRun(ctx, r, c, c.Run)
}

// preview describes a schedule in words and lists its next times. It treats a paused
// trigger as active.
func (h *triggers) preview(ctx context.Context, r *request, in api.Preview) (any, error) {
	p, err := command.NewPreview(h.changer.by(r), in)
	if err != nil {
		return nil, err
	}
	if in.ID == "" && in.Calendar == nil && in.OnClosed == "" {
		return p.Answer(), nil
	}
	var refusal error
	err = h.reader.Read(ctx, r.caller(), func(st *projection.State) {
		if t := st.Trigger(in.ID); t != nil || in.ID == "" {
			refusal = cmp.Or(r.scope().CheckSchedule(st, t), p.Of(st, t))
		} else {
			refusal = api.Errorf(api.NotFound, "id", "there is no schedule %q: see trigger.list", in.ID)
		}
	})
	if err = cmp.Or(err, refusal); err != nil {
		return nil, err
	}
	return p.Answer(), nil
}

// backfill starts, counts or cancels the runs for a past time.
func (h *triggers) backfill(ctx context.Context, r *request, in api.TriggerBackfill) (any, error) {
	c, err := command.NewBackfillTrigger(h.changer.by(r), in)
	if err != nil {
		return nil, err
	}

	plan, err := h.planBackfill(ctx, r, &c)
	if err != nil {
		return nil, err
	}

	var t *projection.Trigger
	see := func(st *projection.State) {
		if t = st.Trigger(in.ID); t != nil {
			t = new(t.Copy())
		}
	}
	if in.DryRun {
		if err := h.changer.dryRun(ctx, r, see); err != nil {
			return nil, err
		}
		_, err := c.Occurrences(t)
		return plan, err
	}
	answer, past, err := h.changer.do(ctx, r, see, c)
	switch {
	case err != nil:
		return nil, err
	case len(past) > 0:
		return h.backfilledBy(ctx, past)
	case answer.Results[0].Err != nil:
		return nil, answer.Results[0].Err
	case in.Cancel, in.Repeat && !in.Missing:
		return withSpan(plan, t.Backfill.Span), nil
	}
	return plan, nil
}

// planBackfill reads the ledger outside of the scheduler's loop. A duplicate request gets its first response without that.
func (h *triggers) planBackfill(ctx context.Context, r *request, c *command.BackfillTrigger) (plan api.Backfilled, _ error) {
	if c.Request.Cancel {
		return plan, nil
	}

	if !c.Request.DryRun {
		past, err := h.changer.past(ctx, r)
		if err != nil || len(past) > 0 {
			return plan, err
		}
	}
	return h.reader.PlanBackfill(ctx, r.caller(), c)
}

func withSpan(plan api.Backfilled, span eventlog.Span) api.Backfilled {
	plan.Count = span.Count
	plan.First = span.From
	plan.Last = span.To
	return plan
}

// backfilledBy answers a repeated trigger.backfill as the first one was answered.
func (h *triggers) backfilledBy(ctx context.Context, past []pastEvent) (any, error) {
	rec, err := h.changer.repeated(ctx, lastAbout(past, eventlog.EntityTrigger))
	if err != nil {
		return nil, err
	}

	t, ok := rec.(*api.Trigger)
	if !ok || t.Backfill == nil {
		return nil, idReused(past[0])
	}

	first := t.Backfill.Backfilled
	if started, ok := past[0].event.Data.(*eventlog.BackfillStarted); ok && started.OnlyNeeded != nil {
		first.LeftOut = started.OnlyNeeded.LeftOut
		first.Count -= first.LeftOut
	}
	return first, nil
}
