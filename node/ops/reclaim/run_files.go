package reclaim

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
)

// filesPause is the least time between two looks for a missing stream of files, and between two rewrites for a residue.
const filesPause = time.Minute

// eraseRunFiles is the leader's part. It follows the erasure's cut, after which a sweep finds the files without their runs.
func (r *Reclaimer) eraseRunFiles(ctx context.Context, h projection.History, held bool) error {
	if r.cfg.Files == nil || h.Erased == r.filesErased || h.Cleared < h.Erased {
		return nil
	}
	if h.Erased == r.filesAbsentAt && time.Since(r.filesLooked) < filesPause {
		return nil
	}

	mark, _, err := r.cfg.Files.Rewritten(ctx)
	switch {
	case filestream.IsAbsent(r.cfg.FileStream, err): // a member that is down may find it later, and then waits for the mark
		r.filesAbsentAt = h.Erased
		r.filesLooked = time.Now()
		return nil
	case err != nil:
		return err
	case mark >= h.Erased:
		r.filesErased = h.Erased
		return nil
	case held:
		return errors.New("files of runs are not erased in recovery mode")
	}

	if err := r.cfg.FileSweeper.Sweep(ctx); err != nil {
		return err
	}
	return r.cfg.Files.Rewrite(ctx, h.Erased)
}

// checkRunFiles is an error while this node's copy of the stream, or its Raft log, may have erased files.
func (r *Reclaimer) checkRunFiles(ctx context.Context, h projection.History) error {
	if r.cfg.Files == nil {
		return nil
	}

	mark, last, err := r.cfg.Files.Rewritten(ctx)
	switch {
	case filestream.IsAbsent(r.cfg.FileStream, err):
		return nil
	case err != nil:
		return err
	case mark < h.Erased:
		return errors.New("the leader has not erased the files of runs yet")
	case r.cfg.Streams == nil:
		return nil
	}

	err = r.cfg.Streams.CheckPurged(ctx, r.cfg.FileStream, last)
	if errors.Is(err, broker.ErrResidue) && time.Since(r.residueRewritten) > filesPause { // this copy has missed the padding
		failed := r.cfg.Files.Rewrite(ctx, mark)
		r.residueRewritten = time.Now()
		return cmp.Or(failed, err)
	}
	if err != nil {
		return err
	}
	return r.purgeRaftLog(ctx, r.cfg.FileStream, h.Asked)
}
