//go:build !windows

package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

const (
	// batchMessages and batchBytesMax bound what a consumer sends at once, and so what a slow caller keeps in memory.
	batchMessages = 10_000
	batchBytesMax = 4 << 20
	// askTimeout bounds the wait for one response of JetStream, and askPause is the pause after a failure.
	askTimeout = 2 * time.Second
	askPause   = 100 * time.Millisecond
	// stallMax is how long JetStream may fail. It outlasts an election, and is below the 15 s that a caller waits.
	stallMax = 12 * time.Second
	// consumerIdle is when the server deletes the consumer of a killed node.
	consumerIdle = time.Minute
)

// streamReader reads the files of runs, or a stream of an external NATS. The snapshots of servers before 2.15 have another
// format, and a client cannot tell which version leads a stream. A consumer works on all of them.
//
// The consumer only makes it fast. Whenever that has nothing to give, the stream's leader is asked for the next message. So
// a lost consumer, or one on a replica that lags, hides nothing.
type streamReader struct {
	conn   *nats.Conn
	stream jetstream.Stream
	name   string
	next   uint64 // the lowest sequence that is not read yet

	batchBytes int
	// followsMoves is for a stream in which a message replaces the earlier one of its subject.
	followsMoves bool

	consumer  string // "" while there is none
	delivered uint64 // the consumer's own count of messages
}

// openStream finds a stream, and returns its present state.
func openStream(ctx context.Context, conn *nats.Conn, name string, batchBytes int) (*streamReader, state, error) {
	js, err := jetstream.New(conn)
	if err != nil {
		return nil, state{}, err
	}

	r := &streamReader{conn: conn, name: name, batchBytes: batchBytes}
	err = r.ask(ctx, func(ctx context.Context) (err error) {
		r.stream, err = js.Stream(ctx, name)
		return err
	})
	if err != nil {
		return nil, state{}, err
	}

	is := r.stream.CachedInfo().State
	return r, state{Messages: is.Msgs, Bytes: is.Bytes, FirstSeq: is.FirstSeq, LastSeq: is.LastSeq}, nil
}

// save writes stream.tar.s2 with the messages within all, and returns backup.json. It leaves out messages that are deleted
// meanwhile, as a server does.
func (r *streamReader) save(ctx context.Context, all state, to io.Writer) (settings []byte, err error) {
	defer r.dropConsumer()

	r.next = max(all.FirstSeq, 1)
	err = writeMessages(to, all, func(visit func(blocks.Stored) error) error {
		if r.followsMoves {
			return r.visitWithMoved(ctx, all, visit)
		}
		_, err := r.visitUpTo(ctx, all.LastSeq, visit)
		return err
	})
	if err != nil {
		return nil, err
	}
	return json.Marshal(map[string]any{"config": r.stream.CachedInfo().Config, "state": all})
}

// visitUpTo visits the next messages up to a sequence, and counts them.
func (r *streamReader) visitUpTo(ctx context.Context, last uint64, visit func(blocks.Stored) error) (count uint64, err error) {
	for r.next <= last {
		batch, err := r.read(ctx)
		if err != nil || len(batch) == 0 {
			return count, err
		}

		for _, m := range batch {
			if m.Seq > last {
				return count, nil
			}
			if err := visit(m); err != nil {
				return count, err
			}

			r.next = m.Seq + 1
			count++
		}
	}
	return count, nil
}

// visitWithMoved visits the messages within all. If one has vanished meanwhile, it may have been stored again. So the
// messages since then follow, until a pass misses none.
func (r *streamReader) visitWithMoved(ctx context.Context, all state, visit func(blocks.Stored) error) error {
	last := all.LastSeq
	expected := all.Messages

	for {
		count, err := r.visitUpTo(ctx, last, visit)
		if err != nil || count == expected {
			return err
		}

		err = r.ask(ctx, func(ctx context.Context) error {
			_, err := r.stream.Info(ctx)
			return err
		})
		if err != nil {
			return err
		}

		r.dropConsumer() // it may have delivered messages beyond last
		r.next = last + 1
		expected = max(r.stream.CachedInfo().State.LastSeq, last) - last
		last += expected
	}
}

