package backup

import (
	"context"
	"log/slog"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/nats-io/nats.go"
	"github.com/oklog/ulid/v2"

	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/exec/lifecycle"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// sendsMax bounds the backups that a node sends at a time. Each keeps a processor busy.
	sendsMax = 2
	// chunkTimeout is how long a caller may take to ask for the next chunk. The NATS server waits as long.
	chunkTimeout = 5 * time.Second
)

// SenderConfig says where a Sender reads and where it sends.
type SenderConfig struct {
	// Node may read the streams, and Callers answers callers.
	Node, Callers *nats.Conn
	Prefix        string
	Stream        string // the id of the event stream
	Logger        *slog.Logger
}

// Sender sends the streams of a running Belfry to callers: see api.Backup. Callers may not ask the NATS server for them,
// since that sends to any subject, also to those of events.
type Sender struct {
	cfg   SenderConfig
	life  *lifecycle.Life
	slots chan struct{}
}

// NewSender returns a Sender. The caller stops it.
func NewSender(cfg SenderConfig) *Sender {
	return &Sender{cfg: cfg, life: lifecycle.New(), slots: make(chan struct{}, sendsMax)}
}

// Stop ends all backups that are being sent.
func (s *Sender) Stop() { s.life.Stop() }

// Send begins to send a stream, and returns at once.
func (s *Sender) Send(in api.Backup) error {
	select {
	case s.slots <- struct{}{}:
	default:
		return api.Errorf(api.Unavailable, "", "this node sends %d backups already: try again when one has ended", sendsMax)
	}
	s.life.Go(func(ctx context.Context) {
		end := nats.NewMsg(in.To)
		saved, err := s.send(ctx, in)
		<-s.slots
		if err == nil {
			end.Data, err = json.Marshal(saved)
		}
		if err != nil {
			s.cfg.Logger.Warn("a backup has failed", "stream", in.Stream, "error", err)
			end.Data, _ = json.Marshal(api.SavedStream{Error: err.Error()})
		}
		_ = s.cfg.Callers.PublishMsg(end) // without it, the caller has a timeout
	})
	return nil
}

func (s *Sender) send(ctx context.Context, in api.Backup) (saved api.SavedStream, err error) {
	next, err := s.cfg.Callers.SubscribeSync(s.cfg.Prefix + ".api." + ulid.Make().String()) // callers may publish nowhere else
	if err != nil {
		return saved, err
	}
	defer next.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed
	saved.ID = s.cfg.Stream
	saved.Settings, err = eventstream.Save(ctx, s.cfg.Node, streamName(s.cfg.Prefix, in.Stream), func(chunk []byte) error {
		if err := s.cfg.Callers.PublishRequest(in.To, next.Subject, chunk); err != nil {
			return err
		}
		waiting, cancel := context.WithTimeout(ctx, chunkTimeout)
		defer cancel()
		_, err := next.NextMsgWithContext(waiting)
		return err
	})
	return saved, err
}
