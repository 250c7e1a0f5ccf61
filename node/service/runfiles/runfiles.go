// Package runfiles stores, reads and expires the files that runs attach, and the large values that senders upload.
//
//	worker ── chunk ──▶ executor ──▶ leader ── checks the claim, hashes ──▶ stream of files
//	                                    └───── after the last chunk ──────▶ event log
//
// A run's row says which files it has attached. The stream alone says whether their bytes still exist. An upload has no
// row: its chunks describe it, and the jobs that refer to it keep it.
package runfiles

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

// Defaults of Config.
const (
	DefaultFileBytes  = 100 << 20
	DefaultTotalBytes = 10 << 30
	DefaultKeep       = 30 * 24 * time.Hour
)

// Scheduler has the methods of scheduler.Scheduler that a Keeper needs.
type Scheduler interface {
	Look(scheduler.View) error
	Read(context.Context, scheduler.View) error
	StrongRead(context.Context) error
	Do(context.Context, scheduler.Request) (scheduler.Answer, error)
	CheckLeader() error
}

// Config is what a Keeper works with. All fields are required.
type Config struct {
	Scheduler Scheduler
	Stream    *filestream.Stream
	// FileBytes limits one file, and TotalBytes all of them.
	FileBytes, TotalBytes int64
	// Keep is how long a file stays after it was attached, and after the end of the last job whose data refers to it.
	Keep time.Duration
	// UploadGrace is how long an upload stays without such a job. Half of it must outlast a sweep and a request.
	UploadGrace time.Duration
	// Room returns how many more bytes of the disk files may take.
	Room   func() int64
	Logger *slog.Logger
}

// Keeper manages the files of runs. It is safe for concurrent use.
type Keeper struct {
	cfg     Config
	uploads uploads
}

// New returns a Keeper, which expires no files before Run.
func New(cfg Config) *Keeper {
	return &Keeper{cfg: cfg, uploads: uploads{byFile: map[string]*upload{}}}
}

// Answer implements scheduler.Config.Files.
func (k *Keeper) Answer(ctx context.Context, by command.RunningAttempt, in wire.FileRequest) (wire.FileResult, error) {
	if in.ID != "" {
		return k.readForCode(ctx, by, in)
	}
	if in.SHA256 == "" {
		return k.sizeMax(by)
	}
	return k.attach(ctx, by, in)
}

// streamError turns an error of NATS into one of the API. It is final if a limit or a setting of NATS has caused it.
func (k *Keeper) streamError(err error) error {
	if err == nil {
		return nil
	}

	const insufficientResources, storageExceeded = 10023, 10047
	refusal, refused := errors.AsType[*jetstream.APIError](err)
	if refused && (refusal.Code == http.StatusBadRequest || refusal.ErrorCode == insufficientResources || refusal.ErrorCode == storageExceeded) {
		return api.Errorf(api.TooLarge, "", "NATS does not store the file (%s): check that its servers run, and that the account has room for the stream of files", refusal.Description)
	}

	k.cfg.Logger.Warn("the stream of files does not answer: runs that use files wait for it", "error", err) // they get no error
	return api.Errorf(api.Unavailable, "", "the stream of files does not answer (%v): try again", err)
}
