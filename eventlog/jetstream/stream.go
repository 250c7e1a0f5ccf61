package jetstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	js "github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
)

// duplicates is the smallest window in which the server recognises ids. Belfry does not need it, and a larger one
// costs memory and time at each start.
const duplicates = 100 * time.Millisecond

// openAgain is how long Open waits for an answer of several replicas before it asks again.
const openAgain = time.Second

// ErrNoStream says that the server has no event stream. Open returns it at a cluster's first start, and if the stream
// was lost. Later it comes together with eventlog.ErrDamaged.
var ErrNoStream = errors.New("there is no event stream")

// ErrSettings says that the stream has settings with which Belfry cannot rely on it. An operator must change them.
var ErrSettings = errors.New("the event stream cannot be trusted")

// ErrNoServers says that there are fewer servers than the new stream needs for its replicas.
var ErrNoServers = errors.New("too few servers have room for its replicas")

// Log is the event stream on a NATS server or cluster.
type Log struct {
	nc  *nats.Conn
	js  js.JetStream
	cfg Config
	// stream is its name, and subjects the prefix of its subjects.
	stream, subjects string
	// replicas is how many the stream had at Open.
	replicas int
	// compressed is whether the stream was compressed at Open.
	compressed bool
	// createdAs distinguishes this stream from a later one of the same name: see identityOf.
	createdAs string
	// buffer is consumerBuffer, or less in tests.
	buffer int
	// elections is nil with one replica.
	elections *elections
	patience  patience

	mu sync.Mutex // guards the fields below
	// identity confirms that the stream is missing, or not the one that Open found.
	identity eventlog.DamageCheck
	// steppedDown is when a leader with a damaged copy was asked to step down.
	steppedDown map[string]time.Time
}

var _ eventlog.Log = (*Log)(nil)

// Create makes the stream for a cluster that never had one. Do not call it because a stream is missing. It leaves a stream
// that has the same settings, or more replicas. The error is ErrSettings if the settings differ, or if another stream takes
// the subjects.
func Create(ctx context.Context, nc *nats.Conn, cfg Config) error {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return err
	}
	api, err := js.New(nc)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, cfg.ReadTimeout)
	defer cancel()
	_, err = api.CreateStream(ctx, settings(cfg))
	rejected := new(js.APIError)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, js.ErrStreamNameAlreadyInUse):
		return compare(ctx, api, cfg)
	case errors.As(err, &rejected) && rejected.ErrorCode == noPeers:
		return fmt.Errorf("create stream %s: %w", cfg.Prefix.Stream(), ErrNoServers)
	case errors.As(err, &rejected) && rejected.ErrorCode == subjectsTaken:
		return fmt.Errorf("%w: another stream takes subjects of %s: choose another prefix", ErrSettings, cfg.Prefix.SubjectPrefix())
	}
	return fmt.Errorf("create stream %s: %w", cfg.Prefix.Stream(), err)
}

// The server's codes for too few servers, and for subjects of another stream.
const (
	noPeers       = 10005
	subjectsTaken = 10065
)

// compare returns an error if the existing stream cannot serve instead of a new one.
func compare(ctx context.Context, api js.JetStream, cfg Config) error {
	stream, err := find(ctx, api, cfg)
	if err != nil {
		return fmt.Errorf("look at stream %s: %w", cfg.Prefix.Stream(), err)
	}
	is := stream.CachedInfo().Config
	if err := trust(is, cfg.Prefix); err != nil {
		return err
	}
	if is.Replicas < cfg.Replicas {
		return fmt.Errorf("%w: stream %s is there with %d replicas, not %d: give it those, or choose another prefix", ErrSettings, is.Name, is.Replicas, cfg.Replicas)
	}
	return nil
}

// Open uses the stream of the server. It returns ErrNoStream if there is none, and ErrSettings if its settings could lose
// or hide a message. It does not look for damage: that is Integrity.
func Open(ctx context.Context, nc *nats.Conn, cfg Config) (*Log, error) {
	given := cfg
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	api, err := js.New(nc)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, cfg.ReadTimeout)
	defer cancel()
	stream, err := find(ctx, api, cfg)
	if errors.Is(err, js.ErrStreamNotFound) {
		return nil, fmt.Errorf("open %s: %w", cfg.Prefix.Stream(), ErrNoStream)
	}
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", cfg.Prefix.Stream(), err)
	}
	info := stream.CachedInfo()
	if err := trust(info.Config, cfg.Prefix); err != nil {
		return nil, err
	}
	given.Replicas = max(info.Config.Replicas, 1)
	cfg = given.WithDefaults()
	cfg.Heartbeat = max(cfg.Heartbeat, heartbeatMin)
	l := &Log{
		nc: nc, js: api, cfg: cfg, stream: cfg.Prefix.Stream(), subjects: cfg.Prefix.SubjectPrefix(),
		replicas: cfg.Replicas, compressed: info.Config.Compression != js.NoCompression, createdAs: identityOf(info.Created, info.Config.Metadata), buffer: consumerBuffer,
		identity:    eventlog.DamageCheck{After: cfg.DamageConfirmedAfter},
		steppedDown: map[string]time.Time{},
	}
	if l.replicas > 1 {
		if l.elections, err = watchElections(nc, l.stream, l.patience.forget); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// identityKey is in the metadata of a restored stream.
const identityKey = "belfry.made"

// Identity returns what tells this stream from all others of its name.
func (l *Log) Identity() string { return l.createdAs }

// identityOf distinguishes streams of one name by Config.Identity, or by the time of their creation.
func identityOf(created time.Time, metadata map[string]string) string {
	if made := metadata[identityKey]; made != "" {
		return made
	}
	return "made at " + created.UTC().Format(time.RFC3339Nano)
}

// find asks for the stream. With several replicas it repeats the question, as the leader may have changed.
func find(ctx context.Context, api js.JetStream, cfg Config) (js.Stream, error) {
	name, replicas := cfg.Prefix.Stream(), cfg.Replicas
	for {
		try, cancel := context.WithTimeout(ctx, openAgain)
		if replicas <= 1 {
			try = ctx
		}
		stream, err := api.Stream(try, name)
		cancel()
		if err == nil || replicas <= 1 || ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
			return stream, err
		}
	}
}

