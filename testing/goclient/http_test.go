package goclient

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

var httpToken = api.NewToken("ann", strings.Repeat("A", 26))

// site is an HTTP server with scripted responses.
type site struct {
	*httptest.Server
	down atomic.Bool // everything gets 502, as from a proxy without a node

	mu  sync.Mutex
	ids []string // of the POST requests
}

// newSite returns a site that is not started. POST requests get the responses in turn, and the last one is repeated.
func newSite(t *testing.T, responses ...http.HandlerFunc) *site {
	s := &site{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		next := respond(200, `{"closed":false,"logged_in":true}`)
		if r.Method == http.MethodPost {
			s.mu.Lock()
			next = responses[min(len(s.ids), len(responses)-1)]
			s.ids = append(s.ids, r.Header.Get(api.HeaderRequestID))
			s.mu.Unlock()
		}
		if s.down.Load() {
			next = respond(502, "<html>")
		}
		next(w, r)
	}))
	s.Config.SetKeepAlivesEnabled(false)
	t.Cleanup(s.Close)
	return s
}

func startSite(t *testing.T, responses ...http.HandlerFunc) *site {
	s := newSite(t, responses...)
	s.Start()
	return s
}

func (s *site) requestIDs() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.ids)
}

func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func hangUp(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func connectTo(t *testing.T, urls ...string) *client.Client {
	t.Helper()
	c, err := client.Connect(t.Context(), client.Config{URL: strings.Join(urls, ","), Token: httpToken})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func createItem(ctx context.Context, c *client.Client) error {
	_, err := c.Ask(ctx, "item", "create", struct{}{})
	return err
}

func TestTheOutcomeOfAWriteOverHTTP(t *testing.T) {
	setting.Long(t)
	type script = []http.HandlerFunc
	const all = 1 + client.UnavailableRetriesMax
	done := respond(200, `{}`)
	var cases sync.WaitGroup // they mostly pause, so more run at once than t.Parallel allows
	defer cases.Wait()

	for name, test := range map[string]struct {
		responses script
		want      api.Code
		attempts  int
	}{
		"a lost response is retried":              {script{hangUp, done}, "", 2},
		"Belfry's unavailable is retried":         {script{respond(503, `{"error":{"code":"unavailable"}}`), done}, "", 2},
		"a balancer may choose a dead node twice": {script{hangUp, respond(502, ""), done}, "", 3},
		"Belfry's refusal is final":               {script{respond(409, `{"error":{"code":"conflict"}}`)}, api.Conflict, 1},
		"a lost connection is unknown":            {script{hangUp}, api.Timeout, all},
		"a proxy's 502 is unknown":                {script{respond(502, "<html>")}, api.Timeout, all},
		"a proxy's 503 is unknown":                {script{respond(503, "<html>")}, api.Timeout, all},
		"a gateway's JSON is unknown":             {script{respond(504, `{"error":{"code":"GatewayTimeout"}}`)}, api.Timeout, all},
		"truncated JSON is unknown":               {script{respond(200, `{"id":`)}, api.Timeout, all},
		"an empty response is unknown":            {script{respond(200, "")}, api.Timeout, all},
		"a proxy's 413 is final":                  {script{respond(413, "<html>")}, api.TooLarge, 1},
		"a proxy's 401 is final":                  {script{respond(401, "<html>")}, api.Forbidden, 1},
		"a proxy's refusal of a retry is unknown": {script{hangUp, respond(404, "<html>")}, api.Timeout, all},
	} {
		check := func(t *testing.T) {
			s := startSite(t, test.responses...)

			err := createItem(t.Context(), connectTo(t, s.URL))

			if test.want == "" && err != nil || test.want != "" && !api.Is(err, test.want) {
				t.Fatalf("got %v, want the code %q", err, test.want)
			}
			ids := s.requestIDs()
			if len(ids) != test.attempts || ids[0] == "" || ids[0] != ids[len(ids)-1] {
				t.Errorf("got the request ids %q, want the same one %d times", ids, test.attempts)
			}
			if test.want == api.Timeout && !strings.Contains(err.Error(), ids[0]) {
				t.Errorf("the error does not have the request id: %v", err)
			}
		}
		cases.Go(func() { t.Run(name, check) })
	}
}

func TestAWriteThatWasNotSentIsUnavailable(t *testing.T) {
	once := protocol.WithNoRetry(t.Context())
	s := startSite(t, hangUp)
	behindProxy := connectTo(t, s.URL)
	direct := connectTo(t, s.URL)

	s.down.Store(true)
	for _, want := range []api.Code{api.Timeout, api.Unavailable} {
		if err := createItem(once, behindProxy); !api.Is(err, want) || len(s.requestIDs()) != 1 {
			t.Errorf("got %v after %d writes, want %s after one", err, len(s.requestIDs()), want)
		}
	}

	s.Close()
	if err := createItem(once, direct); !api.Is(err, api.Unavailable) {
		t.Errorf("without a server: got %v, want unavailable", err)
	}
}

func TestHTTPFailsOver(t *testing.T) {
	down := startSite(t, hangUp)
	down.down.Store(true)
	dying := startSite(t, hangUp)
	leaderless := startSite(t, respond(503, `{"error":{"code":"unavailable"}}`))
	good := startSite(t, respond(200, `{}`))
	c := connectTo(t, down.URL, dying.URL, down.URL, leaderless.URL, good.URL)

	for _, id := range []string{"a", "b"} {
		if err := createItem(client.WithRequestID(t.Context(), id), c); err != nil {
			t.Fatal(err)
		}
	}

	for s, want := range map[*site][]string{down: nil, dying: {"a"}, leaderless: {"a"}, good: {"a", "b"}} {
		if got := s.requestIDs(); !slices.Equal(got, want) {
			t.Errorf("a server got the requests %q, want %q", got, want)
		}
	}
}

func TestConnectPassesFailedNodesBehindALoadBalancer(t *testing.T) {
	nodes := []http.HandlerFunc{respond(502, "<html>"), respond(503, `{"error":{"code":"unavailable"}}`), respond(200, `{"closed":true,"logged_in":true}`)}
	var requests atomic.Int32
	balancer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		turn := int(requests.Add(1)) - 1
		nodes[turn%len(nodes)](w, r)
	}))
	defer balancer.Close()

	connectTo(t, balancer.URL)
}

