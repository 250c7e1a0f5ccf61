package web

import (
	"context"
	"net"
	"net/http"
	"sync"

	"github.com/belfryhq/belfry/node/api"
)

// peerKey is the key of a connection's check in the context of its requests.
type peerKey struct{}

// withPeerCheck prepares Config.AdmitPeer for a connection. It runs at most once, and never for webhooks or with a token.
func (s *Server) withPeerCheck(ctx context.Context, conn net.Conn) context.Context {
	if s.cfg.AdmitPeer == nil {
		return ctx
	}

	check := sync.OnceValue(func() error { return s.cfg.AdmitPeer(conn.LocalAddr(), conn.RemoteAddr()) })
	return context.WithValue(ctx, peerKey{}, check)
}

// admitPeer returns an error if a request needs a token although authentication is off.
func admitPeer(r *http.Request) error {
	check, isChecked := r.Context().Value(peerKey{}).(func() error)
	if !isChecked {
		return nil
	}
	return check()
}

// peerRefusal returns the message of admitPeer, or "".
func peerRefusal(r *http.Request) string {
	err := admitPeer(r)
	if err == nil {
		return ""
	}
	return api.AsError(err).Message
}
