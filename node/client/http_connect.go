package client

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"net/http"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

// failoverTimeout is how long one of several servers may take to accept a connection, or to respond to a probe.
const failoverTimeout = 5 * time.Second

func (c Config) probeTimeout() time.Duration {
	if strings.Contains(c.URL, ",") {
		return min(c.Timeout, failoverTimeout)
	}
	return c.Timeout
}

// selection is the server that gets the requests. It never changes: the transport replaces it.
type selection struct {
	index int
	// probed says that Belfry has responded there. If it is false, the next probe begins at index.
	probed bool
	prefix string // of that Belfry
}

// connectHTTP probes the servers with the retries of a request: behind one address, only some nodes may serve.
func connectHTTP(ctx context.Context, cfg Config) (*Client, error) {
	t, err := newHTTPTransport(cfg)
	if err != nil {
		return nil, err
	}

	selected, err := sendWithRetries(ctx, t, outgoing{}, func(ctx context.Context, _ outgoing) (*selection, error) {
		return t.selectServer(ctx)
	})
	if err != nil {
		t.close()
		return nil, err
	}

	cfg.Prefix = cmp.Or(cfg.Prefix, selected.prefix)
	return newOwner(cfg, t), nil
}

// selectServer returns the server for the next request. At first and after a failure, it probes the servers in turn.
// A proxy's 502 leaves the outcome of a write unknown, while a failed probe proves that the write was not sent.
func (t *httpTransport) selectServer(ctx context.Context) (*selection, error) {
	last := t.selected.Load()
	if last.probed {
		return last, nil
	}

	var failure error
	for n := range t.servers {
		index := (last.index + n) % len(t.servers)
		prefix, err := t.probe(ctx, t.servers[index])
		if err == nil {
			found := &selection{index: index, probed: true, prefix: prefix}
			t.selected.Store(found)
			return found, nil
		}

		if failure == nil || temporary(err) == nil { // a stopped node must not hide the refusal of another
			failure = err
		}
		if ctx.Err() != nil { // else a silent server would use up every short deadline
			t.selected.CompareAndSwap(last, &selection{index: (index + 1) % len(t.servers)})
			break
		}
	}
	return nil, failure
}

// failOver makes the next request probe the servers, beginning after the one that has failed.
func (t *httpTransport) failOver(failed *selection) {
	next := &selection{index: (failed.index + 1) % len(t.servers)}
	isFirst := t.selected.CompareAndSwap(failed, next)
	if isFirst {
		t.servers[failed.index].conns.CloseIdleConnections() // after a crash, each would cost an attempt
	}
}

// probe checks that Belfry serves at a server and accepts the token. It returns Belfry's prefix.
func (t *httpTransport) probe(ctx context.Context, server *httpServer) (prefix string, _ error) {
	ctx, cancel := context.WithTimeoutCause(ctx, t.cfg.probeTimeout(), errSilent)
	defer cancel()

	request, err := t.newRequest(ctx, http.MethodGet, server.url+protocol.SessionPath, nil)
	if err != nil {
		return "", err
	}
	response, err := server.conns.RoundTrip(request)
	if err != nil {
		return "", server.unreachable(err)
	}
	defer response.Body.Close() //nolint:errcheck // it is only read

	body, err := readBody(response)
	if err != nil {
		return "", server.unreachable(err)
	}

	var session struct { // of api.Session
		Closed   *bool  `json:"closed"`
		LoggedIn bool   `json:"logged_in"`
		Refusal  string `json:"refusal"`
	}
	switch {
	case response.StatusCode != http.StatusOK, json.Unmarshal(body, &session) != nil, session.Closed == nil:
		return "", server.responseError(outgoing{}, response, body)
	case t.cfg.Token != "" && !session.LoggedIn:
		return "", api.Errorf(api.Unauthorized, "", `the token is wrong, expired or deleted at %s: get a new one with "belfry user token create", and run "belfry login %s"`, server.url, t.cfg.URL)
	case session.Refusal != "":
		return "", api.Errorf(api.Unauthorized, "", "%s: %s", server.url, session.Refusal)
	case *session.Closed && !session.LoggedIn:
		return "", api.Errorf(api.Unauthorized, "", `%s needs a login: run "belfry login %s", or give a token in BELFRY_TOKEN or Config.Token`, server.url, t.cfg.URL)
	}
	return response.Header.Get(protocol.HeaderPrefix), nil
}
