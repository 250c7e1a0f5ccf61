package jetstream

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	// chunkBytes is how much of a backup one message carries: below the 1 MB that
	// a server takes.
	chunkBytes = 256 << 10
	// chunkTimeout bounds the wait for a chunk, and for an answer of the server's API.
	chunkTimeout = 10 * time.Second
)

// Save has the server send the messages that a stream has now, in its own form, and writes them.
// It returns the stream's settings and state, as "nats stream backup" writes them to backup.json.
func Save(ctx context.Context, nc *nats.Conn, stream string, to io.Writer) (settings []byte, err error) {
	return save(ctx, nc, stream, to, false)
}

func save(ctx context.Context, nc *nats.Conn, stream string, to io.Writer, checkMessages bool) (settings []byte, err error) {
	chunks, err := nc.SubscribeSync(nc.NewInbox())
	if err != nil {
		return nil, err
	}
	defer func() { _ = chunks.Unsubscribe() }() // fails only when the connection is closed
	var begun struct {
		answer
		Config json.RawMessage `json:"config"`
		State  json.RawMessage `json:"state"`
	}
	err = call(ctx, nc, "$JS.API.STREAM.SNAPSHOT."+stream, map[string]any{
		"deliver_subject": chunks.Subject, "no_consumers": true, "chunk_size": chunkBytes, "window_size": 4 * chunkBytes, "jsck": checkMessages,
	}, &begun)
	for more := true; more && err == nil; {
		more, err = takeChunk(ctx, chunks, to)
	}
	if err != nil {
		return nil, fmt.Errorf("read stream %s: %w", stream, err)
	}
	return json.Marshal(map[string]any{"config": begun.Config, "state": begun.State})
}

func takeChunk(ctx context.Context, chunks *nats.Subscription, to io.Writer) (more bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, chunkTimeout)
	defer cancel()
	m, err := chunks.NextMsgWithContext(ctx)
	if err != nil {
		return false, err
	}
	if status := m.Header.Get("Status"); status != "" && status != "204" {
		return false, fmt.Errorf("the server gave up: %s %s", status, m.Header.Get("Description"))
	}
	if len(m.Data) == 0 {
		return false, nil
	}
	if _, err := to.Write(m.Data); err != nil || m.Reply == "" { // the server does not wait for the last one
		return true, err
	}
	return true, m.Respond(nil)
}

// call asks the server's API once.
func call(ctx context.Context, nc *nats.Conn, subject string, request any, response refusable) error {
	var body []byte
	if request != nil {
		var err error
		if body, err = json.Marshal(request); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, chunkTimeout)
	defer cancel()
	reply, err := nc.RequestWithContext(ctx, subject, body)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(reply.Data, response); err != nil {
		return fmt.Errorf("the server's response is not understood: %w", err)
	}
	return response.refusal()
}

// HandOn has the named server lead a stream. It returns when the present leader
// has begun to hand over.
func HandOn(ctx context.Context, nc *nats.Conn, stream, to string) error {
	err := call(ctx, nc, stepDownSubject+stream, map[string]any{"placement": map[string]any{"preferred": to}}, new(answer))
	if err != nil {
		return fmt.Errorf("have %s lead stream %s: %w", to, stream, err)
	}
	return nil
}
