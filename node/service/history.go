package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// history carries out the verbs that limit and erase history.
type history struct {
	scheduler *scheduler.Scheduler
	changer   *changer
}

func (h *history) verbs() map[string]verb {
	return map[string]verb{"set": h.set, "cut": decoded(h.changer.reader, h.cut)}
}

func (h *history) set(ctx context.Context, r *request) (any, error) {
	in, err := command.DecodeHistorySet(r.body.JSON)
	if err != nil {
		return nil, err
	}
	c := command.LimitHistory{By: h.changer.by(r), ID: h.scheduler.NewID(""), Keep: in.Keep, KeepBytes: in.KeepBytes}
	var seen projection.History
	var held bool
	see := func(st *projection.State) { seen, held = *st.History(), st.Cluster().Held() }
	preview := func(limits eventlog.HistoryLimits) api.HistoryLimits {
		answer := command.PreviewHistory(seen, limits, c.Now, h.scheduler.CutGrace())
		answer.Unchanged, answer.Held = in.DryRun && limits == seen.Limits, held
		answer.Unlimited = in.DryRun && seen.Limits == (eventlog.HistoryLimits{})
		return answer
	}
	if in.DryRun {
		if err := h.changer.dryRun(ctx, r, see); err != nil {
			return nil, err
		}
		limits, err := c.Limits(seen.Limits)
		return preview(limits), err
	}
	answer, past, err := h.changer.do(ctx, r, see, c)
	switch {
	case err != nil:
		return nil, err
	case len(past) > 0:
		err = h.scheduler.Read(ctx, see)
	default:
		err = answer.Results[0].Err
	}
	return preview(seen.Limits), err
}

func (h *history) cut(ctx context.Context, r *request, _ struct{}) (any, error) {
	var erasing api.HistoryErasing
	view := func(st *projection.State) { erasing.Seq = st.History().Asked }
	answer, past, err := h.changer.do(ctx, r, view, command.EraseHistory{By: h.changer.by(r), ID: h.scheduler.NewID("")})
	switch {
	case err != nil:
		return nil, err
	case len(past) > 0:
		return api.HistoryErasing{Seq: past[0].seq}, nil
	}
	return erasing, answer.Results[0].Err
}