// settings are the stream's. DiscardNew has no effect while there are no
// limits; should someone set one, appends are refused rather than history lost.
func settings(cfg Config) js.StreamConfig {
	compression := js.NoCompression
	if cfg.Compress {
		compression = js.S2Compression
	}
	metadata := map[string]string{"belfry": "events"}
	if cfg.Identity != "" {
		metadata[identityKey] = cfg.Identity
	}
	return js.StreamConfig{
		Compression:       compression,
		Name:              cfg.Prefix.Stream(),
		Description:       "what happened: the source of truth of belfry",
		Subjects:          []string{cfg.Prefix.SubjectPrefix() + "*"},
		Retention:         js.LimitsPolicy,
		Storage:           js.FileStorage,
		Discard:           js.DiscardNew,
		MaxConsumers:      -1,
		MaxMsgs:           -1,
		MaxBytes:          -1,
		MaxMsgsPerSubject: -1,
		MaxMsgSize:        -1,
		Duplicates:        duplicates,
		Replicas:          cfg.Replicas,
		FirstSeq:          cfg.FirstSeq,
		DenyDelete:        true,
		Metadata:          metadata,
	}
}

// trust returns ErrSettings, and all wrong settings, if Belfry cannot rely on the stream.
func trust(c js.StreamConfig, prefix eventlog.Prefix) error {
	subjects := []string{prefix.SubjectPrefix() + "*"}
	var wrong []string
	must := func(ok bool, format string, args ...any) {
		if !ok {
			wrong = append(wrong, fmt.Sprintf(format, args...))
		}
	}
	must(slices.Equal(c.Subjects, subjects), "subjects is %q and must be %q", c.Subjects, subjects)
	must(c.Storage == js.FileStorage, "storage is %s and must be File", c.Storage)
	must(c.PersistMode == js.DefaultPersistMode, "persist_mode is %s and must be default", c.PersistMode)
	must(c.Retention == js.LimitsPolicy, "retention is %s and must be Limits", c.Retention)
	must(c.Discard == js.DiscardNew, "discard is %s and must be New", c.Discard)
	must(c.MaxMsgs <= 0, "max_msgs is %d and must be -1", c.MaxMsgs)
	must(c.MaxBytes <= 0, "max_bytes is %d and must be -1", c.MaxBytes)
	must(c.MaxAge == 0, "max_age is %s and must be 0", c.MaxAge)
	must(c.MaxMsgsPerSubject <= 0, "max_msgs_per_subject is %d and must be -1", c.MaxMsgsPerSubject)
	must(c.MaxMsgSize <= 0, "max_msg_size is %d and must be -1", c.MaxMsgSize)
	must(c.Duplicates == duplicates, "duplicate_window is %s and must be %s", c.Duplicates, duplicates)
	must(c.FirstSeq <= 1 || c.Metadata[identityKey] != "", "first_seq is %d and must be 1", c.FirstSeq)
	must(c.DenyDelete, "deny_delete is off and must be on")
	must(!c.NoAck, "no_ack is on and must be off")
	must(!c.Sealed, "sealed is on and must be off")
	must(!c.AllowDirect, "allow_direct is on and must be off: any replica could answer a read from its past")
	must(!c.AllowRollup, "allow_rollup_hdrs is on and must be off")
	must(!c.AllowMsgTTL, "allow_msg_ttl is on and must be off")
	must(!c.AllowMsgCounter, "allow_msg_counter is on and must be off")
	must(!c.AllowMsgSchedules, "allow_msg_schedules is on and must be off")
	must(c.Mirror == nil && len(c.Sources) == 0, "it is a mirror of other streams and must stand alone")
	must(c.SubjectTransform == nil, "subject_transform is set and must not be")
	if len(wrong) > 0 {
		return fmt.Errorf("%w: stream %s: %s: restore its settings", ErrSettings, prefix.Stream(), strings.Join(wrong, "; "))
	}
	return nil
}
