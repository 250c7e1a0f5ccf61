package replica

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// The numbers of copies of each stream: three survive the loss of one, and five the loss of two.
const (
	CopiesMin = 3
	copiesMax = 5
)

// Copies returns how many copies of each stream a cluster of so many nodes keeps.
func Copies(nodes int) int {
	if nodes < copiesMax {
		return CopiesMin
	}
	return copiesMax
}

// checkPause is the pause between two checks of the other members' copies.
const checkPause = 250 * time.Millisecond

// Reasons for moving a copy aside. They become part of the folder's new name.
const (
	damaged  = "damaged"
	diverged = "parted"
)

// Config describes a member and its event stream. All fields are required.
type Config struct {
	// Name of this member.
	Name string
	Dir  *datadir.Dir
	// Stream is the name of the event stream.
	Stream string
	// Waiting is called with what the start waits for, and with "" when it goes on.
	Waiting func(what string)
	Logger  *slog.Logger
}

// Replica is this member's copy of the event stream. It is safe for concurrent use.
type Replica struct {
	cfg    Config
	found  atomic.Pointer[membership.Copy] // in the files, before the server started
	server atomic.Pointer[broker.Streams]
}

// New returns a replica whose files have not been read yet.
func New(cfg Config) *Replica {
	r := &Replica{cfg: cfg}
	r.found.Store(&membership.Copy{Reading: true})
	return r
}

// Status returns the state of the copy, for the other members.
func (r *Replica) Status() membership.Copy {
	found, server := *r.found.Load(), r.server.Load()
	if server == nil {
		return found
	}
	running, err := server.Replica(r.cfg.Stream)
	if err == nil && running.Current && !running.Exists {
		found = membership.Copy{} // other members have the copies now
	}
	return membership.Copy{
		Last: max(running.LastSeq, found.Last), Log: cmp.Or(running.Group, found.Log), Entry: max(running.Entry, found.Entry),
		Held: max(running.Held, found.Held), Agreed: max(running.Entry, found.Agreed), Running: true, Current: err == nil && running.Current,
	}
}

// Serve sets the streams of the running server, which has the copy from now on.
func (r *Replica) Serve(server *broker.Streams) { r.server.Store(server) }

// Check returns an error if the running server lacks events between its first and its last one. The
// next start finds the damage in the files.
func (r *Replica) Check() error {
	server := r.server.Load()
	if server == nil {
		return nil
	}
	running, err := server.Replica(r.cfg.Stream)
	if err != nil || !running.Exists || running.Whole {
		return nil //nolint:nilerr // a server that is stopping cannot describe its copy
	}
	return fmt.Errorf("%w: this node's copy is missing the events before sequence %d: start the node again, so that it gets a new copy from the others", eventlog.ErrDamaged, running.LastSeq)
}

// purged stands for the id of an event that a cut has removed.
const purged = "purged"

// Event returns an id of the event that this copy has at a sequence, or "" if it has none yet.
func (r *Replica) Event(seq uint64) string {
	body, err := blocks.Message(broker.StreamDir(r.cfg.Dir.Store(), r.cfg.Stream), seq)
	if errors.Is(err, blocks.ErrPurged) {
		return purged
	} else if err != nil {
		return ""
	}
	sum := sha256.Sum256(body)
	return hex.EncodeToString(sum[:8])
}

// Prepare returns when the NATS server may start: at once if there is no event stream yet. If this copy cannot
// be used, Prepare waits until the other members have all events, and moves the copy aside. Until then it changes
// nothing, and reports what it waits for.
func (r *Replica) Prepare(ctx context.Context, members *membership.Cluster) error {
	stream, err := members.IntendStream(ctx, ulid.Make().String())
	if err != nil || stream.Phase != membership.PhaseCreated {
		return err
	}
	found, err := r.read(ctx, members.Progress(), members.State().StreamLog())
	if err != nil {
		return err
	}
	r.found.Store(&found)
	fault, reason := found.Fault, damaged
	if fault == "" {
		if fault, err = r.compareHistory(ctx, members, found.Last); err != nil || fault == "" {
			return err
		}
		if found.Last > 0 {
			reason = diverged
		}
		r.found.Store(&membership.Copy{Fault: fault}) // without its sequence, which the others need not reach
	}
	if err := r.waitForOthers(ctx, members, fault); err != nil {
		return err
	}
	return r.moveAside(reason, fault)
}

