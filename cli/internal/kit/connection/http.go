package connection

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// localTimeout bounds a request with --data. A node without a leader takes four seconds to say so.
	localTimeout = 15 * time.Second
	// answerBytesMax bounds an answer over HTTP. The largest is the status of a cluster.
	answerBytesMax = 4 << 20
)

// newTransport returns a transport for one request. The fingerprint and the proxy are optional.
func newTransport(fingerprint string, proxy *url.URL) (*http.Transport, error) {
	transport := &http.Transport{Proxy: http.ProxyURL(proxy), DisableKeepAlives: true}
	if fingerprint == "" {
		return transport, nil
	}

	pinned, err := credential.Pin(fingerprint)
	if err != nil {
		return nil, api.Errorf(api.Invalid, "fingerprint", "%v", err)
	}
	pinned.MinVersion = tls.VersionTLS12 // an older nginx has nothing newer by default
	transport.TLSClientConfig = pinned

	if proxy != nil && proxy.Scheme == "https" { // the fingerprint is not that of the proxy
		transport.DialTLSContext = new(tls.Dialer).DialContext
	}
	return transport, nil
}

// sendHTTP sends a request to a node. A refusal by the node is an *api.Error. The secret is optional.
func sendHTTP(transport http.RoundTripper, req *http.Request, secret string) (jsontext.Value, error) {
	// A redirect could lead the secret to another address.
	web := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	if secret != "" {
		req.Header.Set("Authorization", "Bearer "+secret)
	}
	answer, err := web.Do(req)
	if _, unknown := errors.AsType[*tls.CertificateVerificationError](err); unknown || errors.Is(err, credential.ErrFingerprint) {
		return nil, api.Errorf(api.Invalid, "fingerprint", "the certificate of %s is not trusted: give the fingerprint that the node prints with --fingerprint", req.URL.Host)
	}
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close() //nolint:errcheck // it was read, or is not needed
	raw, err := io.ReadAll(io.LimitReader(answer.Body, answerBytesMax))
	if err != nil || answer.StatusCode == http.StatusOK {
		return raw, err
	}
	if refusal, err := render.Decode[api.ErrorBody](raw); err == nil && refusal.Error != nil {
		return nil, refusal.Error
	}
	return nil, fmt.Errorf("%s responds with %s", req.URL.Host, answer.Status)
}

// LocalNode is the node that runs in a data directory. The secret in that directory stands in for a token.
type LocalNode struct {
	api.LocalAccess
	dir string
}

// FindLocalNode reads from a data directory how to reach its node.
func FindLocalNode(dir string) (LocalNode, error) {
	path, local := filepath.Join(dir, api.LocalAccessFile), LocalNode{dir: dir}
	switch text, err := os.ReadFile(path); {
	case errors.Is(err, fs.ErrNotExist):
		return local, fmt.Errorf("no node runs in %s: start it, or give its --data", dir)
	case err != nil:
		return local, fmt.Errorf("%w: give the node's --data, and run this command as the account that runs the node", err)
	case json.Unmarshal(text, &local.LocalAccess) != nil || local.URL == "":
		return local, fmt.Errorf("%s is damaged: restart the node, which writes it again", path)
	}
	return local, nil
}

// Ask sends a verb of users, as a user.
func (n LocalNode) Ask(ctx context.Context, user, verb string, in any) (jsontext.Value, error) {
	body, err := json.Marshal(in, render.Lenient())
	if err != nil {
		return nil, err
	}
	return n.send(ctx, http.MethodPost, "/api/user/"+verb, user, body)
}

// Status works while the node starts, too.
func (n LocalNode) Status(ctx context.Context) (jsontext.Value, error) {
	return n.send(ctx, http.MethodGet, "/status", "", nil)
}

func (n LocalNode) send(ctx context.Context, method, path, user string, body []byte) (jsontext.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, localTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, n.URL+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Belfry-User", user)

	direct, err := newTransport(n.Fingerprint, nil) // a proxy would take the secret to another machine
	if err != nil {
		return nil, err
	}
	raw, err := sendHTTP(direct, req, n.Secret)
	if _, refused := errors.AsType[*api.Error](err); err != nil && !refused {
		return nil, fmt.Errorf("the node of %s does not respond (%w): start it, and try again when it is ready", n.dir, err)
	}
	return raw, err
}

// DefaultHTTPAddr is the default of --http-addr.
const DefaultHTTPAddr = "127.0.0.1:8420"
