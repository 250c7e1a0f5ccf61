package client

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"io"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// saveStream prefers to request each chunk, since only responses pass between the accounts of an external NATS. Nodes with
// an embedded server insist on an inbox.
func (t *natsTransport) saveStream(ctx context.Context, q outgoing, stream string, to io.Writer) (api.SavedStream, error) {
	offer, err := t.beginBackup(ctx, q, api.Backup{Stream: stream})
	if api.Is(err, api.Invalid) {
		return t.receiveChunks(ctx, q, stream, to)
	}
	if err != nil {
		return api.SavedStream{}, err
	}
	return t.requestChunks(ctx, offer.To, to)
}

func (t *natsTransport) beginBackup(ctx context.Context, q outgoing, in api.Backup) (out api.Backup, err error) {
	q.body, err = json.Marshal(in, lenient())
	if err != nil {
		return out, err
	}

	response, err := sendWithRetries(ctx, t, q, t.send)
	if err != nil {
		return out, err
	}
	err = json.Unmarshal(response, &out)
	return out, err
}

func (t *natsTransport) requestChunks(ctx context.Context, subject string, to io.Writer) (saved api.SavedStream, err error) {
	for {
		key := protocol.NewChunkKey()
		m, err := t.nextChunk(ctx, func(ctx context.Context) (*nats.Msg, error) { return t.nc.RequestWithContext(ctx, subject, key) })
		if err != nil {
			return saved, err
		}
		if m.Header.Get(api.HeaderBackupEnd) != "" {
			return savedStreamOf(m)
		}

		chunk, err := protocol.OpenChunk(key, m.Data)
		if err != nil {
			return saved, fmt.Errorf("decrypt a chunk of the backup: %w", err)
		}
		if _, err := to.Write(chunk); err != nil {
			return saved, err
		}
	}
}

func (t *natsTransport) receiveChunks(ctx context.Context, q outgoing, stream string, to io.Writer) (saved api.SavedStream, err error) {
	chunks, err := t.nc.SubscribeSync(t.nc.NewInbox())
	if err != nil {
		return saved, err
	}
	defer chunks.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed

	if _, err := t.beginBackup(ctx, q, api.Backup{Stream: stream, To: chunks.Subject}); err != nil {
		return saved, err
	}

	for {
		m, err := t.nextChunk(ctx, chunks.NextMsgWithContext)
		if err != nil {
			return saved, err
		}
		if m.Reply == "" {
			return savedStreamOf(m)
		}

		if _, err := to.Write(m.Data); err != nil {
			return saved, err
		}
		if err := m.Respond(nil); err != nil {
			return saved, fmt.Errorf("ask for the next chunk: %w", err)
		}
	}
}

// nextChunk bounds the wait for a message, and explains a failure.
func (t *natsTransport) nextChunk(ctx context.Context, await func(context.Context) (*nats.Msg, error)) (*nats.Msg, error) {
	waiting, cancel := context.WithTimeout(ctx, chunkTimeout)
	defer cancel()

	m, err := await(waiting)
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case err != nil && t.loggedOut() != nil:
		return nil, t.loggedOut()
	case err != nil:
		return nil, api.Errorf(api.Unavailable, "", "the node sends no more (%v): try again", err)
	}
	return m, nil
}

// savedStreamOf reads the message that ends the chunks.
func savedStreamOf(m *nats.Msg) (saved api.SavedStream, err error) {
	if err := json.Unmarshal(m.Data, &saved); err != nil || saved.Error == "" {
		return saved, err
	}
	return saved, api.Errorf(api.Unavailable, "", "%s: try again", saved.Error)
}
