//go:build !windows

package backup

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/nats-io/nats.go"
	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/exec/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/broker"
	"github.com/belfryhq/belfry/node/retry"
)

const (
	// sendsMax bounds the backups that a node sends at a time. Each keeps a processor busy.
	sendsMax = 2
	// chunkTimeout is how long a caller may take to ask for the next chunk. The NATS server waits as long.
	chunkTimeout = 5 * time.Second
	// slotWait is how long a request waits for a slot. With a client's retries, that outlasts a caller that has died. It is
	// short, since a client that times out repeats its request, and would then get the stream twice.
	slotWait = time.Second
	// chunkBytes is below the 1 MB of a message.
	chunkBytes = 256 << 10
	// bytesPerSecond bounds the reading of events. At full speed, node and caller would each keep a processor from runs.
	bytesPerSecond = 150e6
	// writtenPause and writtenTries bound the wait for messages that the server has not written to its files yet.
	writtenPause = 500 * time.Millisecond
	writtenTries = 6
)

// SenderConfig says where a Sender reads and where it sends.
type SenderConfig struct {
	// Node may read the streams, and Callers answers callers.
	Node, Callers *nats.Conn
	Prefix        string
	Stream        string // the id of the event stream
	Closed        bool   // the Belfry has a cluster key
	Log           eventlog.Log
	// Streams are those of the node's own server, and Store is their folder. Streams is nil with an external NATS.
	Streams *broker.Streams
	Store   string
	Logger  *slog.Logger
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

// Send begins to send a stream, and returns within slotWait.
func (s *Sender) Send(user string, in api.Backup) error {
	select {
	case s.slots <- struct{}{}:
	case <-time.After(slotWait):
		return api.Errorf(api.Unavailable, "", "this node sends %d backups already: try again when one has ended", sendsMax)
	}
	s.life.Go(func(ctx context.Context) {
		end := nats.NewMsg(in.To)
		saved, err := s.send(ctx, user, in)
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

func (s *Sender) send(ctx context.Context, user string, in api.Backup) (saved api.SavedStream, err error) {
	next, err := s.cfg.Callers.SubscribeSync(s.cfg.Prefix + ".api." + user + "." + ulid.Make().String()) // callers may publish nowhere else
	if err != nil {
		return saved, err
	}
	defer next.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed
	to := bufio.NewWriterSize(&chunks{ctx: ctx, conn: s.cfg.Callers, to: in.To, next: next}, chunkBytes)
	name := streamName(s.cfg.Prefix, in.Stream)
	if in.Stream == api.BackupEvents {
		end, err := announce(s.cfg.Node, s.cfg.Prefix)
		if err != nil {
			return saved, err
		}
		defer end()
	}
	saved.ID, saved.Closed = s.cfg.Stream, s.cfg.Closed
	if all, own := s.ownCopy(ctx, in.Stream); own {
		saved.Settings, err = saveFiles(ctx, broker.StreamDir(s.cfg.Store, name), all, to)
	} else {
		saved.Settings, err = eventstream.Save(ctx, s.cfg.Node, name, to)
	}
	return saved, cmp.Or(err, to.Flush())
}

// ownCopy returns the state of the event stream, if this node's server has a copy that is current.
func (s *Sender) ownCopy(ctx context.Context, kind string) (all state, own bool) {
	if kind != api.BackupEvents || s.cfg.Streams == nil {
		return all, false
	}
	info, err := s.cfg.Log.Info(ctx)
	replica, _ := s.cfg.Streams.Replica(streamName(s.cfg.Prefix, kind))
	return state{Messages: info.Messages, Bytes: info.Bytes, FirstSeq: info.FirstSeq, LastSeq: info.LastSeq}, err == nil && replica.Exists && replica.Current
}

// saveFiles reads the event stream from the files of a running server. The server itself would take new memory for each
// block, and the collections of that delay runs.
func saveFiles(ctx context.Context, dir string, all state, to io.Writer) (settings []byte, err error) {
	last, tries, due := all.FirstSeq-1, 0, time.Now()
	err = writeMessages(to, all, func(visit func(blocks.Stored) error) error {
		return retry.Until(ctx, writtenPause, func() (bool, error) { // a replica writes the newest messages a moment later
			tries++
			err := blocks.Salvage(ctx, dir, func(m blocks.Stored) error {
				if m.Seq != last+1 || m.Seq > all.LastSeq {
					return nil
				}
				last, due = m.Seq, due.Add(time.Duration(m.Size)*time.Second/bytesPerSecond)
				if early := time.Until(due); early > time.Millisecond {
					retry.Sleep(ctx, early)
				}
				return visit(m)
			})
			return last == all.LastSeq || tries == writtenTries, err // the caller finds what is missing
		})
	})
	if err != nil {
		return nil, err
	}
	return settingsOf(dir, all)
}

// chunks sends what is written to a caller.
type chunks struct {
	ctx  context.Context //nolint:containedctx // io.Writer has none
	conn *nats.Conn
	to   string
	next *nats.Subscription // where the caller asks for more
}

func (c *chunks) Write(p []byte) (int, error) {
	for chunk := range slices.Chunk(p, chunkBytes) {
		if err := c.conn.PublishRequest(c.to, c.next.Subject, chunk); err != nil {
			return 0, err
		}
		waiting, cancel := context.WithTimeout(c.ctx, chunkTimeout)
		_, err := c.next.NextMsgWithContext(waiting)
		if cancel(); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}
