package connection

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// httpTimeout bounds the request for a status over HTTP.
const httpTimeout = 5 * time.Second

// StatusOverHTTP asks the node at host:port. It uses the kept login only for a node that the login has seen.
func (c *Connection) StatusOverHTTP(ctx context.Context, addr string) (jsontext.Value, error) {
	kept, err := ReadLogin()
	if err != nil {
		return nil, err
	}
	addr = strings.TrimRight(strings.TrimPrefix(strings.TrimPrefix(addr, "https://"), "http://"), "/") // the status shows addresses with a scheme, too
	if !slices.Contains(kept.HTTP, addr) {
		kept = KeptLogin{}
	}
	raw, err := getStatus(ctx, addr, c.withLogin(client.Config{}, kept))
	switch _, refused := errors.AsType[*api.Error](err); {
	case api.Is(err, api.Unauthorized) && kept.Token == "":
		return nil, fmt.Errorf("%w; no login is saved for %s: give a token in %s", err, addr, TokenVariable)
	case err != nil && !refused:
		return nil, fmt.Errorf("no node responds over HTTP at %s: check that it is running, and give its --http-addr (%w)", addr, err)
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
	if raw, err := sendThroughProxy(req, cfg.Token, cfg.Fingerprint); !errors.Is(err, http.ErrSchemeMismatch) {
		return raw, err
	}
	if cfg.Token != "" && !credential.IsLoopback(req.URL.Hostname()) && !cfg.AllowUnencrypted {
		return nil, api.Errorf(api.Invalid, "", "%s does not encrypt, so the token was not sent: check the address, or accept that with --allow-unencrypted", addr)
	}
	req.URL.Scheme = "http"
	return sendThroughProxy(req, cfg.Token, "")
}

// sendThroughProxy is sendHTTP with HTTPS_PROXY, HTTP_PROXY and NO_PROXY.
func sendThroughProxy(req *http.Request, token, fingerprint string) (jsontext.Value, error) {
	proxy, err := http.ProxyFromEnvironment(req)
	if err != nil { // it may quote a password
		return nil, api.Errorf(api.Invalid, "", "the proxy for %s cannot be used: correct HTTPS_PROXY or HTTP_PROXY", req.URL.Host)
	}

	transport := http.DefaultTransport // it finds the same proxy
	if fingerprint != "" {
		transport, err = newTransport(fingerprint, proxy)
		if err != nil {
			return nil, err
		}
	}

	raw, err := sendHTTP(transport, req, token)
	if err != nil && proxy != nil {
		return nil, fmt.Errorf("%w; the proxy is %s", err, proxy.Host)
	}
	return raw, err
}
