package broker

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/clock"
)

// jetstreamDir is the server's folder in the store.
const jetstreamDir = "jetstream"

// StreamDir returns the folder of a stream's files. store is Config.StoreDir.
func StreamDir(store, stream string) string {
	return filepath.Join(store, jetstreamDir, accountNode, "streams", stream)
}

// pollEvery is how often to check something that the server does not announce.
const pollEvery = 20 * time.Millisecond

// ErrNotStoring says that the server no longer stores streams: see Streams.Stores.
var ErrNotStoring = errors.New("the nats server no longer stores streams")

// Streams are the streams on a server.
type Streams struct {
	cfg    Config
	server serverHandle
	local  *local
	peers  *Peers
}

// Stores tells whether the server stores streams. A member of a cluster stops storing them when its disk
// is full or read-only, until its next start. It also stops when the cluster has removed it.
func (s *Streams) Stores() bool {
	return serverOf(s.server).JetStreamEnabled() || s.local.reopening.Load()
}

func (s *Streams) storeError() error {
	if s.Stores() {
		return nil
	}
	return ErrNotStoring
}

// Keep makes a server that was started with Cluster.Joining store streams from now on. It returns when
// the server has joined the others, and JetStream has a leader.
func (s *Streams) Keep(ctx context.Context) error {
	if !s.cfg.joining() || s.Stores() {
		return nil
	}
	if err := s.enable(); err != nil {
		return err
	}
	return s.WaitCluster(ctx)
}

// WaitCluster returns when a majority of the servers has elected a JetStream leader, and this server has
// caught up with it. The error is ErrNotStoring if this server does not store streams.
func (s *Streams) WaitCluster(ctx context.Context) error {
	err := clock.Until(ctx, pollEvery, func() (bool, error) {
		if s.peers.Leader() != "" && serverOf(s.server).JetStreamIsCurrent() {
			return true, nil
		}
		return false, s.storeError()
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("the nats servers of the cluster have no leader: see that the others run, and their --cluster-addr: %w", err)
	}
	return err
}

// WaitCurrent returns when this server's replicas of the streams have everything that their leaders
// have. The error is ErrNotStoring if this server does not store streams.
func (s *Streams) WaitCurrent(ctx context.Context, streams ...string) error {
	if s.cfg.Cluster == nil {
		return nil
	}
	for _, stream := range streams {
		err := clock.Until(ctx, pollEvery, func() (bool, error) {
			replica, exists, err := findStream(s, stream)
			if err = errors.Join(s.storeError(), err); err != nil {
				return false, err
			}
			// Without a leader, a replica does not know yet what it lacks.
			return !exists || replica.Cluster.Leader != "" && serverOf(s.server).JetStreamIsStreamCurrent(accountNode, stream), nil
		})
		if err != nil {
			return fmt.Errorf("this nats server did not catch up with stream %s: %w", stream, err)
		}
	}
	return nil
}

// StepDown transfers the leadership of the streams and of JetStream, and returns when other servers
// lead or ctx ends. Without it, requests to the stopped leader would be lost. It ignores streams that
// this server does not know.
func (s *Streams) StepDown(ctx context.Context, streams ...string) error {
	if s.cfg.Cluster == nil {
		return nil
	}
	// Each attempt checks all streams again, because the others may elect this server again.
	err := clock.Until(ctx, pollEvery, func() (done bool, err error) {
		done = true
		for _, name := range streams {
			stream, exists, err := findStream(s, name)
			if err == nil && exists && stream.Cluster.Leader == s.cfg.Name {
				err = serverOf(s.server).JetStreamStepdownStream(accountNode, name)
			}
			if err != nil {
				return false, err
			}
			done = done && (!exists || stream.Cluster.Leader != "" && stream.Cluster.Leader != s.cfg.Name)
		}
		if serverOf(s.server).JetStreamIsLeader() {
			_ = s.peers.ask(ctx, server.JSApiLeaderStepDown, nil) // the next attempt checks the result
			return false, nil
		}
		leader := s.peers.Leader()
		return done && leader != "" && leader != s.cfg.Name, nil
	})
	if err != nil {
		return fmt.Errorf("transfer the leadership of this nats server: %w", err)
	}
	return nil
}

// Reopen closes all streams of a single server and opens them again. After its disk was full, a stream
// stores nothing until then, even if there is room again. Reopen calls check while the files are closed.
// If check returns an error, they stay closed.
//
// Reopen disconnects the connections in this process. Otherwise they could get the answer "stream not
// found" while the server opens the streams, and the node would take the stream for lost.
func (s *Streams) Reopen(check func() error) error {
	s.local.reopening.Store(true)
	defer s.local.reopening.Store(false)
	s.local.open.reconnectAll()
	if err := serverOf(s.server).ShutdownJetStream(); err != nil {
		return fmt.Errorf("close the streams in %s: %w", s.cfg.StoreDir, err)
	}
	if err := check(); err != nil {
		return err
	}
	return s.enable()
}

// enable starts JetStream with the settings of options.
func (s *Streams) enable() error {
	if err := prepare(s.cfg.StoreDir); err != nil {
		return err
	}
	err := serverOf(s.server).EnableJetStream(&server.JetStreamConfig{
		StoreDir: s.cfg.StoreDir, SyncAlways: true, SyncInterval: s.cfg.PingEvery, Strict: true, CompressOK: true,
		MaxMemory: memoryBytesMax, MaxStore: storeBytesMax,
	})
	if err != nil {
		return fmt.Errorf("open the streams in %s: %w", s.cfg.StoreDir, err)
	}
	return nil
}

// prepare completes in the files of the streams what a crash has interrupted, and the server would not understand.
func prepare(store string) error {
	folder := filepath.Dir(StreamDir(store, "any"))
	streams, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, stream := range streams {
		dir := filepath.Join(folder, stream.Name())
		if err := errors.Join(blocks.FinishSettings(dir), blocks.UnpackNewest(dir)); err != nil {
			return fmt.Errorf("prepare a stream: %w", err)
		}
	}
	return nil
}
