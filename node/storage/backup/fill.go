package backup

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/api"
)

const (
	// windowMessages and windowBytes bound what is published and not acknowledged. Replicas store many messages with one
	// fsync, and a server drops what it cannot queue.
	windowMessages = 2000
	windowBytes    = 4 << 20
	// ackTimeout bounds the wait for an answer of the servers.
	ackTimeout = 10 * time.Second
)

// Fill publishes the messages of one of Manifest.Streams to the stream of that kind and of prefix. The stream
// must be empty, or have only what an earlier Fill has stored: it goes on from there. Each message expects the one before, so
// a stream never has a gap or a message twice. Events keep their sequences, so their stream must be made with
// Manifest.FirstSeq. progress gets the messages that are stored.
func (f *File) Fill(ctx context.Context, nc *nats.Conn, prefix, kind string, progress func(done, total uint64)) error {
	js, err := jetstream.New(nc, jetstream.WithPublishAsyncTimeout(ackTimeout))
	if err != nil {
		return err
	}
	defer js.CleanupPublisher()
	asking, cancel := context.WithTimeout(ctx, ackTimeout)
	defer cancel()
	stream, err := js.Stream(asking, streamName(prefix, kind))
	if err != nil {
		return err
	}
	stored, read := stream.CachedInfo().State.LastSeq, uint64(0)
	before := uint64(0) // the sequence before the first one
	if kind == api.BackupEvents {
		before = max(f.Manifest.FirstSeq, 1) - 1
	}
	var open window
	_, err = readMessages(f.part(streamName(f.Manifest.Prefix, kind)+messagesFile), func(all state, m message) error {
		if read++; before+read <= stored {
			return nil
		}
		again, err := m.published(prefix, kind, before+read-1)
		if err != nil {
			return err
		}
		if full, err := open.publish(js, again); err != nil || !full {
			return err
		}
		progress(read, all.Messages)
		return open.wait(ctx)
	})
	if err != nil {
		return err
	}
	return open.wait(ctx)
}

// published returns m as it is published again, behind the message of a sequence.
func (m message) published(prefix, kind string, after uint64) (_ *nats.Msg, err error) {
	_, rest, _ := strings.Cut(m.subject, ".")
	again := nats.NewMsg(prefix + "." + rest)
	again.Data = append(again.Data, m.body...)
	if len(m.header) > 0 {
		if again.Header, err = nats.DecodeHeadersMsg(m.header); err != nil {
			return nil, fmt.Errorf("message %d of the backup: %w", m.seq, err)
		}
	}
	for name := range again.Header {
		// Another stream remembers ids for minutes, and would drop a message whose id came again later.
		if strings.HasPrefix(name, "Nats-Expected-") || name == jetstream.MsgIDHeader && kind != api.BackupEvents {
			delete(again.Header, name)
		}
	}
	again.Header.Set(jetstream.ExpectedLastSeqHeader, strconv.FormatUint(after, 10))
	return again, nil
}

// window has the messages that are published and not acknowledged.
type window struct {
	acks  []jetstream.PubAckFuture
	bytes int
}

func (w *window) publish(js jetstream.JetStream, m *nats.Msg) (full bool, err error) {
	ack, err := js.PublishMsgAsync(m, jetstream.WithRetryAttempts(0))
	if err != nil {
		return false, err
	}
	w.acks, w.bytes = append(w.acks, ack), w.bytes+len(m.Data)
	return len(w.acks) >= windowMessages || w.bytes >= windowBytes, nil
}

// wait returns when all messages are stored.
func (w *window) wait(ctx context.Context) error {
	for _, ack := range w.acks {
		select {
		case stored := <-ack.Ok():
			if stored.Duplicate {
				return fmt.Errorf("the server takes a message for a copy of message %d", stored.Sequence)
			}
		case err := <-ack.Err():
			return err
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	*w = window{}
	return nil
}
