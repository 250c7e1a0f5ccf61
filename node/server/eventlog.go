package server

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/node/storage/replica"
)

const (
	// missingTimeout is how long the servers of a cluster may answer that there is no stream, or too few
	// servers, before the node gives up. An election takes less time.
	missingTimeout = 15 * time.Second
	// memberAppendTimeout bounds one attempt to append in a cluster. It is short, so that the node tries
	// again as soon as a new leader is elected. Repeating an append does no harm.
	memberAppendTimeout = 500 * time.Millisecond
)

// streams returns the names of the streams of events, output and files. The last may not exist: see filestream.IsAbsent.
func (c Config) streams() []string {
	return []string{eventlog.Prefix(c.Prefix).Stream(), wire.Prefix(c.Prefix).LogsStream(), filestream.Name(c.Prefix)}
}

// eventStream returns the settings of the event stream. external is nil if the node runs the NATS server.
func (c Config) eventStream(external *broker.External) eventstream.Config {
	cfg := eventstream.Config{Prefix: eventlog.Prefix(c.Prefix), Logger: c.Logger, Replicas: 1}
	if c.Cluster != nil {
		cfg.AppendTimeout, cfg.Replicas = memberAppendTimeout, replica.CopiesMin
	}
	if external != nil {
		cfg.Replicas = external.Replicas()
	}
	return cfg
}

// eventStream is the event stream of a node that starts.
type eventStream struct {
	node     Config
	cfg      eventstream.Config
	external *broker.External // nil if the node runs the NATS server
	conn     *nats.Conn
	dir      *datadir.Dir
	members  *membership.Cluster
	waits    waits

	log    *eventstream.Log // nil until open has found the stream
	cached *eventlog.Cached // log with the one cache of the node
}

// open opens the event stream, or creates it if there never was one. If the stream existed and is lost, it
// returns an error.
func (s *eventStream) open(ctx context.Context) (membership.Stream, error) {
	// This asks the leader, because this node's own state may lag. The first id that a member offered is that of
	// the stream.
	stream, err := s.members.IntendStream(ctx, ulid.Make().String())
	if err != nil {
		return stream, err
	}
	switch {
	case stream.Phase == membership.PhaseCreated:
	case stream.From != "":
		stream, err = waitFounder(ctx, s.members, stream, s.waits)
	default:
		err = s.create(ctx, "")
	}
	if err != nil {
		return stream, err
	}
	if stream.Phase == membership.PhaseCreated {
		stream.LowWater = max(stream.LowWater, 1) // the stream was created with its first message
	}
	begun := time.Now()
	return stream, s.waits.retry(ctx, "read the event stream", func() error {
		err := s.find(ctx, stream)
		if errors.Is(err, errStreamGone) && s.node.Cluster != nil && time.Since(begun) < missingTimeout {
			return eventstream.ErrNoStream // try again: a new leader may not know the stream yet
		}
		return err
	})
}

// create creates the event stream. See eventstream.Config for identity.
func (s *eventStream) create(ctx context.Context, identity string) error {
	if err := s.dir.RefuseEarlierReleases(); err != nil { // first, because a kill may follow
		return err
	}
	cfg := s.cfg
	cfg.Compress, cfg.Identity = s.mayCompress(), identity
	if identity != "" {
		cfg.FirstSeq = s.node.Restore.Manifest.FirstSeq
	}
	begun := time.Now()
	return s.waits.retry(ctx, "create the event stream", func() error {
		err := eventstream.Create(ctx, s.conn, cfg)
		if errors.Is(err, eventstream.ErrNoServers) && s.external != nil && time.Since(begun) > s.serversTimeout() {
			return finalError{fmt.Errorf("%w: start %d NATS servers with JetStream, or say --nats-replicas 1", err, cfg.Replicas)}
		}
		return err
	})
}

// serversTimeout is how long an external NATS may answer that it has too few servers. After the start of a cluster of
// version 2.10, its leader may learn of a server only from a heartbeat, up to 30 s later.
func (s *eventStream) serversTimeout() time.Duration {
	if strings.HasPrefix(s.conn.ConnectedServerVersion(), "2.10.") {
		return 3 * missingTimeout
	}
	return missingTimeout
}

// createOwn creates the event stream of a restore, with an identity. The error says if another one has its name.
func (s *eventStream) createOwn(ctx context.Context, identity string) error {
	if err := s.create(ctx, identity); err != nil {
		return err
	}
	return s.waits.retry(ctx, "read the event stream", func() error {
		log, err := eventstream.Open(ctx, s.conn, s.cfg)
		if err == nil && log.Identity() != identity {
			return finalError{fmt.Errorf("stream %s: %w: start again with another --prefix", s.place(), scheduler.ErrForeign)}
		}
		return err
	})
}

