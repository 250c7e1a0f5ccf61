package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
)

// idleTimeout is shorter than that of common proxies. A write on a connection that is being closed has an unknown outcome.
const idleTimeout = 30 * time.Second

// httpServer is the HTTP port of a node, or a reverse proxy before it.
type httpServer struct {
	url   string   // without credentials, and without a slash at its end
	proxy *url.URL // of HTTPS_PROXY or HTTP_PROXY, or nil
	// conns is used without an http.Client, so that no redirect leads the token elsewhere.
	conns *http.Transport
}

// newHTTPServer checks one of the URLs of cfg. It does not connect.
func newHTTPServer(cfg Config, text string) (*httpServer, error) {
	target, err := parseHTTPURL(cfg, text)
	if err != nil {
		return nil, err
	}
	proxy, err := http.ProxyFromEnvironment(&http.Request{URL: target})
	if err != nil { // it may quote a password
		return nil, api.Errorf(api.Invalid, "", "the proxy for %s cannot be used: correct HTTPS_PROXY or HTTP_PROXY", target)
	}

	dialer := &net.Dialer{Timeout: cfg.probeTimeout()}
	conns := &http.Transport{
		Proxy:                  http.ProxyURL(proxy),
		OnProxyConnectResponse: checkTunnel,
		DialContext:            dialer.DialContext,
		TLSHandshakeTimeout:    dialer.Timeout,
		IdleConnTimeout:        idleTimeout,
		MaxIdleConnsPerHost:    httpRequestsMax,
	}
	if target.Scheme == "https" {
		conns.TLSClientConfig, err = trust(cfg.Fingerprint)
		if err != nil {
			return nil, err
		}
	}
	if proxy != nil && proxy.Scheme == "https" { // the fingerprint is not that of the proxy
		authorities, err := trust("")
		if err != nil {
			return nil, err
		}
		conns.DialTLSContext = (&tls.Dialer{NetDialer: dialer, Config: authorities}).DialContext
	}

	return &httpServer{url: target.String(), proxy: proxy, conns: conns}, nil
}

// parseHTTPURL refuses a URL that is malformed, or that would expose the token.
func parseHTTPURL(cfg Config, text string) (*url.URL, error) {
	target, err := url.Parse(strings.TrimRight(strings.TrimSpace(text), "/"))
	switch {
	case err != nil, target.Hostname() == "", strings.ContainsAny(text, "@?#"): // the text may have a secret
		return nil, api.Errorf(api.Invalid, "", "an address is malformed: write it like https://belfry.example.com, without user, password or query")
	case target.Scheme == "https":
		return target, nil
	case target.Scheme != "http":
		return nil, api.Errorf(api.Invalid, "", "%s is in a list of HTTP addresses: give only addresses of NATS, or only of HTTP", target)
	case cfg.Fingerprint != "":
		return nil, api.Errorf(api.Invalid, "fingerprint", "%s does not encrypt, so it has no fingerprint: write https://, or leave out the fingerprint", target)
	case cfg.Token != "" && !cfg.AllowUnencrypted && !credential.IsLoopback(target.Hostname()):
		return nil, api.Errorf(api.Invalid, "", "%s does not encrypt, so the token was not sent: write https://, or accept that with --allow-unencrypted or Config.AllowUnencrypted", target)
	}
	return target, nil
}

// trust accepts the certificate with a fingerprint. Without one, it accepts those of this machine and of SSL_CERT_FILE.
func trust(fingerprint string) (*tls.Config, error) {
	if fingerprint != "" {
		pinned, err := credential.Pin(fingerprint)
		if err != nil {
			return nil, api.Errorf(api.Invalid, "fingerprint", "%v", err)
		}
		pinned.MinVersion = tls.VersionTLS12 // by default, nginx has TLS 1.3 only since its version 1.23.4
		return pinned, nil
	}

	file := os.Getenv("SSL_CERT_FILE") // with the GODEBUG of belfry, Go itself ignores it on macOS and Windows
	if file == "" {
		return &tls.Config{}, nil
	}

	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	text, err := os.ReadFile(file)
	if err != nil || !roots.AppendCertsFromPEM(text) {
		return nil, api.Errorf(api.Invalid, "", "no certificate can be read from %s: name a PEM file in SSL_CERT_FILE", file)
	}
	return &tls.Config{RootCAs: roots}, nil
}

// checkTunnel puts the status into the error of a refused CONNECT.
func checkTunnel(_ context.Context, _ *url.URL, _ *http.Request, response *http.Response) error {
	if response.StatusCode == http.StatusOK {
		return nil
	}
	return fmt.Errorf("it responds with %s", statusText(response))
}

// unreachable is the error for a request that got no connection, or a probe that got no response.
func (s *httpServer) unreachable(err error) error {
	failed, isNetwork := errors.AsType[*net.OpError](err)
	atProxy := isNetwork && failed.Op == "proxyconnect"
	unknown, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, unencrypted := errors.AsType[tls.RecordHeaderError](err)

	switch {
	case untrusted && !atProxy:
		return &UnknownCertificateError{credential.Fingerprint(unknown.UnverifiedCertificates[0]), api.Errorf(api.Invalid, "fingerprint",
			"the certificate of %s is not trusted (%v): name its CA in SSL_CERT_FILE, or give its fingerprint in BELFRY_FINGERPRINT or Config.Fingerprint", s.url, unknown.Err)}
	case errors.Is(err, credential.ErrFingerprint):
		return api.Errorf(api.Invalid, "fingerprint", `the certificate of %s has another fingerprint: if its operator has replaced it, give the new one, or run "belfry logout" and log in again`, s.url)
	case unencrypted && !atProxy:
		return api.Errorf(api.Invalid, "", "%s does not speak HTTPS: check the port, or write http://", s.url)
	case s.proxy != nil:
		return api.Errorf(api.Unavailable, "", "cannot reach %s through the proxy %s (%v): check the address, HTTPS_PROXY and NO_PROXY", s.url, s.proxy.Host, err)
	}
	return api.Errorf(api.Unavailable, "", "cannot reach %s (%v): check that Belfry runs, and that this is its HTTP address", s.url, err)
}
