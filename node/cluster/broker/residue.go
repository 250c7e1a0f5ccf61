package broker

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/belfryhq/belfry/eventlog/blocks"
)

// ErrResidue says that a server has purged messages, but keeps their block for newer ones.
var ErrResidue = errors.New("a block still has purged messages")

// CheckPurged is an error while this server's files of a stream have a message up to a sequence, or may yet get one.
func (s *Streams) CheckPurged(ctx context.Context, stream string, last uint64) error {
	found, exists, err := findStream(s, stream)
	if err != nil {
		return err
	}
	if exists && last != 0 && found.State.FirstSeq <= last {
		return fmt.Errorf("this node's copy of %s is not purged yet", stream)
	}
	dir := StreamDir(s.cfg.StoreDir, stream)
	if left, _ := filepath.Glob(filepath.Join(dir, "__*msgs__")); len(left) > 0 { // the server removes these in the background
		return fmt.Errorf("the purge of %s has not removed its files yet", stream)
	}
	return checkPurged(ctx, dir, last)
}

// PurgeRaftLog removes what this server's Raft log of a stream has applied: it has copies of the messages. It is an error
// while the files still have an entry up to Replica.Held. A log without newer entries loses all its blocks. A busy one
// loses a block when that is full, so call it again.
func (s *Streams) PurgeRaftLog(ctx context.Context, stream string, r Replica) error {
	dir := filepath.Join(s.cfg.StoreDir, jetstreamDir, accountSystem, "_js_", r.Group)
	if r.Held == 0 {
		return fmt.Errorf("the Raft group of %s has not started", stream)
	}
	if checkPurged(ctx, dir, r.Held) == nil {
		return nil
	}
	refused := serverOf(s.server).JetStreamSnapshotStream(accountNode, stream) // also if nothing is new: the files decide
	if err := checkPurged(ctx, dir, r.Held); err != nil {
		return errors.Join(err, refused)
	}
	return nil
}

func checkPurged(ctx context.Context, dir string, last uint64) error {
	newer := errors.New("the first message is newer")
	err := blocks.Salvage(ctx, dir, func(m blocks.Stored) error {
		if m.Seq > last {
			return newer
		}
		return fmt.Errorf("%w: %s begins at sequence %d", ErrResidue, dir, m.Seq)
	})
	if errors.Is(err, newer) {
		return nil
	}
	return err
}
