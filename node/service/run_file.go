package service

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/service/runfiles"
	"github.com/belfryhq/belfry/projection"
)

// runFiles carries out the operations on the files that runs have attached.
type runFiles struct {
	reader *query.Reader
	keeper *runfiles.Keeper // nil if the node keeps no files
}

func (h *runFiles) verbs() map[string]verb {
	return map[string]verb{"files": queries(h.reader, h.list), "read_file": queries(h.reader, h.read)}
}

func (h *runFiles) list(ctx context.Context, by query.Caller, in api.Get) (out api.RunFiles, _ error) {
	id, err := h.reader.IDOf(ctx, by, eventlog.EntityRun, in)
	if err != nil {
		return out, err
	}

	var files []projection.File
	var missing error
	err = h.reader.Read(ctx, by, func(state *projection.State) {
		missing = by.Scope.CheckJob(state, state.JobOf(id))
		if missing != nil {
			return
		}

		job := state.Run(id)
		if job == nil || state.History().First.Ended(job) {
			missing = query.ErrNoRun(state, id)
			return
		}

		files, out.Truncated = runfiles.Of(state, job)
		files = slices.DeleteFunc(files, func(file projection.File) bool {
			return by.Scope.CheckJob(state, state.Run(eventlog.RunOfFile(file.ID))) != nil
		})
	})
	if err = cmp.Or(err, missing); err != nil || h.keeper == nil {
		return out, err
	}

	out.Files, err = h.keeper.Describe(ctx, files)
	return out, err
}

func (h *runFiles) read(ctx context.Context, by query.Caller, in api.ReadFile) (api.FilePart, error) {
	if err := runfiles.CheckID(in.File); err != nil {
		return api.FilePart{}, err
	}

	if command.IsUploadID(in.File) && h.keeper != nil {
		return h.keeper.ReadUpload(ctx, in, func(function string) error { return h.checkFunction(ctx, by, function) })
	}

	job, err := h.reader.JobOfRun(ctx, by, eventlog.RunOfFile(in.File))
	if err != nil {
		return api.FilePart{}, err
	}

	file := job.File(in.File)
	if file == nil || h.keeper == nil {
		return api.FilePart{}, api.Errorf(api.NotFound, "file", "the run %s has no file %s: see run.files", job.RunID(), in.File)
	}
	return h.keeper.Read(ctx, *file, in.Offset)
}