func TestHTTPFollowsNoRedirect(t *testing.T) {
	other := startSite(t, respond(200, `{}`))
	s := startSite(t, http.RedirectHandler(other.URL+"/new/api/item/create", http.StatusTemporaryRedirect).ServeHTTP)

	err := createItem(t.Context(), connectTo(t, s.URL))

	if !api.Is(err, api.Invalid) || !strings.Contains(err.Error(), other.URL+"/new,") || len(other.requestIDs()) > 0 {
		t.Errorf("got %v, want the new address, and no request to it", err)
	}
}

func TestConnectExplainsAWrongHTTPAddress(t *testing.T) {
	serve := func(status int, body string) string {
		s := httptest.NewServer(respond(status, body))
		t.Cleanup(s.Close)
		return s.URL
	}
	plain := startSite(t).URL
	secure := newSite(t)
	secure.StartTLS()
	closed := serve(200, `{"closed":true}`)

	for _, test := range []struct {
		cfg  client.Config
		want string
	}{
		{client.Config{URL: serve(404, "<html>")}, "not as Belfry does"},
		{client.Config{URL: serve(200, "{}")}, "not as Belfry does"},
		{client.Config{URL: serve(502, "<html>")}, "unavailable"},
		{client.Config{URL: closed}, "needs a login"},
		{client.Config{URL: closed + "," + serve(502, ""), Token: httpToken}, "the token is wrong"},
		{client.Config{URL: "https://"}, "malformed"},
		{client.Config{URL: plain + "?secret"}, "malformed"},
		{client.Config{URL: strings.Replace(plain, "//", "//ann:secret@", 1)}, "malformed"},
		{client.Config{URL: plain + "," + strings.Replace(plain, "http", "nats", 1)}, "only of HTTP"},
		{client.Config{URL: strings.Replace(plain, "http", "https", 1)}, "write http://"},
		{client.Config{URL: strings.Replace(secure.URL, "https", "http", 1)}, "write https://"},
		{client.Config{URL: plain, Fingerprint: strings.Repeat("0", 64)}, "has no fingerprint"},
		{client.Config{URL: secure.URL, Fingerprint: strings.Repeat("0", 64)}, "another fingerprint"},
	} {
		_, err := client.Connect(protocol.WithNoRetry(t.Context()), test.cfg)
		if got := refusal(t, err).Error(); !strings.Contains(got, test.want) || strings.Contains(got, "secret") {
			t.Errorf("%s: got %q, want %q and no secret", test.cfg.URL, got, test.want)
		}
	}
}

