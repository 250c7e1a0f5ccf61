package client

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// natsTransport sends requests on a NATS connection, which reconnects by itself.
type natsTransport struct {
	nc       *nats.Conn
	login    login
	suffix   string // follows the user in subjects: see api.SubjectSuffix
	attempts *attempts
}

// subjectSuffix is "" unless a connection has logged in with a scoped token.
func subjectSuffix(nc *nats.Conn) string {
	if nc == nil {
		return ""
	}
	return api.SubjectSuffix(nc.Opts.Token)
}

func (t *natsTransport) close() { t.nc.Close() }

func (t *natsTransport) givesUp(f failures) bool {
	leaderless := f.unavailable > 0 && f.overdue
	return !f.patient && (f.unknown > unknownRetriesMax || f.unavailable > UnavailableRetriesMax || leaderless)
}

func (t *natsTransport) send(ctx context.Context, q outgoing) (jsontext.Value, error) {
	msg := nats.NewMsg(q.prefix.Subject(q.user+t.suffix, q.entity, q.verb))
	msg.Data = q.body
	if q.id != "" {
		msg.Header.Set(api.HeaderRequestID, q.id)
	}
	if token := protocol.Token(ctx); token != "" {
		msg.Header.Set(protocol.HeaderToken, token)
	}
	protocol.WriteTrace(msg.Header, protocol.TraceFrom(ctx))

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
	if shortcut := protocol.ShortcutOf(ctx); shortcut != nil {
		reply, err := shortcut(ctx, from, msg)
		if reply != nil || err != nil {
			return reply, err
		}
	}

	if from == "" {
		return t.nc.RequestMsgWithContext(ctx, msg)
	}
	// nats.go has one subscription for all replies of a connection. This request needs its own: its
	// end tells the node that the caller is gone.
	inbox := t.nc.NewInbox()
	last := strings.LastIndexByte(inbox, '.')
	msg.Reply = inbox[:last+1] + from + inbox[last:]

	replies := make(chan *nats.Msg, 1) // SubscribeSync would allocate 512 KiB for each request
	sub, err := t.nc.ChanSubscribe(msg.Reply, replies)
	if err != nil {
		return nil, err
	}
	defer func() { _ = sub.Unsubscribe() }() // fails only when the connection is closed

	open, markClosed := context.WithCancel(context.Background())
	defer markClosed()
	sub.SetClosedHandler(func(string) { markClosed() })

	if err := t.nc.PublishMsg(msg); err != nil {
		return nil, err
	}

	select {
	case reply := <-replies:
		if len(reply.Data) == 0 && reply.Header.Get("Status") == "503" {
			return nil, nats.ErrNoResponders
		}
		return reply, nil
	case <-open.Done():
		return nil, nats.ErrConnectionClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
