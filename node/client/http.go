package client

import (
	"bytes"
	"context"
	"encoding/json/jsontext"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"unicode"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// httpRequestsMax bounds the concurrent requests of a client, since each takes a connection, and nginx has 512 by default.
// Requests with a wait do not count: they would block the others for minutes.
const httpRequestsMax = 64

// Causes of an early end of an HTTP request.
var (
	errClosed = errors.New("the client is closed")
	errSilent = errors.New("no response in time")
)

// httpTransport sends requests to one of its servers until that one fails.
type httpTransport struct {
	cfg      Config
	servers  []*httpServer
	selected atomic.Pointer[selection]
	slots    chan struct{} // see httpRequestsMax

	open context.Context //nolint:containedctx // it is the transport's lifetime, and ends with close
	stop context.CancelFunc
}

func newHTTPTransport(cfg Config) (*httpTransport, error) {
	t := &httpTransport{cfg: cfg, slots: make(chan struct{}, httpRequestsMax)}
	for text := range strings.SplitSeq(cfg.URL, ",") {
		server, err := newHTTPServer(cfg, text)
		if err != nil {
			return nil, err
		}
		t.servers = append(t.servers, server)
	}

	t.selected.Store(&selection{})
	t.open, t.stop = context.WithCancel(context.Background())
	return t, nil
}

func (t *httpTransport) close() {
	t.stop()
	for _, server := range t.servers {
		server.conns.CloseIdleConnections()
	}
}

// givesUp counts both kinds of failure alike, since a load balancer may send several attempts to a dead node.
// A slow first attempt gets a retry too, which may reach another node.
func (t *httpTransport) givesUp(f failures) bool {
	if t.open.Err() != nil {
		return true
	}

	failed := f.unavailable + f.unknown
	return !f.patient && (failed > UnavailableRetriesMax || failed > 1 && f.overdue)
}

func (t *httpTransport) send(ctx context.Context, q outgoing) (jsontext.Value, error) {
	switch {
	case len(q.body) > api.RequestBytesMax:
		return nil, api.Errorf(api.TooLarge, "", "the request %s has %d bytes, Belfry takes %d: send less at once", q.name(), len(q.body), api.RequestBytesMax)
	case strings.ContainsFunc(q.id, unicode.IsControl):
		return nil, api.Errorf(api.Invalid, api.HeaderRequestID, "the request id has a control character: give a string of one line")
	}

	ctx, cancel := context.WithTimeoutCause(ctx, q.timeout+q.wait, errSilent)
	defer cancel()

	if q.wait == 0 {
		select {
		case t.slots <- struct{}{}:
			defer func() { <-t.slots }()
		case <-ctx.Done():
			return nil, api.Errorf(api.Unavailable, "", "%s was not sent in time: allow more time, or send fewer requests at once", q.name())
		}
	}

	return t.attempt(ctx, q, "/api/"+url.PathEscape(q.entity)+"/"+url.PathEscape(q.verb), io.Discard)
}

// attempt sends a request to the selected server, and fails over if another one may do better. Frames of data go to data.
func (t *httpTransport) attempt(ctx context.Context, q outgoing, path string, data io.Writer) (jsontext.Value, error) {
	if t.open.Err() != nil {
		return nil, q.undelivered(api.Errorf(api.Invalid, "", "%v: connect again", errClosed))
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop := context.AfterFunc(t.open, func() { cancel(errClosed) })
	defer stop()

	selected, err := t.selectServer(ctx)
	if api.Is(err, api.Unauthorized) {
		return nil, err
	}
	if err != nil {
		return nil, asUnavailable(err)
	}

	result, err := t.post(ctx, t.servers[selected.index], q, path, data)
	failed := api.Is(err, api.Unavailable) || api.Is(err, api.Timeout)
	if failed && !errors.Is(context.Cause(ctx), context.Canceled) {
		t.failOver(selected)
	}
	return result, err
}

func (t *httpTransport) post(ctx context.Context, server *httpServer, q outgoing, path string, data io.Writer) (jsontext.Value, error) {
	var connected atomic.Bool // until then, no byte of the request has left
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})

	request, err := t.newRequest(ctx, http.MethodPost, server.url+path, q.body)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Accept", "application/json, "+protocol.ContentType)
	request.Header.Set(protocol.HeaderNoRetry, "true")
	request.Header.Set(protocol.HeaderUser, q.user)
	request.Header.Set(protocol.HeaderPrefix, string(q.prefix))
	if q.id != "" {
		request.Header.Set(api.HeaderRequestID, q.id)
	}
	protocol.WriteTrace(request.Header, protocol.TraceFrom(ctx))

	response, err := server.conns.RoundTrip(request)
	if err != nil && !connected.Load() {
		return nil, asUnavailable(server.unreachable(err))
	}
	if err != nil {
		return nil, server.interrupted(q, err)
	}
	defer response.Body.Close() //nolint:errcheck // it is only read

	return server.readResponse(q, response, data)
}

// newRequest returns a request with the token.
func (t *httpTransport) newRequest(ctx context.Context, method, target string, body []byte) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}

	request.Header.Set("User-Agent", t.cfg.Name)
	if t.cfg.Token != "" {
		request.Header.Set("Authorization", "Bearer "+t.cfg.Token)
	}
	return request, nil
}

// asUnavailable is for a request that was not sent. Connect has succeeded with these settings, so even a bad certificate
// may be temporary.
func asUnavailable(err error) *api.Error {
	return &api.Error{Code: api.Unavailable, Message: api.AsError(err).Message}
}
