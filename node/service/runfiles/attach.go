package runfiles

import (
	"cmp"
	"context"
	"encoding/hex"
	"hash"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
)

// storedChunksMax bounds the chunks in the stream. Each takes about 200 bytes of the NATS server's memory, however small it is.
const storedChunksMax = 500_000

// sizeMax lets a worker refuse a file before it reads it. A replay may attach its files again, even after the limit was lowered.
func (k *Keeper) sizeMax(by command.RunningAttempt) (wire.FileResult, error) {
	limit := k.cfg.FileBytes
	err := k.cfg.Scheduler.Look(func(state *projection.State) {
		job, err := by.Job(state)
		if err != nil {
			return // check refuses the upload
		}

		for _, file := range job.Live.Files {
			limit = max(limit, file.Size)
		}
	})
	return wire.FileResult{SizeMax: limit}, err
}

// attach stores a chunk, and after the last one the event.
func (k *Keeper) attach(ctx context.Context, by command.RunningAttempt, in wire.FileRequest) (wire.FileResult, error) {
	file := eventlog.File{ID: eventlog.FileID(by.Run, in.Name, in.SHA256), Name: in.Name, Size: in.Size, SHA256: in.SHA256}
	c := command.AttachFile{RunningAttempt: by, File: file}

	work, isAttached, err := k.check(c)
	if err != nil {
		return wire.FileResult{}, err
	}

	u, _ := k.uploads.take(file, by.Attempt)
	if u == nil {
		return wire.FileResult{}, errBusy()
	}
	defer k.uploads.release(file.ID, u)

	if isAttached && u.next == 0 { // by an earlier attempt, or this request is a duplicate
		result, err := k.finish(ctx, c, u)
		if err != nil || result.ID != "" {
			return result, err
		}
	}

	chunks := filestream.Chunks(file.Size)
	if in.Chunk == u.next && u.next < chunks {
		err = k.store(ctx, u, file, filestream.Chunk{File: file.ID, Index: in.Chunk, Data: in.Data, Work: work})
	}
	if err != nil || u.next < chunks {
		return wire.FileResult{Next: u.next}, err
	}
	return k.finish(ctx, c, u)
}

// check refuses a chunk if the event of its file would be refused. work is that of filestream.Chunk.
func (k *Keeper) check(c command.AttachFile) (work string, isAttached bool, err error) {
	var refusal error
	err = k.cfg.Scheduler.Look(func(state *projection.State) {
		_, refusal = command.Decide(state, c)
		if refusal != nil {
			return
		}

		job := state.Run(c.Run)
		isAttached = job.File(c.File.ID) != nil
		work = state.Work(topCaller(state, job)).ID
	})
	return work, isAttached, cmp.Or(err, refusal)
}

// topCaller follows the callers of a job upwards. It returns the job itself if no step has called it.
func topCaller(state *projection.State, job *projection.Job) *projection.Job {
	for job.Caller != "" {
		caller := state.Run(job.Caller)
		if caller == nil {
			break
		}
		job = caller
	}
	return job
}

// store stores the next chunk of an upload. The last one is stored only if the hash of the file is right.
func (k *Keeper) store(ctx context.Context, u *upload, file eventlog.File, chunk filestream.Chunk) error {
	sum, err := u.hash.(hash.Cloner).Clone() // the upload advances only once the chunk is stored
	if err != nil {
		return err
	}
	sum.Write(chunk.Data)

	left := file.Size - int64(chunk.Index)*wire.FileChunkBytes
	isLast := left <= wire.FileChunkBytes
	if int64(len(chunk.Data)) != min(left, wire.FileChunkBytes) || isLast && hex.EncodeToString(sum.Sum(nil)) != file.SHA256 {
		u.next = 0
		return api.Errorf(api.Invalid, "", "the file %q has changed while it was being attached: finish writing it first", file.Name)
	}

	if chunk.Index == 0 {
		if err := k.admit(ctx, u, file); err != nil {
			return err
		}
	}
	if err := k.cfg.Stream.Put(ctx, chunk); err != nil {
		return k.streamError(err)
	}

	u.hash = sum
	u.next++
	return nil
}

// admit reserves the room for a file, and creates the stream for the first one.
func (k *Keeper) admit(ctx context.Context, u *upload, file eventlog.File) error {
	if file.Size > k.cfg.FileBytes {
		return api.Errorf(api.TooLarge, "", "the file %q has %d bytes, more than %s: compress it, or start the nodes with a larger --max-file-size", file.Name, file.Size, eventlog.Size(k.cfg.FileBytes))
	}

	reserved := k.uploads.reserve(u) // first, so that a chunk that is stored meanwhile counts
	stored, chunks, err := k.cfg.Stream.Usage(ctx)

	switch {
	case err != nil:
		return k.streamError(err)
	case stored+reserved > k.cfg.TotalBytes:
		return api.Errorf(api.TooLarge, "", "with %q, all files would take more than %s: start the nodes with a larger --max-files-total or a shorter --keep-files", file.Name, eventlog.Size(k.cfg.TotalBytes))
	case chunks >= storedChunksMax:
		return api.Errorf(api.TooLarge, "", "Belfry keeps at most %d chunks of files: attach fewer files, or start the nodes with a shorter --keep-files", storedChunksMax)
	case reserved > k.cfg.Room():
		return api.Errorf(api.TooLarge, "", "with %q, the leader's disk would have too little room for events: make room, or start the nodes with a shorter --keep-files", file.Name)
	case chunks == 0:
		return k.streamError(k.cfg.Stream.Create(ctx))
	}
	return nil
}

// finish returns once the event is stored. If an erasure has removed chunks, it asks for the first one again.
func (k *Keeper) finish(ctx context.Context, c command.AttachFile, u *upload) (wire.FileResult, error) {
	counts, err := k.cfg.Stream.Counts(ctx, c.Run)
	if err != nil {
		return wire.FileResult{}, k.streamError(err)
	}
	if counts[c.File.ID] < filestream.Chunks(c.File.Size) {
		u.next = 0
		return wire.FileResult{}, nil
	}

	c.By = command.BySystem(eventlog.TimeOf(time.Now()))
	answer, err := k.cfg.Scheduler.Do(ctx, scheduler.Request{Commands: []command.Command{c}})
	if err == nil {
		err = answer.Results[0].Err
	}
	if err != nil {
		return wire.FileResult{}, err
	}

	u.next = 0
	return wire.FileResult{ID: c.File.ID}, nil
}
