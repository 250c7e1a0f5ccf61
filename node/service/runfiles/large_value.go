package runfiles

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
)

// uploadName is the name of each upload. valstorm/_large.py has it, too.
const uploadName = "argument.json"

var contentHash = regexp.MustCompile(`^[0-9a-f]{64}$`)

// Upload stores a part of a large value for a user, whose rights the caller has checked. It needs no event: the item that
// refers to the file is its record.
func (k *Keeper) Upload(ctx context.Context, user string, in api.Upload) (api.Uploaded, error) {
	if err := cmp.Or(checkUpload(in), k.cfg.Scheduler.CheckLeader()); err != nil {
		return api.Uploaded{}, err
	}

	file := eventlog.File{ID: command.NewUploadID(user, in.Function, in.Size, in.SHA256), Name: uploadName, Size: in.Size, SHA256: in.SHA256}
	u, err := k.uploads.await(ctx, file)
	if err != nil {
		return api.Uploaded{}, err
	}
	defer k.uploads.release(file.ID, u)

	if u.next == 0 { // a file that items need is never written again, since a backup could miss a chunk
		result, err := k.uploaded(ctx, file.ID)
		if err != nil || result.File != "" {
			return result, err
		}
		u.began = eventlog.TimeOf(time.Now())
	}

	if in.Offset == u.offset() {
		about := filestream.Upload{Function: in.Function, Size: in.Size, SHA256: in.SHA256, Began: u.began}
		err = k.store(ctx, u, file, filestream.Chunk{File: file.ID, Index: u.next, Data: in.Data, Upload: about})
	}
	if err != nil || u.next < filestream.Chunks(file.Size) {
		return api.Uploaded{Next: u.offset()}, err
	}

	u.next = 0
	return k.uploaded(ctx, file.ID)
}

func checkUpload(in api.Upload) error {
	switch {
	case in.Function == "" || len([]rune(in.Function)) > api.NameLengthMax:
		return api.Errorf(api.Invalid, "function", "function has 1 to %d characters: give the name of the item's function", api.NameLengthMax)
	case in.Size <= 0:
		return api.Errorf(api.Invalid, "size", "size is %d: give the size of the whole value in bytes", in.Size)
	case !contentHash.MatchString(in.SHA256):
		return api.Errorf(api.Invalid, "sha256", "sha256 is not a hash: give 64 hexadecimal digits in lowercase")
	case in.Offset < 0 || in.Offset >= in.Size || in.Offset%wire.FileChunkBytes != 0:
		return api.Errorf(api.Invalid, "offset", "no part begins at %d: give 0, or next of the last response", in.Offset)
	}
	return nil
}

// uploaded names the file if an item may refer to it. Otherwise it asks for the first part.
func (k *Keeper) uploaded(ctx context.Context, id string) (api.Uploaded, error) {
	isUsable, err := k.isUsable(ctx, id)
	if !isUsable {
		return api.Uploaded{}, err
	}
	return api.Uploaded{File: id}, nil
}

// CheckUploads refuses a request for new work unless all uploads in its JSON are on disk, and stay until that work keeps them.
func (k *Keeper) CheckUploads(ctx context.Context, request []byte) error {
	for _, id := range eventlog.UploadsIn(request) {
		if err := k.cfg.Scheduler.CheckLeader(); err != nil {
			return err
		}

		isUsable, err := k.isUsable(ctx, id)
		if err != nil {
			return err
		}
		if !isUsable {
			return api.Errorf(api.NotFound, "data", "the large value %s has expired, or belongs to another Belfry: send the task again; nothing was stored", id)
		}
	}
	return nil
}

// isUsable says that an upload is complete, and stays for at least half of the grace period. No sweep lasts that long, so
// none that is under way can have chosen the file.
func (k *Keeper) isUsable(ctx context.Context, id string) (bool, error) {
	chunks, err := k.cfg.Stream.Count(ctx, id)
	if err != nil || chunks == 0 {
		return false, k.streamError(err)
	}

	last, err := k.cfg.Stream.Get(ctx, id, chunks-1) // the first chunk may be that of a newer upload, which broke off
	if errors.Is(err, filestream.ErrGone) {
		return false, nil
	}
	if err != nil || chunks != filestream.Chunks(last.Upload.Size) {
		return false, k.streamError(err)
	}

	var until time.Time
	err = k.cfg.Scheduler.Look(func(state *projection.State) {
		until = k.uploadExpiry(state, last.Upload, state.FileUses([]string{id})[id])
	})
	return time.Until(until) > k.cfg.UploadGrace/2, err
}

// uploadExpiry is when an upload may go, unless further work refers to it. An erasure ends all reasons but unfinished work.
func (k *Keeper) uploadExpiry(state *projection.State, upload filestream.Upload, use projection.FileUse) time.Time {
	keep := max(k.cfg.Keep, k.cfg.UploadGrace)
	if use.Open {
		return time.Now().Add(keep)
	}

	var expiry time.Time
	erased := state.History().Erasure.Time
	if upload.Began > erased {
		expiry = upload.Began.Std().Add(k.cfg.UploadGrace)
	}
	if afterUse := use.Ended.Std().Add(keep); use.Ended > erased && afterUse.After(expiry) {
		expiry = afterUse
	}
	return expiry
}

// ReadUpload is Read for an upload. check gets the name of its function, and may refuse.
func (k *Keeper) ReadUpload(ctx context.Context, in api.ReadFile, check func(function string) error) (api.FilePart, error) {
	first, err := k.chunk(ctx, in.File, 0)
	if err != nil {
		return api.FilePart{}, err
	}

	upload := first.Upload
	if err := check(upload.Function); err != nil {
		return api.FilePart{}, err
	}

	file := eventlog.File{ID: in.File, Name: uploadName, Size: upload.Size, SHA256: upload.SHA256}
	part, err := k.Read(ctx, projection.File{File: file, Attached: upload.Began}, in.Offset)
	if err != nil {
		return api.FilePart{}, err
	}

	part.File.Run = ""
	err = k.cfg.Scheduler.Look(func(state *projection.State) {
		expiry := k.uploadExpiry(state, upload, state.FileUses([]string{in.File})[in.File])
		part.File.Expires = max(eventlog.TimeOf(expiry), upload.Began)
	})
	return part, err
}
