package broker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/clock"
)

// ExternalConfig describes a NATS that the user runs.
type ExternalConfig struct {
	// URL of a server, or several of one cluster, separated by commas. It may contain a user and a
	// password. Required.
	URL string
	// Creds is a file with credentials, as nsc creates it. Defaults to none.
	Creds string
	// Replicas is the number of copies of a stream: 1, 3 or 5. Defaults to 3 on a cluster and to 1 on
	// a single server.
	Replicas int
}

// Validate returns the first error in c that shows without a connection.
func (c ExternalConfig) Validate() error {
	if c.URL == "" {
		return errors.New("the address of a NATS is missing: give it with --nats")
	}
	for _, one := range strings.Split(c.URL, ",") {
		u, err := url.Parse(strings.TrimSpace(one))
		if err != nil || u.Host == "" {
			return fmt.Errorf("--nats %s is not an address: write nats://host:port, or several separated by commas", credential.ShownAddresses(c.URL))
		}
	}
	if c.Replicas != 0 && c.Replicas != 1 && c.Replicas != 3 && c.Replicas != 5 {
		return fmt.Errorf("--nats-replicas %d: use 1, 3 or 5", c.Replicas)
	}
	if c.Creds != "" {
		if _, err := os.Stat(c.Creds); err != nil {
			return fmt.Errorf("--nats-creds: %w: name a file with credentials", err)
		}
	}
	return nil
}

const (
	// payloadMin is the size of the largest message: a run with its code and data. It is also NATS's
	// default limit.
	payloadMin = 1 << 20
	// jetStreamTimeout is how long JetStream may not answer, because its servers elect a leader.
	jetStreamTimeout = 30 * time.Second
	// askTimeout bounds one request, and askPause is the pause between two.
	askTimeout = 2 * time.Second
	askPause   = 250 * time.Millisecond
	// dialTimeout bounds one attempt to connect, and dialPause is the pause between two.
	dialTimeout = 5 * time.Second
	dialPause   = 250 * time.Millisecond
	// A client sends a ping every pingEvery, and reconnects after pingsMax pings without an answer. So
	// it notices that the server's machine is gone.
	pingEvery = 2 * time.Second
	pingsMax  = 2
	// clusterReplicas is the default on a cluster. A client cannot count the servers, because some may
	// be down.
	clusterReplicas = 3
	// unlimitedStore is used as the limit of an account that has none.
	unlimitedStore = 8 << 30
)

// External is a NATS that the user runs.
type External struct {
	cfg      ExternalConfig
	log      *slog.Logger
	replicas int
	maxStore int64
	conns    connections
}

// Connect connects to a NATS and checks that it can keep the event stream. It must accept the
// credentials, have JetStream for the account, and accept messages that are large enough. Connect logs
// warnings about settings that it cannot check or that risk data. The caller stops the External.
func Connect(ctx context.Context, cfg ExternalConfig, log *slog.Logger) (*External, error) {
	e := &External{cfg: cfg, log: log}
	nc, err := e.connect("check", inboxNode)
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	if err := e.check(ctx, nc); err != nil {
		return nil, err
	}
	cluster := nc.ConnectedClusterName()
	log.Info("connected to NATS", "addr", e.ClientURL(), "version", nc.ConnectedServerVersion(), "cluster", cluster, "replicas", e.replicas)
	log.Warn("a power cut loses changes unless this NATS has sync_interval: always in its jetstream block: check its configuration", "addr", e.ClientURL())
	switch {
	case e.replicas > 1:
	case cluster == "":
		log.Warn("this NATS is a single server, so all data is lost with its disk: a cluster of three keeps three copies", "addr", e.ClientURL())
	default:
		log.Warn("the streams have one replica, so all data is lost with one disk: --nats-replicas 3 keeps three copies", "addr", e.ClientURL(), "cluster", cluster)
	}
	return e, nil
}

