package server_test

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func putKey(t *testing.T, dir, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, clusterkey.File), []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
}

// restartWith copies a key to all nodes, and restarts them. The zero key leaves them open.
func (m *threeNodes) restartWith(key clusterkey.Key) {
	m.t.Helper()
	for _, cfg := range m.cfgs {
		if !key.IsZero() {
			putKey(m.t, cfg.DataDir, key.Text())
		}
	}
	m.stop(2, 1, 0)
	if m.start(wait.Context(m.t), 0, 1, 2) != 3 {
		m.t.Fatal("the cluster does not start")
	}
}

func (m *threeNodes) executorSecret(k int) credential.Secret {
	m.t.Helper()
	secret, err := credential.Read(filepath.Join(m.cfgs[k].DataDir, credential.File))
	if err != nil {
		m.t.Fatal(err)
	}
	return secret
}

// connectExecutor logs in at the first node as an executor.
func (m *threeNodes) connectExecutor(secret credential.Secret, options ...nats.Option) (*nats.Conn, error) {
	m.t.Helper()
	key, err := secret.Key("worker")
	if err != nil {
		m.t.Fatal(err)
	}
	public, _ := key.PublicKey()
	conn, err := nats.Connect(m.cfgs[0].NATSAddr, append(options, nats.NoReconnect(), nats.Name("worker"), nats.Nkey(public, key.Sign))...)
	if err == nil {
		m.t.Cleanup(conn.Close)
	}
	return conn, err
}

func waitLine(t *testing.T, log *logged.Log, parts ...string) {
	t.Helper()
	wait.Until(t, "the log has a line with "+strings.Join(parts, " and "), func() bool {
		return strings.Contains(strings.Join(log.With(parts[0]), "\n"), parts[len(parts)-1])
	})
}

// An open cluster is closed, and later gets another key. It keeps its data, and shuts out all who had its former secrets.
func TestAClusterIsClosedAndItsKeyRenewed(t *testing.T) {
	setting.Long(t)
	m := newThreeNodes(t)
	m.restartWith(clusterkey.Key{})
	m.createUsers(1)
	first := clusterkey.New()
	for _, key := range []clusterkey.Key{first, clusterkey.New()} {
		former := m.executorSecret(0)
		m.restartWith(key)
		m.createUsers(1)
		if _, err := m.client(2).Users().Get(wait.Context(t), "u1"); err != nil {
			t.Errorf("a user of the open cluster: %v", err)
		}
		if _, err := m.connectExecutor(former); !errors.Is(err, nats.ErrAuthorization) {
			t.Errorf("an executor with the former secret got %v, want it to be refused", err)
		}
		if _, err := m.connectExecutor(m.executorSecret(2)); err != nil {
			t.Errorf("an executor with the new secret of another node: %v", err)
		}
	}
	secret := m.executorSecret(1)
	m.stop(1)
	if m.start(wait.Context(t), 1) != 1 || m.executorSecret(1) != secret {
		t.Error("a restart with the same key fails, or changes the secret of executors")
	}

	t.Run("a node with the former key", func(t *testing.T) {
		m.refusesNode(t, first, "has another cluster key", "has another cluster key")
	})
	t.Run("a node without a key", func(t *testing.T) {
		m.refusesNode(t, clusterkey.Key{}, "has a cluster key, and this one has none", "has no cluster key")
	})
	t.Run("a NATS server with the password of routes", func(t *testing.T) { m.refusesRoutes(t, first) })
	t.Run("an executor as a caller", func(t *testing.T) { m.refusesExecutorAsCaller(t) })
	status, err := m.client(0).ClusterStatus(wait.Context(t))
	if err != nil || len(status.Nodes) != 3 || !status.Closed || status.Insecure {
		t.Errorf("got the status %+v, %v, want three members of a closed cluster", status, err)
	}
}

// refusesNode lets a fourth node try to join, until both sides have logged why it cannot.
func (m *threeNodes) refusesNode(t *testing.T, key clusterkey.Key, ownLine, clusterLine string) {
	t.Helper()
	log, logger := logged.New()
	defer fourthNode(t, key, m.cfgs[0].Cluster.Join, logger)()
	waitLine(t, log, "this node cannot talk to another", ownLine)
	waitLine(t, &m.log, "refused a connection to the Raft port", clusterLine)
}

