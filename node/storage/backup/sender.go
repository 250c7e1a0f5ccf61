//go:build !windows

package backup

import (
	"bufio"
	"context"
	"encoding/json/v2"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
)

const (
	// sendsMax bounds the backups that a node sends at a time. Each keeps a processor busy.
	sendsMax = 2
	// slotWait is how long a request waits for a slot. With a client's retries, that outlasts a caller that has died. It is
	// short, since a client that times out repeats its request, and would then get the stream twice.
	slotWait = time.Second
	// bytesPerSecond bounds the reading of events. At full speed, node and caller would each keep a processor from runs.
	bytesPerSecond = 150e6
	// writtenPause and writtenTries bound the wait for messages that the server has not written to its files yet.
	writtenPause = 500 * time.Millisecond
	writtenTries = 6
	// filesReserved is how long a caller may take from the end of the events to its request for the files.
	filesReserved = 30 * time.Second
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

	filesLeftOut atomic.Bool

	// Tests lower these.
	batchBytes    int
	filesReserved time.Duration
}

// NewSender returns a Sender. The caller stops it.
func NewSender(cfg SenderConfig) *Sender {
	return &Sender{cfg: cfg, life: lifecycle.New(), slots: make(chan struct{}, sendsMax), batchBytes: batchBytesMax, filesReserved: filesReserved}
}

// Stop ends all backups that are being sent.
func (s *Sender) Stop() { s.life.Stop() }

// Send begins to send a stream to an inbox, and returns within slotWait.
func (s *Sender) Send(user string, in api.Backup) error {
	next := s.cfg.Prefix + ".api." + user + "." + ulid.Make().String() // callers may publish nowhere else
	return s.begin(in.Stream, next, in.To)
}

// Offer is Send for a caller that requests each chunk, at the subject that Offer returns. Only responses pass between the
// accounts of an external NATS. The Sender must be that of a member.
func (s *Sender) Offer(user, stream string) (subject string, err error) {
	// Members take this for the subject of another member, so none responds that the operation is unknown.
	subject = api.SubjectPrefix(s.cfg.Prefix).LocalSubject(ulid.Make().String(), user, "cluster", "backup")
	return subject, s.begin(stream, subject, "")
}

// begin starts a transfer, whose caller asks for more at a subject.
func (s *Sender) begin(kind, subject, inbox string) error {
	select {
	case s.slots <- struct{}{}:
	case <-time.After(slotWait):
		return api.Errorf(api.Unavailable, "", "this node sends %d backups already: try again when one has ended", sendsMax)
	}

	next, err := s.cfg.Callers.SubscribeSync(subject)
	if err != nil {
		<-s.slots
		return api.Errorf(api.Unavailable, "", "this node cannot send a backup (%v): try again", err)
	}

	s.life.Go(func(ctx context.Context) {
		defer next.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed

		to := &transfer{ctx: ctx, conn: s.cfg.Callers, next: next, inbox: inbox}
		saved, err := s.Save(ctx, kind, to)
		<-s.slots

		var end []byte
		if err == nil {
			end, err = json.Marshal(saved)
		}
		if err != nil {
			s.cfg.Logger.Warn("a backup has failed", "stream", kind, "error", err)
			end, _ = json.Marshal(api.SavedStream{Error: err.Error()})
		}
		_ = to.end(end) // without it, the caller has a timeout
	})
	return nil
}

// Save implements Source, for a backup within the node. Pruning and the expiry of files wait meanwhile.
func (s *Sender) Save(ctx context.Context, kind string, caller io.Writer) (saved api.SavedStream, err error) {
	if kind != api.BackupOutput {
		end, err := announce(s.cfg.Node, s.cfg.Prefix)
		if err != nil {
			return saved, err
		}
		defer end()
	}
	if kind == api.BackupFiles {
		if err := s.cfg.Node.Publish(filesAskedSubject(s.cfg.Prefix), nil); err != nil {
			return saved, err
		}
	}

	to := bufio.NewWriterSize(caller, chunkBytes)
	saved.ID, saved.Closed = s.cfg.Stream, s.cfg.Closed
	saved.Settings, err = s.save(ctx, kind, to)
	if err != nil {
		return saved, err
	}
	if err := to.Flush(); err != nil || kind != api.BackupEvents {
		return saved, err
	}

	saved.HasFiles, err = s.reserveFiles(ctx)
	return saved, err
}

// save writes stream.tar.s2, and returns backup.json.
func (s *Sender) save(ctx context.Context, kind string, to io.Writer) (settings []byte, err error) {
	name := streamName(s.cfg.Prefix, kind)
	if s.cfg.Streams == nil || kind == api.BackupFiles {
		return s.saveByConsumer(ctx, kind, to)
	}
	if all, own := s.ownCopy(ctx, kind); own {
		return saveBlocks(ctx, broker.StreamDir(s.cfg.Store, name), all, to)
	}
	return eventstream.Save(ctx, s.cfg.Node, name, to)
}

func (s *Sender) saveByConsumer(ctx context.Context, kind string, to io.Writer) (settings []byte, err error) {
	reader, all, err := openStream(ctx, s.cfg.Node, streamName(s.cfg.Prefix, kind), s.batchBytes)
	if err != nil {
		return nil, err
	}
	reader.followsMoves = kind == api.BackupFiles

	if kind == api.BackupEvents && s.cfg.Log != nil { // the log also knows commits that a replica has not applied yet
		err = reader.ask(ctx, func(ctx context.Context) (err error) {
			all, err = s.eventState(ctx)
			return err
		})
	}
	if err != nil {
		return nil, err
	}
	return reader.save(ctx, all, to)
}

func (s *Sender) eventState(ctx context.Context) (state, error) {
	info, err := s.cfg.Log.Info(ctx)
	return state{Messages: info.Messages, Bytes: info.Bytes, FirstSeq: info.FirstSeq, LastSeq: info.LastSeq}, err
}

// ownCopy returns the state of the event stream, if this node's server has a copy that is current.
func (s *Sender) ownCopy(ctx context.Context, kind string) (all state, own bool) {
	if kind != api.BackupEvents {
		return all, false
	}
	all, err := s.eventState(ctx)
	replica, _ := s.cfg.Streams.Replica(streamName(s.cfg.Prefix, kind))
	return all, err == nil && replica.Exists && replica.Current
}

// saveBlocks reads the event stream from the files of a running server. The server itself would take new memory for each
// block, and the collections of that delay runs.
func saveBlocks(ctx context.Context, dir string, all state, to io.Writer) (settings []byte, err error) {
	last, tries, due := all.FirstSeq-1, 0, time.Now()
	err = writeMessages(to, all, func(visit func(blocks.Stored) error) error {
		return clock.Until(ctx, writtenPause, func() (bool, error) { // a replica writes the newest messages a moment later
			tries++
			err := blocks.Salvage(ctx, dir, func(m blocks.Stored) error {
				if m.Seq != last+1 || m.Seq > all.LastSeq {
					return nil
				}
				last, due = m.Seq, due.Add(time.Duration(m.Size)*time.Second/bytesPerSecond)
				if early := time.Until(due); early > time.Millisecond {
					clock.Sleep(ctx, early)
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
