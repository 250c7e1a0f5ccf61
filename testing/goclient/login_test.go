package goclient

import (
	"crypto/rand"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// closedNATS is a NATS server that admits ada with one token. It answers cluster.status, and no other request.
type closedNATS struct {
	server  *server.Server
	token   string
	revoked atomic.Bool
	asked   chan *nats.Msg

	mu   sync.Mutex
	seen []uint64 // the connections that have sent the token
}

func startClosed(t *testing.T, opts server.Options) *closedNATS {
	t.Helper()
	n := &closedNATS{token: api.NewToken("ada", rand.Text()), asked: make(chan *nats.Msg, 100)}
	opts.CustomClientAuthentication = n
	n.server = natstest.Start(t, opts)
	nc, err := nats.Connect("", nats.InProcessServer(n.server), nats.UserInfo("node", "x"), nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	if _, err := nc.Subscribe("belfry.api.>", func(m *nats.Msg) {
		n.asked <- m
		if strings.HasSuffix(m.Subject, ".cluster.status") {
			_ = m.Respond([]byte("{}"))
		}
	}); err != nil {
		t.Fatal(err)
	}
	if err := nc.Flush(); err != nil {
		t.Fatal(err)
	}
	return n
}

func (n *closedNATS) Check(c server.ClientAuthentication) bool {
	given := c.GetOpts()
	if given.Password != n.token {
		return given.Username == "node"
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.seen = append(n.seen, c.GetID())
	return given.Username == "ada" && !n.revoked.Load()
}

func (n *closedNATS) connections() []uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.seen
}

func (n *closedNATS) disconnect() {
	for _, id := range n.connections() {
		_ = n.server.DisconnectClientByID(id) // it may be closed already
	}
}

func (n *closedNATS) addr() string { return n.server.Addr().String() }

func connected(t *testing.T, cfg client.Config) *client.Client {
	t.Helper()
	c, err := client.Connect(wait.Context(t), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	if _, err := c.ClusterStatus(wait.Context(t)); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestATokenNamesTheUserAndTheInbox(t *testing.T) {
	n := startClosed(t, server.Options{})
	connected(t, client.Config{URL: n.addr(), Token: n.token})
	if m := <-n.asked; m.Subject != "belfry.api.ada.cluster.status" || !strings.HasPrefix(m.Reply, "_INBOX_ada.") {
		t.Errorf("the request goes to %s with the reply subject %s, want ada's", m.Subject, m.Reply)
	}
}

// A NATS of one's own may allow only _INBOX.>.
func TestOtherCredentialsComeBeforeTheToken(t *testing.T) {
	n := startClosed(t, server.Options{})
	for _, cfg := range []client.Config{
		{URL: "node:x@" + n.addr(), Token: n.token},
		{URL: n.addr(), Token: n.token, Options: []nats.Option{nats.UserInfo("node", "x")}},
	} {
		connected(t, cfg)
		if m := <-n.asked; !strings.HasPrefix(m.Reply, "_INBOX.") || len(n.connections()) > 0 {
			t.Errorf("the reply subject is %s, and %d connections have sent the token; want _INBOX and 0", m.Reply, len(n.connections()))
		}
	}
}

func TestConnectRefusesABadLoginAtOnce(t *testing.T) {
	n := startClosed(t, server.Options{})
	stopped, wrong := port.Free(t, 1)[0], api.NewToken("ada", rand.Text())
	for name, test := range map[string]struct {
		cfg  client.Config
		code api.Code
		says string
	}{
		"no token":                {client.Config{URL: n.addr()}, api.Unauthorized, "belfry login"},
		"a wrong token":           {client.Config{URL: n.addr(), Token: wrong}, api.Unauthorized, "belfry user token create"},
		"half a token":            {client.Config{URL: n.addr(), Token: n.token[:20]}, api.Unauthorized, "copy all of it"},
		"another user":            {client.Config{URL: n.addr(), Token: n.token, User: "bob"}, api.Forbidden, `belongs to "ada"`},
		"a malformed fingerprint": {client.Config{URL: n.addr(), Token: n.token, Fingerprint: "abc"}, api.Invalid, "fingerprint"},
		"a wrong token, and the last node is stopped": {
			client.Config{URL: n.addr() + "," + stopped, Token: wrong, Options: []nats.Option{nats.DontRandomize()}}, api.Unauthorized, "belfry login",
		},
	} {
		ctx := wait.Context(t)
		_, err := client.Connect(ctx, test.cfg)
		got := refusal(t, err)
		if got.Code != test.code || !strings.Contains(got.Message, test.says) || strings.Contains(got.Message, "belfry_ada") || ctx.Err() != nil {
			t.Errorf("%s: error %v, want %s with %q, without the token and before the deadline", name, got, test.code, test.says)
		}
	}
}

func TestARevokedTokenEndsRequestsAndWaits(t *testing.T) {
	n := startClosed(t, server.Options{})
	c := connected(t, client.Config{URL: n.addr(), Token: n.token})
	ctx, waited, written := wait.Context(t), make(chan error), make(chan error)
	go func() { waited <- errorOf(c.WaitRun(ctx, "run_1")) }()
	go func() { written <- errorOf(c.Items().Create(client.WithRequestID(ctx, "mine"), api.ItemInput{})) }()
	for range 3 {
		<-n.asked
	}
	n.revoked.Store(true)
	n.disconnect()
	if err := <-waited; !api.Is(err, api.Unauthorized) {
		t.Errorf("the wait ends with %v, want %s", err, api.Unauthorized)
	}
	if err := <-written; !api.Is(err, api.Unauthorized) || !strings.Contains(err.Error(), "request id mine") {
		t.Errorf("the write ends with %v, want %s and its request id", err, api.Unauthorized)
	}
	if _, err := c.ClusterStatus(ctx); !api.Is(err, api.Unauthorized) {
		t.Errorf("a later request ends with %v, want %s", err, api.Unauthorized)
	}
}

// A node closes the connections of a user whose role has changed.
func TestTheClientReconnectsWithAGoodToken(t *testing.T) {
	n := startClosed(t, server.Options{})
	c := connected(t, client.Config{URL: n.addr(), Token: n.token})
	for range 3 {
		n.disconnect()
		if _, err := c.ClusterStatus(wait.Context(t)); err != nil {
			t.Fatal(err)
		}
	}
}

// Connect has no deadline here, as on the command line.
func TestConnectWaitsForANodeThatReadsItsLog(t *testing.T) {
	n := startClosed(t, server.Options{})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for range 2 {
			if conn, err := l.Accept(); err == nil {
				_ = conn.Close()
			}
		}
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		if ready, err := net.Dial("tcp", n.addr()); err == nil {
			go func() { _, _ = io.Copy(ready, conn); _ = ready.Close() }()
			_, _ = io.Copy(conn, ready)
		}
	}()
	c, err := client.Connect(t.Context(), client.Config{URL: l.Addr().String(), Token: n.token})
	if err != nil {
		t.Fatal(err)
	}
	c.Close()
}

// elsewhere is a dialer for which every name leads to the test's server.
type elsewhere struct{ addr string }

func (e elsewhere) Dial(network, _ string) (net.Conn, error) { return net.Dial(network, e.addr) }

func TestATokenGoesToAnotherMachineOnlyEncrypted(t *testing.T) {
	n := startClosed(t, server.Options{})
	cfg := client.Config{URL: "belfry.test:4222", Token: n.token, Options: []nats.Option{nats.SkipHostLookup(), nats.SetCustomDialer(elsewhere{n.addr()})}}
	_, err := client.Connect(wait.Context(t), cfg)
	if got := refusal(t, err); !strings.Contains(got.Message, "--allow-unencrypted") || len(n.connections()) > 0 {
		t.Errorf("error %v, and %d connections have sent the token; want advice and 0", got, len(n.connections()))
	}
	cfg.AllowUnencrypted = true
	connected(t, cfg)
}
