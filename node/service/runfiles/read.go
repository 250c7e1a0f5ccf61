package runfiles

import (
	"cmp"
	"context"
	"errors"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
)

// readForCode returns a chunk to an open attempt. It needs no row of the file, since a caller can outlast its pruned calls.
func (k *Keeper) readForCode(ctx context.Context, by command.RunningAttempt, in wire.FileRequest) (wire.FileResult, error) {
	var refusal error
	err := k.cfg.Scheduler.Look(func(state *projection.State) { _, refusal = by.Job(state) })
	if err = cmp.Or(err, refusal, CheckID(in.ID)); err != nil {
		return wire.FileResult{}, err
	}

	chunk, err := k.chunk(ctx, in.ID, in.Chunk)
	return wire.FileResult{Data: chunk.Data}, err
}

// CheckID returns an error unless a text has the form of a file's id.
func CheckID(id string) error {
	if eventlog.RunOfFile(id) == "" {
		return api.Errorf(api.Invalid, "file", "%.100q is not the id of a file: give the field belfry_file of a reference, or see run.files", id)
	}
	return nil
}

// Read returns the bytes of a file from an offset to the end of their chunk.
func (k *Keeper) Read(ctx context.Context, file projection.File, offset int64) (api.FilePart, error) {
	if offset < 0 || offset > file.Size {
		return api.FilePart{}, api.Errorf(api.Invalid, "offset", "the offset %d is outside of the file: use 0 to %d", offset, file.Size)
	}

	index := min(int(offset/wire.FileChunkBytes), filestream.Chunks(file.Size)-1)
	chunk, err := k.chunk(ctx, file.ID, index)
	if err != nil {
		return api.FilePart{}, err
	}

	start := int64(index) * wire.FileChunkBytes
	end := min(start+wire.FileChunkBytes, file.Size)
	if int64(len(chunk.Data)) != end-start {
		return api.FilePart{}, api.Errorf(api.Internal, "", "the stored file %s is damaged: rerun its run", file.ID)
	}
	return api.FilePart{File: k.record(file), Data: chunk.Data[offset-start:], More: end < file.Size}, nil
}

func (k *Keeper) chunk(ctx context.Context, id string, index int) (filestream.Chunk, error) {
	chunk, err := k.cfg.Stream.Get(ctx, id, index)
	if errors.Is(err, filestream.ErrGone) && command.IsUploadID(id) {
		return chunk, api.Errorf(api.NotFound, "", "the large value %s has expired, was erased, or belongs to another Belfry: send the task again", id)
	}
	if errors.Is(err, filestream.ErrGone) {
		return chunk, api.Errorf(api.NotFound, "", "the file %s has expired, was erased, or belongs to another Belfry: rerun the run that has attached it", id)
	}
	return chunk, k.streamError(err)
}
