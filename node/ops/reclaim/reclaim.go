package reclaim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/output"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/node/storage/prepared"
	"github.com/belfryhq/belfry/projection"
)

const (
	// requestMax bounds one step that asks NATS.
	requestMax = 5 * time.Second
	// warnAfter is for how long the steps may fail before the log says why. Most wait only for another member.
	warnAfter = time.Minute
)

// Config has the parts of a node that hold history.
type Config struct {
	Node      string
	Dir       *datadir.Dir
	Scheduler *scheduler.Scheduler
	Log       eventlog.Log
	Output    *output.Stream
	// Streams is nil with an external NATS.
	Streams                   *broker.Streams
	EventStream, OutputStream string
	// Files has the files of runs, in FileStream; it may be nil. FileSweeper removes those of pruned runs.
	Files       *filestream.Stream
	FileStream  string
	FileSweeper interface{ Sweep(context.Context) error }
	// Erased gets the request of the last erasure that is complete in this node's files.
	Erased *atomic.Uint64
	// Every is how often the node looks for work.
	Every  time.Duration
	Logger *slog.Logger
}

// Reclaimer does one node's part.
type Reclaimer struct {
	cfg          Config
	rewritten    uint64        // the cut after which the store was written again
	outputErased outputErasure // for which the output is known to be purged
	expiredCut   uint64
	raftLogs     map[raftLog]broker.Replica

	filesErased      uint64 // the mark for which the files of runs are known to be rewritten
	filesAbsentAt    uint64 // the mark for which they had no stream at filesLooked
	filesLooked      time.Time
	residueRewritten time.Time
}

// outputErasure is an erasure's mark, and the sequence that its purge of the output must reach.
type outputErasure struct{ mark, upTo uint64 }

// raftLog is a stream's Raft log at the time of an erasure.
type raftLog struct {
	group   string
	erasure uint64
}

// New returns the Reclaimer of a node whose scheduler has started.
func New(cfg Config) *Reclaimer {
	r := &Reclaimer{cfg: cfg, raftLogs: map[raftLog]broker.Replica{}}
	var erased uint64
	noted, _ := os.ReadFile(cfg.Dir.Join(datadir.ReclaimedFile)) // without it, the node does its part again
	_, _ = fmt.Sscan(string(noted), &r.rewritten, &erased)
	cfg.Erased.Store(erased)
	return r
}

// Run works until ctx ends.
func (r *Reclaimer) Run(ctx context.Context) {
	quiet := time.Now()
	for clock.Tick(ctx, r.cfg.Every) {
		if err := r.runOnce(ctx); err == nil {
			quiet = time.Now()
		} else if ctx.Err() == nil && time.Since(quiet) > warnAfter {
			r.cfg.Logger.Warn("this node's files still have history that was cut: trying again", "error", err)
			quiet = time.Now().Add(10 * warnAfter)
		}
	}
}

func (r *Reclaimer) runOnce(ctx context.Context) error {
	var h projection.History
	var held bool
	if err := r.cfg.Scheduler.Look(func(st *projection.State) { h, held = *st.History(), st.Cluster().Held() }); err != nil {
		return err
	}
	var ofLeader error
	if r.cfg.Scheduler.Leader() == r.cfg.Node {
		ofLeader = errors.Join(r.removeOutput(ctx, h, held), r.eraseRunFiles(ctx, h, held))
	}
	if r.rewritten != h.Cleared {
		if err := r.cfg.Scheduler.RewriteStore(ctx); err != nil {
			return err
		}
		r.rewritten = h.Cleared
		_ = r.note(r.cfg.Erased.Load()) // else the next start writes the store once more
	}
	if r.cfg.Erased.Load() == h.Asked || h.Erased < h.Asked || h.Cleared < h.Erased {
		return ofLeader
	}
	if err := r.finishErasure(ctx, h); err != nil {
		return cmp.Or(ofLeader, err)
	}
	r.cfg.Erased.Store(h.Asked)
	r.cfg.Logger.Info("the erasure is complete on this node", "seq", h.Asked)
	return nil
}

func (r *Reclaimer) note(erased uint64) error {
	return r.cfg.Dir.Replace(datadir.ReclaimedFile, fmt.Appendln(nil, r.rewritten, erased))
}

