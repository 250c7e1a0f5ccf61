package service

import (
	"bytes"
	"context"
	"runtime"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/projection"
)

// longBody is the size from which a request counts as large. Its commit delays those of others.
const longBody = budget.LargeBody

// largeMax bounds concurrent large reads, and concurrent large requests. Each takes many
// milliseconds of a processor or of the log, and delays all other requests.
func largeMax() int { return max(2, runtime.GOMAXPROCS(0)) }

// endpoint receives the requests of an operation from NATS.
func (s *Service) endpoint(name string) func(m *nats.Msg, done func(failure string)) {
	return func(m *nats.Msg, done func(failure string)) {
		subject, reply := m.Subject, m.Reply
		if !s.mayReply(subject, reply) {
			done(strconv.Itoa(api.Forbidden.Status()))
			return
		}

		from := s.overNATS(subject, reply)
		from.respond = func(answer any, err error) {
			response := newReply(s.cfg.Logger, subject, reply, answer, err)
			done(response.Header.Get(api.HeaderErrorCode))
			s.send(subject, response, err)
		}
		s.receive(name, m, from)
	}
}

// receive gives a request to a worker. It does not block, because an endpoint gets only one at a time.
func (s *Service) receive(name string, m *nats.Msg, from sender) {
	id, err := requestID(m.Header)
	if err != nil {
		from.respond(nil, err)
		return
	}

	operation := api.OperationOf(name)
	waits := mayWait(operation, m.Data)
	isPage := operation.Has(api.TraitLarge) && !waits

	c, err := charged(call{
		caller: from.connection, size: messageSize(m.Header, m.Data),
		do: func() {
			if !isPage || !from.isGone() {
				s.answer(name, id, m, from)
			}
		},
		refuse: func(stopping bool) { from.respond(nil, s.refusal(m.Subject, stopping)) },
	}, s.cfg.Budget.Messages, s.long)
	if err != nil {
		from.respond(nil, err)
		return
	}

	large := c
	switch {
	case isPage:
		c.do = func() { s.takeLarge(s.pages, from, large) }
	case len(m.Data) >= longBody && !waits, operation.Has(api.TraitBulk):
		c.do = func() { s.takeLarge(s.long, from, large) }
	}
	s.callers.take(c)
}

// mayReply tells whether the reply subject of a request is in its caller's own inbox, where inboxes are private. NATS does not
// check that. Such a request is dropped, as its caller could not read the answer, and another caller would.
func (s *Service) mayReply(subject, reply string) bool {
	if !s.cfg.PrivateInboxes || reply == "" {
		return true
	}
	user := api.UserOf(subject)
	inbox := api.InboxPrefix(user)
	id, isScoped := api.TokenOf(subject)
	if isScoped {
		inbox += "." + id
	}

	begins := func(prefix string) bool { return reply == prefix || strings.HasPrefix(reply, prefix+".") }
	if begins(inbox) || !isScoped && begins(api.LocalInboxPrefix) {
		return true
	}
	s.cfg.Logins.Refused(api.Errorf(api.Forbidden, "", "the reply subject is not in the caller's inbox: give the client the inbox prefix %s", inbox), "user", user)
	return false
}

// takeLarge gives a large call to one of a few workers. If the log does not answer, it fails the
// call first, so that the call cannot block a worker.
func (s *Service) takeLarge(few *workers, from sender, c call) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	if err := s.cfg.Scheduler.Read(ctx, func(*projection.State) {}); err != nil {
		c.memory.Release()
		from.respond(nil, err)
		return
	}
	few.take(c)
}

// requestID returns the id in a request's headers, or "" without one. The name of the header may
// be in upper or lower case. An empty id is an error, because its caller relies on it.
func requestID(headers nats.Header) (string, error) {
	for name, values := range headers {
		if !strings.EqualFold(name, api.HeaderRequestID) || len(values) == 0 {
			continue
		}
		if values[0] == "" {
			return "", api.Errorf(api.Invalid, api.HeaderRequestID, "the request id is empty: give one, or leave the header out; nothing was stored")
		}
		return values[0], nil
	}
	return "", nil
}

// mayWait reports whether a request may wait for minutes. It must not block one of the few workers for large calls.
func mayWait(operation api.Operation, body []byte) bool {
	return operation.Has(api.TraitWaits) && bytes.Contains(body, []byte(`"wait"`)) // parsing would need the budget
}

// refusal is the error of a request that gets no worker.
func (s *Service) refusal(subject string, stopping bool) error {
	if stopping {
		return api.Errorf(api.Unavailable, "", "this node is stopping: ask again; nothing was stored")
	}

	s.cfg.Logger.Warn("requests were refused: a client sends more than this node can answer", "subject", subject)
	return api.Errorf(api.Unavailable, "", "too many of your requests wait at this node: wait for responses before you send more; nothing was stored")
}

// reply answers a request with a record, or with err.
func (s *Service) reply(subject, reply string, answer any, err error) {
	s.send(subject, newReply(s.cfg.Logger, subject, reply, answer, err), err)
}

// send publishes the reply to a request on a subject. err is the request's error.
func (s *Service) send(subject string, m *nats.Msg, err error) {
	if m.Subject == "" {
		return // the caller wants no reply
	}
	if err := s.cfg.Callers.PublishMsg(m); err != nil {
		s.cfg.Logger.Debug("a reply could not be sent", "subject", subject, "error", err)
	}

	if s.cfg.Failed != nil && (api.Is(err, api.Unavailable) || api.Is(err, api.Timeout)) {
		s.cfg.Failed(m.Subject)
	}
}

func (s *Service) answer(name, id string, m *nats.Msg, from sender) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()

	memory, err := s.cfg.Budget.Decoding(ctx, m.Data)
	if err != nil {
		from.respond(nil, err)
		return
	}
	defer memory.Release()

	var answer any
	r, wait, err := s.newRequest(name, api.UserOf(m.Subject), id, command.ReadBody(m.Data))
	if err == nil {
		r.memory = memory
		r.reply = from.reply
		r.isGone = from.isGone
		r.trace = protocol.ReadTrace(m.Header)
		r.token, err = s.tokenOfMessage(ctx, r, m)
	}
	if err == nil {
		answer, err = s.carryOut(ctx, r, wait)
	}
	if api.Is(err, api.Timeout) && id == "" {
		err = api.Errorf(api.Timeout, "", "the outcome is unknown: look whether it was done before you repeat it; with a %s you could simply repeat it", api.HeaderRequestID)
	}
	if api.Is(err, api.Forbidden) && s.cfg.Logins != nil {
		s.cfg.Logins.Refused(err, "user", api.UserOf(m.Subject), "verb", name)
	}
	from.respond(answer, err)
}
