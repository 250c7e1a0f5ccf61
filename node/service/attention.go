package service

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/service/losses"
)

// Attention lists the work that is not being done, for metrics: see query.Reader.Attention.
func (s *Service) Attention(ctx context.Context) (entries []api.Attention, incomplete bool, err error) {
	entries, incomplete, err = s.changer.reader.Attention(ctx)
	if err != nil {
		return nil, false, err
	}

	lost, _, err := newLostMessages(s.cfg, s.changer.reader, s.peers).entries(ctx, 0) // a silent node has its own metric
	return slices.Concat(entries, ownKeyAttention(s.cfg.Scheduler), lost, s.cfg.backupAttention()), incomplete, err
}

// PoolBacklogs counts the runs of each pool, for metrics: see query.Reader.PoolBacklogs.
func (s *Service) PoolBacklogs() ([]api.Queue, error) { return s.changer.reader.PoolBacklogs() }

func (c *Config) backupAttention() []api.Attention {
	if c.BackupAttention == nil {
		return nil
	}
	return c.BackupAttention()
}

// failures answers run.failures: what the state shows, what the nodes have refused or dropped, and their failed backups.
func (h *runs) failures(ctx context.Context, by query.Caller, in api.Failures) (any, error) {
	answer, err := h.reader.Failures(ctx, by, in)
	if err != nil {
		return nil, err
	}
	view := answer.(api.FailuresView)

	lost, unanswered, err := h.lost.entries(ctx, view.Since)
	if err != nil {
		return nil, err
	}

	ofNodes, err := h.reader.AttentionInProject(by, slices.Concat(h.lost.peers.keyAttention(ctx), lost, h.backups()))
	if err != nil {
		return nil, err
	}

	shown := min(len(ofNodes), *cmp.Or(in.Limit, new(api.FailuresMax))-len(view.Attention))
	view.Attention = append(slices.Clip(view.Attention), ofNodes[:shown]...)
	view.MoreAttention += len(ofNodes) - shown
	view.Unanswered = unanswered
	return view, nil
}

// dismiss is run.resolve for an entry of attention, or run.reopen unless done is set.
func (h *runs) dismiss(ctx context.Context, r *request, id string, done bool) (any, error) {
	if key, ok := losses.ParseID(id); ok {
		if r.project != "" { // it is about a node
			return nil, api.ErrNoProject("this entry")
		}
		return h.lost.dismiss(ctx, r, key, done)
	}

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