// fourthNode begins the start of a node that must never be ready.
func fourthNode(t *testing.T, key clusterkey.Key, join []string, logger *slog.Logger) (stop func()) {
	t.Helper()
	addrs, dir := port.Free(t, 4), t.TempDir()
	if !key.IsZero() {
		putKey(t, dir, key.Text())
	}
	n, err := server.New(server.Config{
		DataDir: dir, NATSAddr: addrs[0], HTTPAddr: addrs[1], RaftAddr: addrs[2], NoExec: true, Logger: logger,
		Cluster: &server.ClusterConfig{Name: "n4", Addr: addrs[3], Join: join},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	started := make(chan error, 1)
	go func() { started <- n.Start(ctx) }()
	return func() {
		cancel()
		if <-started == nil {
			t.Error("the fourth node has joined")
		}
		_ = n.Stop(context.Background())
	}
}

// refusesRoutes starts servers that know the password which the cluster had while it was open.
func (m *threeNodes) refusesRoutes(t *testing.T, former clusterkey.Key) {
	t.Helper()
	m.stop(2)
	state, err := membership.StoredState(m.cfgs[2].DataDir)
	if err != nil || state.Secrets["routes"] == nil {
		t.Fatalf("found no password of routes: %v", err)
	}
	otherTLS, err := former.NodeTLS()
	if err != nil {
		t.Fatal(err)
	}
	for _, secure := range []*tls.Config{otherTLS, nil} {
		m.log.Take()
		addrs := port.Free(t, 2)
		server, err := broker.Start(t.Context(), broker.Config{Name: "n4", Addr: addrs[0], StoreDir: t.TempDir(), Cluster: &broker.Cluster{
			Addr: addrs[1], Members: []string{m.cfgs[0].Cluster.Addr}, Password: base64.RawURLEncoding.EncodeToString(state.Secrets["routes"]), Joining: true, TLS: secure,
		}})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(server.Stop)
		waitLine(t, &m.log, "the NATS server of another node cannot be verified")
		if peers := server.Peers.Connected(); len(peers) > 0 {
			t.Errorf("the server has routes to %v", peers)
		}
		server.Stop()
	}
}

func (m *threeNodes) refusesExecutorAsCaller(t *testing.T) {
	t.Helper()
	refused := make(chan error, 1)
	conn, err := m.connectExecutor(m.executorSecret(0), nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { refused <- err }))
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.Publish(api.DefaultPrefix.Subject(api.Admin, "user", "create"), []byte(`{"id":"eve"}`)); err != nil {
		t.Fatal(err)
	}
	select {
	case err = <-refused:
	case <-wait.Context(t).Done():
	}
	if !errors.Is(err, nats.ErrPermissionViolation) {
		t.Errorf("an executor's request got %v, want a violation of its permissions", err)
	}
	text, err := os.ReadFile(filepath.Join(m.cfgs[0].DataDir, credential.File))
	if err != nil {
		t.Fatal(err)
	}
	if conn, err = nats.Connect(m.cfgs[0].NATSAddr, nats.UserInfo(api.Admin, strings.TrimSpace(string(text)))); !errors.Is(err, nats.ErrAuthorization) {
		t.Errorf("the secret of executors as admin's token got %v, want it to be refused", err)
		conn.Close()
	}
}

// While a cluster is being closed, some of its nodes have the key and others do not yet.
func TestAClosedNodeAndAnOpenOneBothSayWhyTheyCannotTalk(t *testing.T) {
	t.Parallel()
	openLog, openLogger := logged.New()
	closedLog, closedLogger := logged.New()
	addr := port.Free(t, 1)[0]
	open, err := membership.Start(t.Context(), membership.Config{Name: "n1", Dir: t.TempDir(), Addr: addr, Bootstrap: true, Logger: openLogger})
	if err != nil {
		t.Fatal(err)
	}
	defer open.Stop()
	defer fourthNode(t, clusterkey.New(), []string{addr}, closedLogger)()
	waitLine(t, closedLog, "this node cannot talk to another", "the other node has no cluster key")
	waitLine(t, openLog, "refused a connection to the Raft port", "has a cluster key, and this one has none")
}
