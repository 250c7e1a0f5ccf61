package web

import (
	"bytes"
	"context"
	"net/http"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// leaveIfIsolated returns a request that an isolated node does not keep for long, so that its caller tries another node.
// Call done after the request.
func (s *Server) leaveIfIsolated(r *http.Request, body []byte) (_ *http.Request, done func()) {
	ctx := r.Context()
	if s.cfg.Isolation.Isolated() {
		ctx = protocol.WithNoRetry(ctx)
	}

	done = func() {}
	if bytes.Contains(body, []byte(`"wait"`)) { // any other request ends within seconds, and with a more exact error
		ctx, done = s.cfg.Isolation.Track(ctx)
	}
	return r.WithContext(ctx), done
}

// errIsolated is the error of a request that an isolated node has ended.
func errIsolated(r *http.Request) error {
	cause := context.Cause(r.Context())
	if api.OperationOf(r.PathValue("entity") + "." + r.PathValue("verb")).Has(api.TraitRead) {
		return api.Errorf(api.Unavailable, "", "%v: ask another node", cause)
	}
	return api.Errorf(api.Timeout, "", "%v, so the outcome is unknown: repeat the request at another node, with the same request id", cause)
}

// streaming returns the session for a stream of events. It is nil while the node is isolated, so the stream ends at once.
func (s *Server) streaming() *session {
	if s.cfg.Isolation.Isolated() {
		return nil
	}
	return s.session.Load()
}

// untilIsolated ends the stream of a handler when the node is isolated. Its reader would see heartbeats, and miss all events.
func (s *Server) untilIsolated(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, done := s.cfg.Isolation.Track(r.Context())
		defer done()

		next(w, r.WithContext(ctx))
	}
}
