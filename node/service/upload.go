package service

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/record/confidential"
	"github.com/belfryhq/belfry/projection"
)

// hashOfNothing is the SHA-256 of the empty value, with which a sender asks what it must not upload.
const hashOfNothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

// upload carries out item.upload.
func (h *runFiles) upload(ctx context.Context, r *request, in api.Upload) (any, error) {
	if err := h.checkFunction(ctx, r.caller(), in.Function); err != nil {
		return nil, err
	}
	if in.Size == 0 && in.SHA256 == hashOfNothing {
		return h.confidentialNames(ctx, r.caller())
	}
	if h.keeper == nil {
		return nil, api.Errorf(api.NotFound, "", "this node keeps no files: send less data")
	}

	out, err := h.keeper.Upload(ctx, r.user, in)
	out.Scoped = r.token.IsScoped()
	return out, err
}

// confidentialNames lists the tasks that the caller may send, since a Celery message may name any of them.
func (h *runFiles) confidentialNames(ctx context.Context, by query.Caller) (api.Uploaded, error) {
	names := map[string][]string{}
	err := h.reader.Read(ctx, by, func(state *projection.State) {
		for _, f := range confidential.Tasks(state) {
			if command.CheckSender(state, by.Scope, f.Task.Name) == nil {
				names[f.Task.Name] = append(names[f.Task.Name], f.Confidential...)
			}
		}
	})
	return api.Uploaded{Confidential: &names}, err
}

// checkFunction checks the caller's role and functions in the current state.
func (h *runFiles) checkFunction(ctx context.Context, by query.Caller, name string) error {
	var refusal error
	err := h.reader.Read(ctx, by, func(state *projection.State) { refusal = command.CheckSender(state, by.Scope, name) })
	if err != nil {
		return err
	}
	return refusal
}

// checkingUploads makes an operation that takes the data of new work refuse a large value that is not stored.
func (h *runFiles) checkingUploads(name string, do verb) verb {
	takesData := slices.Contains([]string{"item.create", "item.create_many", "item.replace_many", "item.update", "function.run"}, name)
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