func (e *External) check(ctx context.Context, nc *nats.Conn) error {
	if most := nc.MaxPayload(); most < payloadMin {
		return fmt.Errorf("NATS at %s accepts messages of up to %d bytes, but Belfry sends up to %d: raise max_payload there", e.ClientURL(), most, payloadMin)
	}
	account, err := e.account(ctx, nc)
	if err != nil {
		return err
	}
	if e.maxStore = account.Limits.MaxStore; e.maxStore <= 0 {
		e.maxStore = unlimitedStore
	}
	single := nc.ConnectedClusterName() == ""
	switch e.replicas = e.cfg.Replicas; {
	case e.replicas > 1 && single:
		return fmt.Errorf("the NATS server at %s is not part of a cluster, so it cannot keep %d replicas: leave --nats-replicas out, or name a cluster with --nats", e.ClientURL(), e.replicas)
	case e.replicas == 0 && single:
		e.replicas = 1
	case e.replicas == 0:
		e.replicas = clusterReplicas
	}
	return nil
}

// account asks JetStream about the account. It tries again while JetStream has no leader.
func (e *External) account(ctx context.Context, nc *nats.Conn) (info *jetstream.AccountInfo, err error) {
	js, err := jetstream.New(nc)
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	err = clock.Until(ctx, askPause, func() (bool, error) {
		asking, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		info, err = js.AccountInfo(asking)
		switch {
		case err == nil:
			return true, nil
		case errors.Is(err, jetstream.ErrJetStreamNotEnabled), errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount), errors.Is(err, nats.ErrNoResponders):
			return false, fmt.Errorf("NATS at %s has no JetStream for this account: enable it there, or name another NATS with --nats", e.ClientURL())
		case time.Since(begun) > jetStreamTimeout:
			return false, fmt.Errorf("JetStream at %s does not answer (%w): check that most of its servers run, and that this user may publish on $JS.API.>", e.ClientURL(), err)
		}
		e.log.Info("JetStream does not answer yet: trying again", "addr", e.ClientURL(), "error", err)
		return false, nil
	})
	return info, err
}

// NodeConn connects for streams, executors and other nodes. Lists of connections show the name.
func (e *External) NodeConn(name string) (*nats.Conn, error) { return e.connect(name, inboxNode) }

// ServiceConn connects for answers to callers.
func (e *External) ServiceConn(name string) (*nats.Conn, error) { return e.connect(name, inboxCaller) }

// ExecutorConn connects the executor of a node.
func (e *External) ExecutorConn(executor string) (*nats.Conn, error) {
	return e.connect(executor, inboxExecutor+executor)
}

// CallerConn connects a caller in this process.
func (e *External) CallerConn(name string) (*nats.Conn, error) { return e.connect(name, inboxCaller) }

func (e *External) connect(name, inbox string) (*nats.Conn, error) {
	options := []nats.Option{
		nats.Timeout(dialTimeout), nats.ReconnectWait(dialPause), nats.PingInterval(pingEvery), nats.MaxPingsOutstanding(pingsMax),
		nats.IgnoreAuthErrorAbort(), // keep reconnecting while an operator changes the servers' configuration
	}
	if e.cfg.Creds != "" {
		options = append(options, nats.UserCredentials(e.cfg.Creds))
	}
	nc, err := e.conns.connect(e.cfg.URL, "belfry "+name, inbox, e.log.With("addr", e.ClientURL()), options...)
	switch {
	case errors.Is(err, nats.ErrAuthorization), errors.Is(err, nats.ErrAuthExpired), errors.Is(err, nats.ErrAuthRevoked):
		return nil, fmt.Errorf("NATS at %s refuses these credentials: give others in the URL of --nats or with --nats-creds", e.ClientURL())
	case errors.Is(err, nats.ErrNoServers):
		return nil, fmt.Errorf("no NATS answers at %s: start it, or name another with --nats", e.ClientURL())
	case err != nil:
		return nil, fmt.Errorf("cannot connect to NATS at %s: %w: check --nats and --nats-creds", e.ClientURL(), err)
	}
	return nc, nil
}

// Replicas returns the number of copies of a stream.
func (e *External) Replicas() int { return e.replicas }

// MaxStore returns how many bytes the account may store, as far as a client can see.
func (e *External) MaxStore() int64 { return e.maxStore }

// ClientURL returns the address of the NATS, without users and passwords.
func (e *External) ClientURL() string { return credential.ShownAddresses(e.cfg.URL) }

// Stop closes all connections.
func (e *External) Stop() { e.conns.closeAll() }
