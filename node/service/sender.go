package service

import (
	"context"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

// sender is where a request comes from, and where its response goes.
type sender struct {
	connection string // connections take turns
	reply      string // the subject of the response; "" if the caller is in this process, or wants none
	isGone     func() bool
	respond    func(answer any, err error)
}

// overNATS returns the sender of a message.
func (s *Service) overNATS(subject, reply string) sender {
	return sender{
		connection: callerOf(reply),
		reply:      reply,
		isGone:     func() bool { return reply != "" && s.cfg.HasListener != nil && !s.cfg.HasListener(reply) },
		respond:    func(answer any, err error) { s.reply(subject, reply, answer, err) },
	}
}

// Serve is a protocol.Shortcut. It gives a request of this node's HTTP listener to the same queues as one from NATS.
func (s *Service) Serve(ctx context.Context, connection string, m *nats.Msg) (*nats.Msg, error) {
	name := strings.TrimPrefix(m.Subject, s.subjects().Service()+".api."+api.UserOf(m.Subject)+".")
	if s.verbs[name] == nil {
		return nil, nil // another node may know it
	}

	replies := make(chan *nats.Msg, 1)
	s.receive(name, m, sender{
		connection: connection,
		isGone:     func() bool { return ctx.Err() != nil },
		respond:    func(answer any, err error) { replies <- newReply(s.cfg.Logger, m.Subject, "", answer, err) },
	})

	select {
	case reply := <-replies:
		return reply, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
