package client

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

// natsTransport sends requests on a NATS connection, which reconnects by itself.
type natsTransport struct {
	nc       *nats.Conn
	login    login
	attempts *attempts
}

func (t *natsTransport) close() { t.nc.Close() }

func (t *natsTransport) givesUp(f failures) bool {
	leaderless := f.unavailable > 0 && f.overdue
	return !f.patient && (f.unknown > unknownRetriesMax || f.unavailable > UnavailableRetriesMax || leaderless)
}

func (t *natsTransport) send(ctx context.Context, q outgoing) (jsontext.Value, error) {
	msg := nats.NewMsg(q.prefix.Subject(q.user, q.entity, q.verb))
	msg.Data = q.body
	if q.id != "" {
		msg.Header.Set(api.HeaderRequestID, q.id)
	}

	attempt, end := t.attempts.begin(ctx, msg.Subject, q.timeout+q.wait)
	defer end()

	started := time.Now()
	reply, err := t.request(attempt, msg, q.from)
	if err != nil {
		return nil, t.noReplyError(ctx, q, cmp.Or(context.Cause(attempt), err), time.Since(started))
	}

	if reply.Header.Get(api.HeaderError) != "" || reply.Header.Get(api.HeaderErrorCode) != "" {
		return nil, errorOf(reply)
	}
	return reply.Data, nil
}

func (t *natsTransport) request(ctx context.Context, msg *nats.Msg, from string) (*nats.Msg, error) {
	if from == "" {
		return t.nc.RequestMsgWithContext(ctx, msg)
	}
	// nats.go has one subscription for all replies of a connection. This request needs its own: its
	// end tells the node that the caller is gone.
	inbox := t.nc.NewInbox()
	last := strings.LastIndexByte(inbox, '.')
	msg.Reply = inbox[:last+1] + from + inbox[last:]
	sub, err := t.nc.SubscribeSync(msg.Reply)
	if err != nil {
		return nil, err
	}
	defer func() { _ = sub.Unsubscribe() }() // fails only when the connection is closed
	if err := t.nc.PublishMsg(msg); err != nil {
		return nil, err
	}
	return sub.NextMsgWithContext(ctx)
}

func (t *natsTransport) saveStream(ctx context.Context, q outgoing, stream string, to io.Writer) (saved api.SavedStream, err error) {
	chunks, err := t.nc.SubscribeSync(t.nc.NewInbox())
	if err != nil {
		return saved, err
	}
	defer chunks.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed

	q.body, err = json.Marshal(api.Backup{Stream: stream, To: chunks.Subject}, lenient())
	if err != nil {
		return saved, err
	}
	if _, err := sendWithRetries(ctx, t, q, t.send); err != nil {
		return saved, err
	}

	for {
		waiting, cancel := context.WithTimeout(ctx, chunkTimeout)
		m, err := chunks.NextMsgWithContext(waiting)
		cancel()
		switch {
		case ctx.Err() != nil:
			return saved, context.Cause(ctx)
		case err != nil && t.loggedOut() != nil:
			return saved, t.loggedOut()
		case err != nil:
			return saved, api.Errorf(api.Unavailable, "", "the node sends no more (%v): try again", err)
		case m.Reply == "":
			if err := json.Unmarshal(m.Data, &saved); err != nil || saved.Error == "" {
				return saved, err
			}
			return saved, api.Errorf(api.Unavailable, "", "%s: try again", saved.Error)
		}
		if _, err := to.Write(m.Data); err != nil {
			return saved, err
		}
		if err := m.Respond(nil); err != nil {
			return saved, fmt.Errorf("ask for the next chunk: %w", err)
		}
	}
}
