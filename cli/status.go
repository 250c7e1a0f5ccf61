package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/address"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

const (
	// defaultHTTPAddr is the default of --http-addr.
	defaultHTTPAddr = "127.0.0.1:8420"
	// httpTimeout bounds the request for a status over HTTP.
	httpTimeout = 5 * time.Second
)

// clusterStatus asks the node of --data or --http. Without these flags it asks over NATS and, if the default one does not
// answer, over HTTP: a node that starts and waits for others answers only there.
func clusterStatus(ctx context.Context, s *session) (jsontext.Value, error) {
	if s.line.flags.IsSet("data") {
		local, err := findLocalNode(s.line.flags.String("data"))
		if err != nil {
			return nil, err
		}
		return local.status(ctx)
	}
	if addr := s.line.flags.String("http"); addr != "" {
		return statusOverHTTP(ctx, s, addr)
	}
	raw, err := s.conn.ask(ctx, "cluster", "status", struct{}{})
	if !api.Is(err, api.Unavailable) {
		return raw, err
	}
	if cfg, _ := s.conn.config(); s.line.flags.IsSet("nats") || cfg.URL != client.DefaultURL { // the default address may be that of another Belfry
		return nil, fmt.Errorf("%w; to ask a node that is starting, name it with --http", err)
	}
	if raw, err := statusOverHTTP(ctx, s, defaultHTTPAddr); err == nil {
		return raw, nil
	}
	return nil, fmt.Errorf("%w; no node answers over HTTP at %s either: name one with --http", err, defaultHTTPAddr)
}

// statusOverHTTP asks the node at host:port. It uses the kept login only for a node that the login has seen.
func statusOverHTTP(ctx context.Context, s *session, addr string) (jsontext.Value, error) {
	kept, err := readLogin()
	if err != nil {
		return nil, err
	}
	addr = strings.TrimPrefix(strings.TrimPrefix(addr, "https://"), "http://") // the status shows addresses with a scheme, too
	if !slices.Contains(kept.HTTP, addr) {
		kept = keptLogin{}
	}
	raw, err := getStatus(ctx, addr, s.conn.withLogin(client.Config{}, kept))
	switch _, refused := errors.AsType[*api.Error](err); {
	case api.Is(err, api.Unauthorized) && kept.Token == "":
		return nil, fmt.Errorf("%w; no login is kept for %s: give a token in %s", err, addr, tokenVariable)
	case err != nil && !refused:
		return nil, fmt.Errorf("no node answers over HTTP at %s: see that it runs, and give its --http-addr", addr)
	}
	return raw, err
}

// getStatus tries TLS first. Without TLS, the token stays on this machine unless cfg allows more.
func getStatus(ctx context.Context, addr string, cfg client.Config) (jsontext.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, httpTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+addr+"/status", nil)
	if err != nil {
		return nil, err
	}
	if raw, err := sendHTTP(req, cfg.Token, cfg.Fingerprint); !errors.Is(err, http.ErrSchemeMismatch) {
		return raw, err
	}
	if cfg.Token != "" && !address.IsLoopback(req.URL.Hostname()) && !cfg.AllowUnencrypted {
		return nil, api.Errorf(api.Invalid, "", "%s does not encrypt, so the token was not sent: check the address, or accept that with --allow-unencrypted", addr)
	}
	req.URL.Scheme = "http"
	return sendHTTP(req, cfg.Token, "")
}
