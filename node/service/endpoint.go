package service

import (
	"bytes"
	"context"
	"runtime"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/belfryhq/belfry/eventlog"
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

// endpoint gives requests to workers, because micro handles only one at a time.
func (s *Service) endpoint(name string) micro.Handler {
	operation := api.OperationOf(name)

	return micro.HandlerFunc(func(m micro.Request) {
		subject, reply, data := m.Subject(), m.Reply(), m.Data()
		if !s.mayReply(subject, reply) {
			return
		}
		id, err := requestID(nats.Header(m.Headers()))
		if err != nil {
			s.reply(subject, reply, nil, err)
			return
		}

		trace := protocol.ReadTrace(m.Headers())
		token := m.Headers().Get(protocol.HeaderToken)
		size := messageSize(nats.Header(m.Headers()), data)
		waits := mayWait(operation, data)
		isPage := operation.Has(api.TraitLarge) && !waits
		c, err := charged(call{
			caller: callerOf(reply), size: size,
			do: func() {
				if !isPage || s.cfg.HasListener == nil || s.cfg.HasListener(reply) { // otherwise the caller is gone
					s.answer(name, subject, reply, id, token, trace, data)
				}
			},
			refuse: func(stopping bool) { s.refuse(subject, reply, stopping) },
		}, s.cfg.Budget.Messages, s.long)
		if err != nil {
			s.reply(subject, reply, nil, err)
			return
		}

		large := c
		switch {
		case isPage:
			c.do = func() { s.takeLarge(s.pages, subject, reply, large) }
		case len(data) >= longBody && !waits, operation.Has(api.TraitBulk):
			c.do = func() { s.takeLarge(s.long, subject, reply, large) }
		}
		s.callers.take(c)
	})
}

// mayReply tells whether the reply subject of a request is in its caller's own inbox, where inboxes are private. NATS does not
// check that. Such a request is dropped, as its caller could not read the answer, and another caller would.
func (s *Service) mayReply(subject, reply string) bool {
	if !s.cfg.PrivateInboxes || reply == "" {
		return true
	}
	user := api.UserOf(subject)
	inbox, _, _ := strings.Cut(reply, ".")
	if inbox == api.LocalInboxPrefix || inbox == api.InboxPrefix(user) {
		return true
	}
	s.cfg.Logins.Refused(api.Errorf(api.Forbidden, "", "the reply subject is not in the caller's inbox: give the client the inbox prefix %s", api.InboxPrefix(user)), "user", user)
	return false
}

// takeLarge gives a large call to one of a few workers. If the log does not answer, it fails the
// call first, so that the call cannot block a worker.
func (s *Service) takeLarge(few *workers, subject, reply string, c call) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	if err := s.cfg.Scheduler.Read(ctx, func(*projection.State) {}); err != nil {
		c.memory.Release()
		s.reply(subject, reply, nil, err)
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

// refuse answers a request that gets no worker.
func (s *Service) refuse(subject, reply string, stopping bool) {
	err := api.Errorf(api.Unavailable, "", "this node is stopping: ask again; nothing was stored")
	if !stopping {
		err = api.Errorf(api.Unavailable, "", "too many of your requests wait at this node: wait for responses before you send more; nothing was stored")
		s.cfg.Logger.Warn("requests were refused: a client sends more than this node can answer", "subject", subject)
	}
	s.reply(subject, reply, nil, err)
}

// reply answers a request with a record, or with err.
func (s *Service) reply(subject, reply string, answer any, err error) {
	m := newReply(s.cfg.Logger, subject, reply, answer, err)
	if reply == "" {
		return // the caller wants no reply
	}
	if err := s.cfg.Callers.PublishMsg(m); err != nil {
		s.cfg.Logger.Debug("a reply could not be sent", "subject", subject, "error", err)
	}

	if s.cfg.Failed != nil && (api.Is(err, api.Unavailable) || api.Is(err, api.Timeout)) {
		s.cfg.Failed(reply)
	}
}

func (s *Service) answer(name, subject, reply, id, token string, trace *eventlog.Trace, body []byte) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()

	memory, err := s.cfg.Budget.Decoding(ctx, body)
	if err != nil {
		s.reply(subject, reply, nil, err)
		return
	}
	defer memory.Release()

	var answer any
	r, wait, err := s.newRequest(name, api.UserOf(subject), id, command.ReadBody(body))
	if err == nil {
		r.memory = memory
		r.reply = reply
		r.trace = trace
		r.token, err = s.tokenOf(ctx, r, token)
	}
	if err == nil {
		answer, err = s.carryOut(ctx, r, wait)
	}
	if api.Is(err, api.Timeout) && id == "" {
		err = api.Errorf(api.Timeout, "", "the outcome is unknown: look whether it was done before you repeat it; with a %s you could simply repeat it", api.HeaderRequestID)
	}
	if api.Is(err, api.Forbidden) && s.cfg.Logins != nil {
		s.cfg.Logins.Refused(err, "user", api.UserOf(subject), "verb", name)
	}
	s.reply(subject, reply, answer, err)
}