// read returns the next messages, or none at the end of the stream.
func (r *streamReader) read(ctx context.Context) (batch []blocks.Stored, err error) {
	err = r.ask(ctx, func(ctx context.Context) error {
		var failed error
		batch, failed = r.fetch(ctx)
		if failed != nil || len(batch) == 0 {
			r.dropConsumer()
		}
		if len(batch) > 0 {
			return nil
		}
		if failed != nil {
			return failed
		}

		m, err := r.stream.GetMsg(ctx, r.next, jetstream.WithGetMsgSubject(">"))
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			return nil
		}
		if err == nil {
			batch = append(batch, stored(m.Sequence, m.Time, m.Subject, m.Header, m.Data))
		}
		return err
	})
	return batch, err
}

// fetch returns the messages that the consumer has ready. Those that came before an error are valid.
func (r *streamReader) fetch(ctx context.Context) (batch []blocks.Stored, err error) {
	if err := r.ensureConsumer(ctx); err != nil {
		return nil, err
	}

	inbox, err := r.conn.SubscribeSync(r.conn.NewInbox())
	if err != nil {
		return nil, err
	}
	defer inbox.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed

	// The client library's Fetch would keep a timer running while the caller is slow, and cannot bound both size and count.
	request := fmt.Appendf(nil, `{"batch":%d,"max_bytes":%d,"no_wait":true}`, batchMessages, r.batchBytes)
	if err := r.conn.PublishRequest("$JS.API.CONSUMER.MSG.NEXT."+r.name+"."+r.consumer, inbox.Subject, request); err != nil {
		return nil, err
	}

	for len(batch) < batchMessages {
		m, err := inbox.NextMsgWithContext(ctx)
		if err != nil || m.Reply == "" { // a status ends the batch
			return batch, err
		}

		meta, err := m.Metadata()
		if err != nil {
			return batch, err
		}
		if meta.Sequence.Consumer != r.delivered+1 {
			return batch, errors.New("a message was lost on its way")
		}

		r.delivered++
		batch = append(batch, stored(meta.Sequence.Stream, meta.Timestamp, m.Subject, m.Header, m.Data))
		if meta.NumPending == 0 { // some versions send no status then
			break
		}
	}
	return batch, nil
}

func (r *streamReader) ensureConsumer(ctx context.Context) error {
	if r.consumer != "" {
		return nil
	}

	consumer, err := r.stream.CreateConsumer(ctx, jetstream.ConsumerConfig{
		Description: "belfry backup", DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: r.next,
		AckPolicy: jetstream.AckNonePolicy, InactiveThreshold: consumerIdle, Replicas: 1, MemoryStorage: true,
	})
	if err != nil {
		return fmt.Errorf("create a consumer: %w", err)
	}

	r.consumer = consumer.CachedInfo().Name
	r.delivered = 0
	return nil
}

// dropConsumer deletes the consumer without waiting, since its server may be gone.
func (r *streamReader) dropConsumer() {
	if r.consumer != "" {
		_ = r.conn.PublishRequest("$JS.API.CONSUMER.DELETE."+r.name+"."+r.consumer, r.conn.NewInbox(), nil) // else consumerIdle ends it
	}
	r.consumer = ""
}

// ask calls try until it succeeds, for stallMax at most.
func (r *streamReader) ask(ctx context.Context, try func(context.Context) error) error {
	begun := time.Now()
	return clock.Until(ctx, askPause, func() (bool, error) {
		asking, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()

		err := try(asking)
		if filestream.IsAbsent(r.name, err) || err != nil && time.Since(begun) > stallMax {
			return true, fmt.Errorf("read stream %s: %w", r.name, err)
		}
		return err == nil, nil
	})
}

// stored returns a message as a server keeps it.
func stored(seq uint64, at time.Time, subject string, header nats.Header, body []byte) blocks.Stored {
	var encoded bytes.Buffer
	if len(header) > 0 {
		encoded.WriteString("NATS/1.0\r\n")
		_ = http.Header(header).Write(&encoded) // a buffer never fails
		encoded.WriteString("\r\n")
	}
	return blocks.Stored{Seq: seq, Time: at.UnixNano(), Subject: []byte(subject), Header: encoded.Bytes(), Body: body}
}