// hold appends the event after which nothing runs until an operator resumes. Two of them do no harm.
func (s *eventStream) hold(ctx context.Context, event eventlog.ClusterRestored) error {
	return s.waits.retry(ctx, "write to the event stream", func() error {
		log, err := eventstream.Open(ctx, s.conn, s.cfg)
		if err != nil {
			return err
		}
		info, err := log.Info(ctx)
		if err != nil {
			return err
		}
		if info.LastSeq == 0 {
			return finalError{fmt.Errorf("%s has no events, so it cannot start in recovery mode: leave --hold and --adopt out", s.place())}
		}
		id, body, err := scheduler.Restored(s.node.name(), time.Now(), event)
		if err != nil {
			return finalError{err}
		}
		return log.Append(ctx, s.node.name(), info.LastSeq, id, body)
	})
}

// errStreamGone says that the event stream existed, but NATS has none.
var errStreamGone = errors.New("the event stream existed and is gone")

// find sets the log, and checks that it has everything up to its low-water mark.
func (s *eventStream) find(ctx context.Context, stream membership.Stream) (err error) {
	if s.log == nil {
		s.log, err = eventstream.Open(ctx, s.conn, s.cfg)
	}
	if errors.Is(err, eventstream.ErrNoStream) {
		return fmt.Errorf("%w: %w: put stream %s, up to sequence %d or later, back into %s, or restore a backup on empty directories", eventlog.ErrDamaged, errStreamGone, stream.ID, stream.LowWater, s.place())
	}
	if err != nil {
		return err
	}
	if err := s.log.Integrity(ctx, stream.LowWater); err != nil { // the scheduler checks where it begins
		return fmt.Errorf("%w (they are in %s)", err, s.place())
	}
	if s.external == nil {
		return nil
	}
	info, err := s.log.Info(ctx)
	if err == nil && info.Replicas < s.cfg.Replicas { // nothing else checks this
		return fmt.Errorf("%w: stream %s has %d replicas and should have %d: give it those (nats stream edit), or say --nats-replicas %d", eventstream.ErrSettings, s.cfg.Prefix.Stream(), info.Replicas, s.cfg.Replicas, info.Replicas)
	}
	return err
}

// purge removes the messages before a sequence, unless a backup needs them.
func (s *eventStream) purge(ctx context.Context, before uint64) error {
	if err := backup.CheckIdle(ctx, s.conn, s.node.Prefix); err != nil {
		return err
	}
	return s.log.Purge(ctx, before)
}

// mayCompress says whether the NATS server may compress the event stream. Members of a cluster would lose events after a
// kill: see "Compression" in eventlog/DESIGN.md.
func (s *eventStream) mayCompress() bool { return s.node.Cluster == nil }

// prepare readies the data directory of an earlier release for what this one writes, and holds a copied one. The server
// compresses new events from its next start on.
func (s *eventStream) prepare(ctx context.Context, stream membership.Stream) error {
	err := s.dir.RefuseEarlierReleases()
	if err == nil && s.mayCompress() && !s.log.Compressed() {
		err = s.log.Compress(ctx)
	}
	if err != nil || !s.node.Hold {
		return err
	}
	return s.hold(ctx, eventlog.ClusterRestored{Stream: stream.ID, Reason: eventlog.RestoredFromCopy})
}

// place says where the stream is, for the operator who repairs it.
func (s *eventStream) place() string {
	if s.external == nil {
		return s.dir.Store()
	}
	return fmt.Sprintf("%s at %s", s.cfg.Prefix.Stream(), s.external.ClientURL())
}

// explainForeign adds to an error what to do if the stream on an external NATS belongs to another Belfry.
func (s *eventStream) explainForeign(err error) error {
	if s.external == nil || !errors.Is(err, scheduler.ErrForeign) {
		return err
	}
	return fmt.Errorf("stream %s: %w: choose another --prefix, give the --data that it was made with, or, if that is lost, add --adopt", s.place(), scheduler.ErrForeign)
}

// scrub reads the whole event stream of an external NATS once, and returns an error if that is damaged. Its server notices a
// damaged message only when it reads it. With an embedded server, the node reads the files before the server starts.
func (s *eventStream) scrub(ctx context.Context) error {
	conn, err := s.external.NodeConn("scrub") // a separate connection, so that other messages need not wait
	if err != nil {
		s.cfg.Logger.Warn("the event log could not be checked after the start: damaged events will show only when they are read", "error", err)
		return nil
	}
	defer conn.Close()
	log, err := eventstream.Open(ctx, conn, s.cfg)
	if err == nil {
		_, err = log.Scrub(ctx, 1)
	}
	if errors.Is(err, eventlog.ErrDamaged) {
		return err
	}
	if err != nil && ctx.Err() == nil {
		s.cfg.Logger.Warn("the event log could not be checked to its end after the start: damaged events will show only when they are read", "error", err)
	}
	return nil
}
