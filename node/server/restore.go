package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

// answerTimeout is how long a Belfry may take to show that it runs.
const answerTimeout = 5 * time.Second

// Restore makes cfg.DataDir the data directory of a single node with all that cfg.Restore has. The directory must be empty,
// or have an unfinished restore of the same backup. No node starts there before Restore has returned nil.
func Restore(ctx context.Context, cfg Config) error {
	cfg.DontListen, cfg.NoExec = true, true
	cfg.App = python.AppConfig{}
	n, err := New(cfg)
	if err != nil {
		return err
	}
	// The start folds all events, and the stop saves the state. So the backup is proven, and the next start is fast.
	if err := errors.Join(n.Start(ctx), n.Stop(context.WithoutCancel(ctx))); err != nil {
		return err
	}
	dir, err := datadir.OpenExisting(cfg.DataDir, "--data")
	if err != nil {
		return err
	}
	return errors.Join(dir.FinishRestore(), dir.Close())
}

// origin returns Identity.Origin of a node that begins with the events of a former Belfry, or "".
func (c Config) origin() string {
	switch {
	case c.Restore != nil:
		return c.Restore.Sum
	case c.Cluster != nil && c.Cluster.Adopt:
		return eventlog.RestoredByAdoption
	}
	return ""
}

// checkOrigin keeps a new Belfry from taking the streams of another one on an external NATS by mistake. Once its cluster has
// formed, the streams may be its own.
func (n *Node) checkOrigin(ctx context.Context) error {
	if n.external == nil || n.dir.Identity.Restoring == "" || n.dir.Identity.Member {
		return nil
	}
	conn, err := n.external.CallerConn("restore")
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	for _, name := range n.cfg.streams() {
		switch _, err := js.Stream(ctx, name); {
		case errors.Is(err, jetstream.ErrStreamNotFound) && n.cfg.Restore != nil:
		case errors.Is(err, jetstream.ErrStreamNotFound):
			return fmt.Errorf("there is no stream %s at %s to adopt: check --nats and --prefix, or use --restore", name, n.external.ClientURL())
		case err != nil:
			return err
		case n.cfg.Restore != nil:
			return fmt.Errorf("stream %s at %s exists, and a restore replaces nothing: choose another --prefix, or use --adopt to continue with its events", name, n.external.ClientURL())
		default:
			return n.checkAbandoned(conn)
		}
	}
	return nil
}

// checkAbandoned returns an error if a Belfry answers on the external NATS. An adoption would end its nodes.
func (n *Node) checkAbandoned(conn *nats.Conn) error {
	_, err := conn.Request(api.SubjectPrefix(n.cfg.Prefix).Subject(api.Admin, "cluster", "status"), []byte("{}"), answerTimeout)
	if errors.Is(err, nats.ErrNoResponders) {
		return nil
	}
	return fmt.Errorf("a Belfry runs on stream %s at %s: stop its nodes before you adopt it, or join them with --join alone", n.cfg.streams()[0], n.external.ClientURL())
}

// bringStream gives the new Belfry its events, if it begins with those of a former one. The other members wait until then.
// It may be interrupted at any moment, and goes on at the next start.
func (n *Node) bringStream(ctx context.Context) error {
	if n.cfg.Restore != nil {
		defer n.cfg.Restore.Close() //nolint:errcheck // it is only read
	}
	id := n.dir.Identity.Restoring
	if id == "" {
		return nil
	}
	stream, err := n.members.IntendStream(ctx, id)
	if err != nil {
		return err
	}
	if stream.Phase != membership.PhaseCreated {
		if err := n.bringEvents(ctx, id); err != nil {
			return err
		}
		if err := n.members.StreamCreated(ctx, id); err != nil {
			return err
		}
		n.cfg.Logger.Info("the new event stream is complete", "stream", id)
	}
	if n.cfg.Cluster == nil {
		return nil // its files are not on the disk yet: see Restore
	}
	return n.dir.FinishRestore()
}

func (n *Node) bringEvents(ctx context.Context, id string) error {
	file := n.cfg.Restore
	if file == nil {
		if err := n.checkAbandoned(n.conn); err != nil { // again, since the other members may have taken long
			return err
		}
		return n.events.hold(ctx, eventlog.ClusterRestored{Stream: id, Reason: eventlog.RestoredByAdoption})
	}
	n.cfg.Logger.Info("restoring the backup", "taken", file.Manifest.Time, "seq", file.Manifest.LastSeq)
	if err := n.events.createOwn(ctx, "restored as "+id); err != nil {
		return err
	}
	if _, err := n.startOutput(ctx); err != nil {
		return err
	}
	if err := n.prepareRestoredFiles(ctx); err != nil {
		return err
	}
	for _, kind := range file.Manifest.Streams() {
		if err := n.fill(ctx, kind); err != nil {
			return n.storage.Explain(fmt.Errorf("the %s cannot be stored (%w): make room on the disk, and run the command again", kind, err))
		}
	}
	if id == file.Manifest.Stream {
		return nil // it is the same Belfry: see InitCluster
	}
	return n.events.hold(ctx, eventlog.ClusterRestored{Stream: id, Reason: eventlog.RestoredFromBackup, BackupTime: file.Manifest.Time})
}

// prepareRestoredFiles creates the stream of files, if the backup has some.
func (n *Node) prepareRestoredFiles(ctx context.Context) error {
	if !slices.Contains(n.cfg.Restore.Manifest.Streams(), api.BackupFiles) {
		return nil
	}

	js, err := jetstream.New(n.conn)
	if err != nil {
		return err
	}

	files := filestream.New(js, n.cfg.Prefix)
	return n.waits.retry(ctx, "create the stream of files", func() error { return files.Create(ctx) })
}

// fill restores one stream, and tells each tenth of it. In a cluster it goes on after elections.
func (n *Node) fill(ctx context.Context, kind string) error {
	defer n.phase.Waiting("")
	told := uint64(0)
	return clock.Backoff(ctx, retryPause, answerTimeout, func() (bool, error) {
		err := n.cfg.Restore.Fill(ctx, n.conn, n.cfg.Prefix, kind, func(done, total uint64) {
			if tenths := 10 * done / max(total, 1); tenths > told {
				told = tenths
				step := fmt.Sprintf("%d0 %% of the %s", tenths, kind)
				n.cfg.Logger.Info("the restore goes on", "step", step)
				n.phase.Waiting("the restore has reached " + step)
			}
		})
		if err == nil || n.cfg.Cluster == nil || ctx.Err() != nil || n.storage.Err() != nil {
			return true, err
		}
		n.cfg.Logger.Warn("the NATS servers have not stored a part of the backup: trying again", "error", err)
		return false, nil
	})
}

// newStreamID returns Identity.Restoring for an empty directory.
func (c Config) newStreamID() string {
	if c.origin() == "" {
		return ""
	}
	return ulid.Make().String()
}
