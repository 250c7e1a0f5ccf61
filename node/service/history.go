package service

import (
	"context"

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
	return map[string]verb{"set": decoded(h.changer.reader, h.set), "cut": decoded(h.changer.reader, h.cut)}
}

func (h *history) set(ctx context.Context, r *request, in api.HistorySet) (any, error) {
	var limits api.HistoryLimits
	view := func(st *projection.State) { limits.HistoryLimits = st.History().Limits }
	answer, past, err := h.changer.do(ctx, r, view, command.LimitHistory{By: h.changer.by(r), ID: h.scheduler.NewID(""), Keep: in.Keep, KeepBytes: in.KeepBytes})
	switch {
	case err != nil:
		return nil, err
	case len(past) > 0:
		err = h.scheduler.Read(ctx, view)
		return limits, err
	}
	return limits, answer.Results[0].Err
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
