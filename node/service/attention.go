package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// Attention lists the work that is not being done, for metrics: see query.Reader.Attention.
func (s *Service) Attention(ctx context.Context) (entries []api.Attention, incomplete bool, err error) {
	return s.changer.reader.Attention(ctx)
}

// dismiss is run.resolve for an entry of attention, or run.reopen unless done is set.
func (h *runs) dismiss(ctx context.Context, r *request, id string, done bool) (any, error) {
	target, resolution, err := h.reader.Dismissal(ctx, r.caller(), id)
	if err != nil {
		return nil, err
	}
	if !done {
		resolution.UntilSeq = 0
	}

	if err := h.changer.store(ctx, r, command.Resolve{By: h.changer.by(r), Of: target, Resolution: resolution}); err != nil {
		return nil, err
	}
	return h.reader.Resolved(ctx, r.caller(), target, resolution)
}
