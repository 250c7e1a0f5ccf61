package service

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/projection"
)

// upload carries out item.upload.
func (h *runFiles) upload(ctx context.Context, r *request, in api.Upload) (any, error) {
	if err := h.checkFunction(ctx, r.caller(), in.Function); err != nil {
		return nil, err
	}
	if h.keeper == nil {
		return nil, api.Errorf(api.NotFound, "", "this node keeps no files: send less data")
	}

	out, err := h.keeper.Upload(ctx, r.user, in)
	out.Scoped = r.token.Functions != nil
	return out, err
}

// checkFunction checks the caller's role and functions in the current state.
func (h *runFiles) checkFunction(ctx context.Context, by query.Caller, name string) error {
	var refusal error
	err := h.reader.Read(ctx, by, func(state *projection.State) { refusal = command.CheckSender(state, by.Functions, name) })
	if err != nil {
		return err
	}
	return refusal
}

// checkingUploads makes an operation that takes the data of new work refuse a large value that is not stored.
func (h *runFiles) checkingUploads(name string, do verb) verb {
	takesData := slices.Contains([]string{"item.create", "item.create_many", "item.update", "function.run"}, name)
	if !takesData || h.keeper == nil {
		return do
	}

	return func(ctx context.Context, r *request) (any, error) {
		if err := h.keeper.CheckUploads(ctx, r.body.JSON); err != nil {
			return nil, err
		}
		return do(ctx, r)
	}
}
