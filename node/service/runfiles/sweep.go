package runfiles

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
)

const (
	// sweepPortion is how many files one look at the state checks: about two milliseconds.
	sweepPortion = 100
	// sweepRest makes the pause after a sweep a multiple of its duration, so that many files take little processor time.
	sweepRest = 20
	// sweepMax bounds a sweep. The next one continues its work.
	sweepMax = time.Minute
)

// Run sweeps until ctx ends, with pauses of at least every. It skips a sweep unless maySweep allows it.
func (k *Keeper) Run(ctx context.Context, every time.Duration, maySweep func(context.Context) bool) {
	pause := every
	for clock.Sleep(ctx, pause) {
		if !maySweep(ctx) {
			continue
		}

		begun := time.Now()
		if err := k.Sweep(ctx); err != nil && ctx.Err() == nil {
			k.cfg.Logger.Warn("expired files could not be removed: trying again", "error", err)
		}
		pause = max(every, sweepRest*time.Since(begun))
	}
}

// Sweep removes the files that have expired, those of pruned runs, and the chunks of uploads that broke off. Only the leader
// may call it.
func (k *Keeper) Sweep(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, sweepMax)
	defer cancel()

	// The list comes before the state. An attempt that begins later writes behind lastSeq, so its chunks stay.
	files, lastSeq, err := k.cfg.Stream.List(ctx)
	if err != nil {
		return err
	}

	for portion := range slices.Chunk(files, sweepPortion) {
		found, err := k.candidates(ctx, portion)
		if err == nil && len(found) > 0 {
			err = k.remove(ctx, found, lastSeq)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// candidate is a file that a sweep may remove.
type candidate struct {
	file string
	// Those of its first chunk. They are zero before that is read.
	work   string
	upload filestream.Upload
}

// candidates returns the files that are not needed, as far as this node knows.
func (k *Keeper) candidates(ctx context.Context, files []string) ([]candidate, error) {
	found := make([]candidate, len(files))
	for n, file := range files {
		found[n].file = file
	}

	dropNeeded := func(state *projection.State) { found = k.unneeded(state, found) }
	if err := k.cfg.Scheduler.Look(dropNeeded); err != nil {
		return nil, err
	}

	for n := range found {
		first, err := k.cfg.Stream.Get(ctx, found[n].file, 0)
		if err != nil && !errors.Is(err, filestream.ErrGone) {
			return nil, err
		}
		found[n].work = first.Work
		found[n].upload = first.Upload
	}

	err := k.cfg.Scheduler.Look(dropNeeded)
	return found, err
}

// remove checks the candidates again with a strong read. A replaced leader would take new files for orphans.
func (k *Keeper) remove(ctx context.Context, found []candidate, lastSeq uint64) error {
	if err := k.cfg.Scheduler.StrongRead(ctx); err != nil {
		return err
	}
	if err := k.cfg.Scheduler.Read(ctx, func(state *projection.State) { found = k.unneeded(state, found) }); err != nil {
		return err
	}

	for _, c := range found {
		if err := k.cfg.Stream.Remove(ctx, c.file, lastSeq); err != nil {
			return err
		}
	}
	return nil
}

func (k *Keeper) unneeded(state *projection.State, all []candidate) []candidate {
	all = slices.DeleteFunc(all, func(c candidate) bool { return k.isNeeded(state, c) })
	if len(all) == 0 {
		return nil
	}

	files := make([]string, len(all))
	for n, c := range all {
		files[n] = c.file
	}

	uses := state.FileUses(files)
	return slices.DeleteFunc(all, func(c candidate) bool { return k.isUsed(state, c, uses[c.file]) })
}

// isUsed says that the data of a job keeps a file, or that an upload still waits for its item.
func (k *Keeper) isUsed(state *projection.State, c candidate, use projection.FileUse) bool {
	if command.IsUploadID(c.file) {
		return use.Open || time.Now().Before(k.uploadExpiry(state, c.upload, use))
	}
	return use.Open || use.Ended != 0 && time.Since(use.Ended.Std()) < k.cfg.Keep
}

// isNeeded says that the run which has attached a file keeps it.
func (k *Keeper) isNeeded(state *projection.State, c candidate) bool {
	job := ownerOf(state, c.file)

	switch {
	case state.Cluster().Held(): // an operator may have restored an old backup to get its files
		return true
	case job == nil:
	case job.File(c.file) == nil: // an upload, which only the open attempt can finish
		return job.Status == projection.Processing
	case !job.Status.Final(), time.Now().Before(k.expiry(*job.File(c.file))):
		return true
	}
	return c.work != "" && state.IsWorkOpen(c.work)
}

func (k *Keeper) expiry(file projection.File) time.Time { return file.Attached.Std().Add(k.cfg.Keep) }
