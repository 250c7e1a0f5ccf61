package backup_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json/v2"
	"errors"
	"io"
	"log/slog"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/testing/wait"
)

// smallBatch keeps each response of JetStream small. With the race detector, megabytes outlast the reader's timeout.
const smallBatch = 128 << 10

// external is a backup.Source that requests the chunks from a node on an external NATS. It calls between after each.
func (s *streams) external(batchBytes int, between func()) backup.Source {
	sender := backup.NewSender(backup.SenderConfig{Node: s.nc, Callers: s.nc, Prefix: "belfry", Logger: slog.New(slog.DiscardHandler)})
	sender.SetBatchBytes(batchBytes)
	s.t.Cleanup(sender.Stop)

	return func(ctx context.Context, kind string, to io.Writer) (saved api.SavedStream, err error) {
		subject, err := sender.Offer(api.Admin, kind)
		for err == nil {
			key := protocol.NewChunkKey()
			var m *nats.Msg
			if m, err = s.nc.RequestWithContext(ctx, subject, key); err != nil {
				break
			}
			if m.Header.Get(api.HeaderBackupEnd) != "" {
				err = json.Unmarshal(m.Data, &saved)
				break
			}
			_, err = to.Write(must[[]byte](s.t)(protocol.OpenChunk(key, m.Data)))
			between()
		}
		if saved.Error != "" {
			err = errors.New(saved.Error)
		}
		return saved, err
	}
}

// newLargeStreams has more events than a consumer sends at once, and one that is larger than that.
func newLargeStreams(t *testing.T) (s *streams, bodies [][]byte) {
	t.Helper()
	s = newServer(t)
	s.create("belfry")

	ordinary := slices.Repeat([]int{smallBatch / 3, smallBatch / 2, 10}, 15)
	for _, size := range slices.Concat(ordinary, []int{smallBatch + 1}, ordinary) {
		body := make([]byte, size)
		_, _ = rand.Read(body) // it never fails
		must[*jetstream.PubAck](t)(s.js.Publish(wait.Context(t), "belfry.events.n1", body, jetstream.WithMsgID(rand.Text())))
		bodies = append(bodies, body)
	}
	return s, bodies
}

func TestAConsumerReadsEachEventOnce(t *testing.T) {
	for name, disturb := range map[string]func(*streams){
		"undisturbed": func(*streams) {},
		"while events arrive": func(s *streams) {
			must[*jetstream.PubAck](s.t)(s.js.Publish(wait.Context(s.t), "belfry.events.n1", nil))
		},
		"although a slow caller outlasts its consumer": func(s *streams) {
			for name := range s.events.ConsumerNames(wait.Context(s.t)).Name() {
				_ = s.events.DeleteConsumer(wait.Context(s.t), name) // the node may have deleted it
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, bodies := newLargeStreams(t)
			var content bytes.Buffer

			must[backup.Written](t)(backup.Write(wait.Context(t), backup.Config{Source: s.external(smallBatch, func() { disturb(s) }), Prefix: "belfry"}, &content, t.TempDir()))

			file := must[*backup.File](t)(backup.Read(&content, "the file"))
			defer file.Close()
			s.create("drill")
			if err := file.Fill(wait.Context(t), s.nc, "drill", api.BackupEvents, func(uint64, uint64) {}); err != nil || file.Manifest.LastSeq != uint64(len(bodies)) {
				t.Fatalf("the backup ends at sequence %d, want %d: %v", file.Manifest.LastSeq, len(bodies), err)
			}
			for n, body := range bodies {
				m := must[*jetstream.RawStreamMsg](t)(s.events.GetMsg(wait.Context(t), uint64(n+1)))
				if !bytes.Equal(m.Data, body) || m.Header.Get(jetstream.MsgIDHeader) == "" {
					t.Errorf("sequence %d has another body, or has lost its id: %v", n+1, m.Header)
				}
			}
		})
	}
}

func TestAPurgeAheadOfTheConsumerFailsTheBackup(t *testing.T) {
	s, bodies := newLargeStreams(t)
	purge := func() { _ = s.events.Purge(wait.Context(t), jetstream.WithPurgeSequence(uint64(len(bodies)))) }

	_, err := backup.Write(wait.Context(t), backup.Config{Source: s.external(smallBatch, purge), Prefix: "belfry"}, io.Discard, t.TempDir())

	if !errors.Is(err, eventlog.ErrDamaged) {
		t.Errorf("got %v, want an error that a message is missing", err)
	}
}

func TestAConsumerReadsOutputWithGaps(t *testing.T) {
	const messages = 10_005 // more than a batch
	s := newStreams(t, "belfry", messages)
	for _, seq := range []uint64{1, 7, messages} {
		if err := s.output.DeleteMsg(wait.Context(t), seq); err != nil {
			t.Fatal(err)
		}
	}
	var content bytes.Buffer

	must[backup.Written](t)(backup.Write(wait.Context(t), backup.Config{Source: s.external(4<<20, func() {}), Prefix: "belfry"}, &content, t.TempDir()))

	file := must[*backup.File](t)(backup.Read(&content, "the file"))
	defer file.Close()
	s.create("drill")
	err := file.Fill(wait.Context(t), s.nc, "drill", api.BackupOutput, func(uint64, uint64) {})
	if got := must[*jetstream.StreamInfo](t)(s.output.Info(wait.Context(t))).State.Msgs; err != nil || got != messages-3 {
		t.Errorf("got %d messages and %v, want %d", got, err, messages-3)
	}
}

func TestARequestWithoutAKeyGetsTheReason(t *testing.T) {
	s := newStreams(t, "belfry", 3)
	sender := backup.NewSender(backup.SenderConfig{Node: s.nc, Callers: s.nc, Prefix: "belfry", Logger: slog.New(slog.DiscardHandler)})
	defer sender.Stop()
	subject := must[string](t)(sender.Offer(api.Admin, api.BackupEvents))

	m := must[*nats.Msg](t)(s.nc.RequestWithContext(wait.Context(t), subject, nil))

	if m.Header.Get(api.HeaderBackupEnd) == "" || !bytes.Contains(m.Data, []byte("must be a key of 32")) {
		t.Errorf("got %v and %q, want the last response, with the reason", m.Header, m.Data)
	}
}