// moveAside makes room for a new copy, and tells the operator what to do with the old one.
func (r *Replica) moveAside(reason, fault string) error {
	store := r.cfg.Dir.Store()
	aside, err := datadir.MoveAside(store, store, reason)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return datadir.Explain(err, r.cfg.Dir.Path)
	}
	log := r.cfg.Logger.With("cause", fault, "old", aside)
	if reason == diverged {
		log.Warn("this node's copy of the event stream has events that the other nodes lack, and it gets their copy: keep the old one",
			"do", fmt.Sprintf(`to get at those events, stop this node for a moment; run "belfry backup FILE --data %s"`, aside))
	} else {
		log.Warn("this node's copy of the event stream cannot be used, so it gets a new one from the other nodes: delete the old one when this node is ready")
	}
	r.found.Store(&membership.Copy{Fault: "it is being filled by the other nodes"})
	return nil
}

// read reads the files of the copy. If a new copy would help, it returns the problem in Copy.Fault.
// It returns other problems, such as a file without read permission, as an error. log is that of the others' copies.
func (r *Replica) read(ctx context.Context, had membership.Progress, log string) (result membership.Copy, err error) {
	dir := r.cfg.Dir
	if err := dir.CheckCopy(r.cfg.Logger); err != nil {
		return result, err
	}
	// The members note a new copy only some seconds later. Without its log, it could not be compared with the others.
	files, log := broker.StreamDir(dir.Store(), r.cfg.Stream), cmp.Or(had.Log, log)
	found, err := blocks.ReadReplica(ctx, files, log)
	if had.Log == "" && errors.Is(err, fs.ErrNotExist) {
		log = ""
		found, err = blocks.ReadReplica(ctx, files, log)
	}
	result = membership.Copy{Last: found.LastSeq, Log: log, Entry: found.Entry, Held: found.Entry, Agreed: found.Agreed}
	switch fault := new(blocks.Fault); {
	case errors.As(err, &fault) && fault.File == files && had.Log == "":
		return result, nil // the member has never had a copy
	case errors.As(err, &fault) && datadir.IsDamage(fault):
		result.Fault = fault.Error()
	case errors.As(err, &fault):
		return result, datadir.Explain(fault, dir.Path)
	case err != nil:
		return result, err
	case found.Entry < had.Entry:
		result.Fault = fmt.Sprintf("%s was replaced with an older copy: its log ends at entry %d and had reached %d", dir.Store(), found.Entry, had.Entry)
	}
	return result, nil
}

// waitForOthers returns when this member may discard its copy.
func (r *Replica) waitForOthers(ctx context.Context, members *membership.Cluster, fault string) error {
	// Each check compares with the one before: enough members must now have what any member had then.
	last, advice := r.compare(ctx, members).last(), ""
	return clock.Until(ctx, checkPause, func() (bool, error) {
		c := r.compare(ctx, members)
		if c.mayDiscard(last) {
			return true, nil
		}
		last = c.last()
		if now := c.advice(); now != advice {
			advice = now
			level := slog.LevelWarn
			if c.mostAreBad() {
				level = slog.LevelError
			}
			r.cfg.Logger.Log(ctx, level, "this node's copy of the event stream cannot be used; it was not changed", "cause", fault, "do", advice)
			r.cfg.Waiting(fault + ": " + advice)
		}
		return false, nil
	})
}

// TellDamage watches the copies until ctx ends. If most of them cannot be used, it tells the operator
// what to do.
func (r *Replica) TellDamage(ctx context.Context, members *membership.Cluster) {
	advice := ""
	_ = clock.Until(ctx, checkPause, func() (bool, error) {
		c := r.compare(ctx, members)
		if now := c.advice(); now != advice && c.mostAreBad() {
			advice = now
			r.cfg.Logger.Error("most copies of the event stream cannot be used; they were not changed", "do", advice)
			r.cfg.Waiting(advice)
		}
		return false, nil
	})
}