func TestHTTPSTrustsAFingerprintOrAFile(t *testing.T) {
	s := newSite(t)
	s.StartTLS()

	_, err := client.Connect(t.Context(), client.Config{URL: s.URL})
	unknown, ok := errors.AsType[*client.UnknownCertificateError](err)
	if !ok || unknown.Fingerprint != credential.Fingerprint(s.Certificate()) {
		t.Fatalf("got %v, want an error with the fingerprint", err)
	}

	pinned, err := client.Connect(t.Context(), client.Config{URL: s.URL, Fingerprint: unknown.Fingerprint})
	if err != nil {
		t.Fatal(err)
	}
	pinned.Close()

	file := filepath.Join(t.TempDir(), "ca.pem")
	t.Setenv("SSL_CERT_FILE", file)
	if _, err := client.Connect(t.Context(), client.Config{URL: s.URL}); !strings.Contains(refusal(t, err).Message, file) {
		t.Errorf("got %v, want the name of the missing file", err)
	}

	os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600)
	connectTo(t, s.URL)
}

func TestCloseAndCancelEndAnHTTPRequest(t *testing.T) {
	arrived := make(chan struct{})
	s := startSite(t, func(_ http.ResponseWriter, r *http.Request) {
		arrived <- struct{}{}
		<-r.Context().Done()
	})
	c := connectTo(t, s.URL)
	ctx, cancel := context.WithCancelCause(t.Context())
	go func() {
		<-arrived
		cancel(io.ErrClosedPipe)
		<-arrived
		c.Close()
	}()

	if err := createItem(ctx, c); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v, want the cause of the context", err)
	}

	patient := wait.Context(t)
	if err := createItem(patient, c); !api.Is(err, api.Timeout) || patient.Err() != nil {
		t.Errorf("got %v, want an unknown outcome before the deadline", err)
	}
}

// Each response is complete for HTTP, as nginx makes it when a node dies.
func TestABackupThatEndsAtAnyByteIsAnError(t *testing.T) {
	var whole bytes.Buffer
	protocol.WriteFrame(&whole, protocol.Frame{Kind: protocol.Data, Payload: []byte("ab")})
	firstChunk := whole.Len()
	protocol.WriteFrame(&whole, protocol.Frame{Kind: protocol.Data, Payload: []byte("cd")})
	protocol.WriteFrame(&whole, protocol.Frame{Kind: protocol.Result, Payload: []byte(`{"id":"s"}`)})
	upTo := func(n int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", protocol.ContentType)
			w.Write(whole.Bytes()[:n])
		}
	}

	for n := range whole.Len() {
		s := startSite(t, upTo(n), upTo(whole.Len()))
		var got bytes.Buffer

		saved, err := connectTo(t, s.URL).SaveStream(wait.Context(t), api.BackupEvents, &got)

		if n < firstChunk && (err != nil || saved.ID != "s" || got.String() != "abcd") {
			t.Errorf("after %d bytes: got %q and %v, want the stream from a retry", n, &got, err)
		}
		if n >= firstChunk && !api.Is(err, api.Unavailable) {
			t.Errorf("after %d bytes: got %q and %v, want unavailable", n, &got, err)
		}
	}
}

func TestAVerificationIsFoundBehindALoadBalancer(t *testing.T) {
	running := respond(200, `{"id":"ver_1","status":"`+string(api.VerifyRunning)+`"}`)
	otherNode := respond(404, `{"error":{"code":"not_found"}}`)

	balanced := startSite(t, running, otherNode, otherNode, respond(200, `{"id":"ver_1"}`))
	if _, err := connectTo(t, balanced.URL).VerifyAudit(t.Context(), "", nil); err != nil {
		t.Error(err)
	}

	resumed := startSite(t, otherNode, otherNode, respond(200, `{"id":"ver_1"}`))
	if _, err := connectTo(t, resumed.URL).VerifyAudit(t.Context(), "ver_1", nil); err != nil {
		t.Errorf("with an id: %v", err)
	}

	restarted := startSite(t, running, otherNode)
	if _, err := connectTo(t, restarted.URL).VerifyAudit(t.Context(), "", nil); !api.Is(err, api.NotFound) {
		t.Errorf("after a restart of the node: got %v, want not_found", err)
	}
}