func (r *Reclaimer) removeOutput(ctx context.Context, h projection.History, held bool) error {
	ctx, cancel := context.WithTimeout(ctx, requestMax)
	defer cancel()
	if err := r.eraseOutput(ctx, h); err != nil {
		return err
	}

	if held || h.First.Seq == r.expiredCut {
		return nil
	}
	// The stream's own age limit would follow a clock that jumps ahead. The beginning of history does not. And the id of a
	// run that has ended with history is free again: its next run must not show this output.
	err := r.cfg.Output.Expire(ctx, h.First.Time.Std())
	if err == nil {
		r.expiredCut = h.First.Seq
	}
	return err
}

// eraseOutput purges at an erasure's mark, not at its cut: runs that begin in between stay, and keep their output. Until the
// cut, it purges again if an executor that was away has sent output meanwhile.
func (r *Reclaimer) eraseOutput(ctx context.Context, h projection.History) error {
	erasure := outputErasure{mark: h.Erasure.Seq}
	underWay := h.Erased < erasure.mark
	if !underWay && erasure.mark == r.outputErased.mark {
		return nil
	}

	upTo, err := r.cfg.Scheduler.ErasedOutput(ctx, erasure.mark)
	if err != nil {
		return err
	}

	restoredAfter := h.Erasure.Time
	if underWay {
		erasure.upTo = upTo
		restoredAfter = projection.Never // no clock may spare the output
	}
	if erasure == r.outputErased {
		return nil
	}

	if err := r.cfg.Output.EraseUpTo(ctx, erasure.mark, erasure.upTo, restoredAfter.Std()); err != nil {
		return err
	}
	r.outputErased = erasure
	return nil
}

// finishErasure is an error while the streams still have something from before the request.
func (r *Reclaimer) finishErasure(ctx context.Context, h projection.History) error {
	if err := r.checkRunFiles(ctx, h); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, requestMax)
	defer cancel()
	events, err := r.cfg.Log.Info(ctx)
	if err != nil {
		return err
	}
	mark, printed, err := r.cfg.Output.Erased(ctx)
	if err != nil {
		return err
	}
	if events.FirstSeq < h.Erased || mark < h.Asked {
		return errors.New("the leader has not purged the streams yet")
	}
	if r.cfg.Streams != nil {
		if err := r.cleanFiles(ctx, h.Asked, printed); err != nil {
			return err
		}
	}
	if err := r.cfg.Dir.RemoveSnapshot(); err != nil {
		return err
	}
	if err := prepared.Discard(r.cfg.Dir.Join(datadir.StoreDir)); err != nil {
		return err
	}
	return r.note(h.Asked)
}

// cleanFiles is an error while this node's copies of the streams, or their Raft logs, have erased events or output.
func (r *Reclaimer) cleanFiles(ctx context.Context, erasure, printed uint64) error {
	err := r.cfg.Streams.CheckPurged(ctx, r.cfg.OutputStream, printed)
	if errors.Is(err, broker.ErrResidue) { // in a cluster, output that was on its way has outlived the purge, and so has its block
		return cmp.Or(r.cfg.Output.Purge(ctx), err)
	}
	if err = cmp.Or(err, r.cfg.Streams.CheckPurged(ctx, r.cfg.EventStream, erasure)); err != nil {
		return err
	}
	return cmp.Or(r.purgeRaftLog(ctx, r.cfg.EventStream, erasure), r.purgeRaftLog(ctx, r.cfg.OutputStream, erasure))
}

// purgeRaftLog removes the entries that a stream's Raft log had at the first call. The copy is purged, so later ones are newer.
func (r *Reclaimer) purgeRaftLog(ctx context.Context, stream string, erasure uint64) error {
	replica, err := r.cfg.Streams.Replica(stream)
	if err != nil || replica.Group == "" {
		return err
	}
	log := raftLog{replica.Group, erasure}
	if r.raftLogs[log].Held == 0 {
		r.raftLogs[log] = replica
	}
	return r.cfg.Streams.PurgeRaftLog(ctx, stream, r.raftLogs[log])
}
