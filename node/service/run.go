package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
)

// runs carries out the verbs of runs.
type runs struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
	waits     *waitSlots
}

func (h *runs) verbs() map[string]verb {
	rd := h.reader
	return map[string]verb{
		"get": queries(rd, rd.GetRun), "list": queries(rd, rd.ListRuns), "count": queries(rd, rd.CountRuns), "logs": decoded(rd, h.logs),
		"recent": queries(rd, rd.Recent), "stats": queries(rd, rd.Stats), "timeline": queries(rd, rd.Timeline),
		"failures": queries(rd, rd.Failures), "resolve": h.resolves(true), "reopen": h.resolves(false),
		"cancel": decoded(rd, h.cancel), "cancel_many": decoded(rd, h.cancelMany), "signal": decoded(rd, h.signal), "skip": decoded(rd, h.skip),
		"retry": decoded(rd, h.retry), "retry_many": decoded(rd, h.retryMany),
	}
}

// cancel stops a run and answers when it has ended.
func (h *runs) cancel(ctx context.Context, r *request, in api.Cancel) (any, error) {
	check, err := command.NewCancelJob(h.changer.by(r), api.Cancel{Reason: in.Reason})
	if err != nil {
		return nil, err
	}
	if _, _, err := h.changer.once(ctx, r, func(known []uint64) (scheduler.Answer, error) {
		return h.scheduler.CancelRun(ctx, known, check.By, in.ID, check.Reason)
	}); err != nil {
		return nil, err
	}
	*r.stored = true // the end of the run
	return h.steered(ctx, r, in.ID)
}
