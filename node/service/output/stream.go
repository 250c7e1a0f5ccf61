package output

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/query"
)

// Limits of the stream. When it is full, the oldest output is deleted.
const (
	ageMax = 7 * 24 * time.Hour
	// BytesMax is the size of the stream. On a single node it is at most one diskShare-th of the disk.
	BytesMax  = 1 << 30
	diskShare = 8
)

const (
	// openTimeout bounds one attempt to make the stream. openPause is the pause between two
	// attempts.
	openTimeout = 2 * time.Second
	openPause   = time.Second
	// openWait is how long the start of a node waits for the stream.
	openWait = 10 * time.Second
)

// Config says where the output is kept.
type Config struct {
	Prefix   wire.Prefix
	Replicas int
	// KeepReplicas leaves a stream that exists with the replicas that it has: the cluster's leader sets their number.
	KeepReplicas bool
	// Capacity is the size of the disk, or what the NATS account may hold, in bytes.
	Capacity int64
	Logger   *slog.Logger
}

// Stream keeps the output of functions.
type Stream struct {
	cfg       Config
	js        jetstream.JetStream
	ready     chan struct{} // closed when stream is set
	stream    jetstream.Stream
	followers followers
	executors executors
	indexes   checkpointIndexes

	life          *lifecycle.Life
	startConsumer func() // once
}

// errNotReady says that the stream does not exist yet.
var errNotReady = errors.New("the output of runs is not kept yet: see the node's log")

// Start makes the stream, or brings its limits up to date. The node works without it, so Start
// returns after 10 s at the latest, and goes on trying until Stop.
func Start(ctx context.Context, js jetstream.JetStream, cfg Config) *Stream {
	s := &Stream{cfg: cfg, js: js, ready: make(chan struct{}), life: lifecycle.New()}
	s.followers.waiting = make(map[string][]chan struct{})
	s.followers.asked = make(map[query.Printed]struct{})
	s.indexes.bySubject = make(map[string]*checkpointIndex)
	s.executors = executors{conn: js.Conn(), prefix: cfg.Prefix, silent: make(map[string]time.Time)}
	s.startConsumer = sync.OnceFunc(func() { s.life.Go(s.consume) })
	s.life.Go(func(ctx context.Context) { s.open(ctx, js) })
	select {
	case <-s.ready:
	case <-ctx.Done():
	case <-time.After(openWait):
		cfg.Logger.Warn("the node starts without the stream of outputs: long output is lost until it is there", "stream", cfg.Prefix.LogsStream())
	}
	return s
}

// Stop ends what Start and Watch began.
func (s *Stream) Stop() { s.life.Stop() }

// open tries until the stream exists. Servers that have just started may miss the first request.
func (s *Stream) open(ctx context.Context, js jetstream.JetStream) {
	limit := int64(BytesMax)
	if s.cfg.Replicas == 1 { // with replicas the limit must be the same on all nodes, so it does not depend on a disk
		limit = min(limit, s.cfg.Capacity/diskShare)
	}
	cfg := jetstream.StreamConfig{
		Name: s.cfg.Prefix.LogsStream(), Subjects: []string{s.cfg.Prefix.LogsAll()}, Storage: jetstream.FileStorage,
		Replicas: s.cfg.Replicas, MaxAge: ageMax, MaxBytes: limit, Discard: jetstream.DiscardOld,
		AllowRollup: true, // for checkpoints and wire.LiveSubject
	}
	begun := time.Now()
	_ = clock.Until(ctx, openPause, func() (bool, error) {
		trying, cancel := context.WithTimeout(ctx, openTimeout)
		defer cancel()
		stream, err := s.put(trying, js, cfg)
		if err == nil {
			s.stream = stream
			close(s.ready)
			return true, nil
		}
		level := slog.LevelDebug
		if time.Since(begun) > openTimeout {
			level = slog.LevelWarn
		}
		s.cfg.Logger.Log(ctx, level, "the stream that keeps the output of runs is not ready: trying again", "stream", cfg.Name, "error", err)
		return false, nil
	})
}

// put creates the stream, or updates it.
func (s *Stream) put(ctx context.Context, js jetstream.JetStream, cfg jetstream.StreamConfig) (jetstream.Stream, error) {
	if found, err := js.Stream(ctx, cfg.Name); err == nil {
		cfg.Description = found.CachedInfo().Config.Description // see erasedForm
		if s.cfg.KeepReplicas {
			cfg.Replicas = found.CachedInfo().Config.Replicas
		}
	} else if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, err
	}
	return js.CreateOrUpdateStream(ctx, cfg)
}

func (s *Stream) opened() (jetstream.Stream, error) {
	select {
	case <-s.ready:
		return s.stream, nil
	default:
		return nil, errNotReady
	}
}
