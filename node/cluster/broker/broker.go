package broker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

const (
	// memoryBytesMax bounds streams in memory. Belfry has none, so only a bug could reach it.
	memoryBytesMax = 64 << 20
	// storeBytesMax is larger than any disk, so it never applies. JetStream cannot change its limit
	// while it runs, so the node watches the disk itself (node/storage/disk).
	storeBytesMax = 1 << 50
	// pendingBytesMax is how much the server buffers for a slow client before it disconnects it. A
	// node that reads a long event stream is slow for a while.
	pendingBytesMax = 256 << 20
	// readyTimeout bounds the wait for the server to accept connections. It normally does when its
	// start returns.
	readyTimeout = 10 * time.Second
	// handshakeTimeout bounds a handshake of TLS. The server's default of 2 s is too short on a busy machine.
	handshakeTimeout = 10 * time.Second
)

// Broker is a running NATS server.
type Broker struct {
	// Streams are the streams on this server, and Peers the servers that store them together.
	Streams *Streams
	Peers   *Peers

	cfg    Config
	server serverHandle
	local  *local
}

// Start runs a server and returns when it accepts connections and JetStream has recovered the streams.
// The recovery cannot be interrupted. The caller stops the Broker. It must also ensure that no other
// server uses the same store, because two servers would destroy it.
func Start(ctx context.Context, cfg Config) (*Broker, error) {
	cfg = cfg.WithDefaults()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	identities := localIdentities(cfg)
	embedded, err := newServer(cfg, identities)
	if err != nil {
		return nil, err
	}

	handle := serverHandle{embedded}
	local := &local{server: handle, identities: identities, pingEvery: cfg.PingEvery, log: cfg.Logger}
	peers := &Peers{server: handle, local: local}
	b := &Broker{Streams: &Streams{cfg: cfg, server: handle, local: local, peers: peers}, Peers: peers, cfg: cfg, server: handle, local: local}
	if err := b.run(ctx); err != nil {
		b.Stop()
		return nil, err
	}
	return b, nil
}

// newServer returns a server that does nothing before its Start.
func newServer(cfg Config, identities map[string]identity) (*server.Server, error) {
	opts, err := options(cfg)
	if err != nil {
		return nil, err
	}
	gate := &gate{cfg: cfg, local: identities, tokens: &tokens{prefix: cfg.Prefix, logins: cfg.Logins, stops: map[uint64]func(){}}}
	if err := gate.install(opts); err != nil {
		return nil, err
	}
	if gate.server, err = server.NewServer(opts); err != nil {
		return nil, fmt.Errorf("nats server: %w", err)
	}
	// NewServer must see that this server will have JetStream. Otherwise it never learns its own name, and a stream
	// that it leads later seems to have no leader. Start opens the streams if the option is still set.
	opts.JetStream = !cfg.joining()
	return gate.server, nil
}

func (b *Broker) run(ctx context.Context) error {
	if err := prepare(b.cfg.StoreDir); err != nil {
		return err
	}
	log := newServerLog(ctx, b.cfg.Logger, b.cfg.StoreDir)
	log.forbidden = func() { b.cfg.Logins.Count(api.Forbidden) }
	serverOf(b.server).SetLoggerV2(log, log.debug, false, false)
	serverOf(b.server).Start()
	if fatal := log.Fatal(); fatal != nil {
		if network := new(net.OpError); errors.As(fatal, &network) {
			if c := b.cfg.Cluster; c != nil && network.Addr != nil && network.Addr.String() == c.Addr {
				return listenError(c.Addr, FlagRoutes, network)
			}
			return listenError(b.cfg.Addr, FlagClients, network)
		}
		return fmt.Errorf("nats server: %w", fatal)
	}
	if !serverOf(b.server).ReadyForConnections(readyTimeout) {
		return fmt.Errorf("nats server is not ready after %s: see its log", readyTimeout)
	}
	return context.Cause(ctx)
}

func options(cfg Config) (*server.Options, error) {
	host, port, err := splitAddr(cfg.Addr)
	if err != nil {
		return nil, err
	}
	opts := &server.Options{
		ServerName: cfg.Name,
		Host:       host,
		Port:       port,
		DontListen: cfg.DontListen,
		TLSConfig:  cfg.TLS,
		TLSTimeout: handshakeTimeout.Seconds(),
		NoSigs:     true,
		MaxPending: pendingBytesMax,
		// The other half of the open files is for the streams. If the server cannot open one, it
		// stores nothing more until its next start. 0 means the server's default.
		MaxConn: min(OpenFilesMax()/2, server.DEFAULT_MAX_CONNECTIONS),

		PingInterval: cfg.PingEvery,

		JetStream:              true,
		StoreDir:               cfg.StoreDir,
		SyncAlways:             !cfg.Unsynced,
		SyncInterval:           cfg.PingEvery, // with SyncAlways, there is nothing left to sync
		JetStreamMaxMemory:     memoryBytesMax,
		JetStreamMaxStore:      storeBytesMax,
		DisableJetStreamBanner: true,
	}
	if cfg.Cluster != nil {
		return opts, applyCluster(cfg.Cluster, opts)
	}
	return opts, nil
}

// OpenFilesMax returns how many files and connections this process may have open, or 0 if that is unknown.
func OpenFilesMax() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0
	}
	return int(min(limit.Cur, 1<<30))
}

// ClientURL returns the URL at which callers connect, with the real port if Config.Addr has port 0. It is
// empty if the Broker does not listen.
func (b *Broker) ClientURL() string {
	addr, ok := serverOf(b.server).Addr().(*net.TCPAddr)
	if !ok {
		return ""
	}
	return URL(net.JoinHostPort(addr.IP.String(), strconv.Itoa(addr.Port)), b.cfg.TLS != nil)
}

// Stop closes the connections that the Broker opened, stops the server and returns when it is down. It
// may be called again.
func (b *Broker) Stop() {
	b.local.open.closeAll()
	serverOf(b.server).Shutdown() // a second call does nothing
	serverOf(b.server).WaitForShutdown()
}

// NodeConn connects as the node. That may do everything with streams and executors, but cannot answer
// callers: see ServiceConn. Lists of connections show the name.
func (b *Broker) NodeConn(name string) (*nats.Conn, error) { return b.local.connect(name, userNode) }

// ServiceConn connects for answers to callers. It may subscribe to belfry.api.> and $SRV.>, and publish
// replies, but nothing on internal subjects.
func (b *Broker) ServiceConn(name string) (*nats.Conn, error) {
	return b.local.connect(name, userService)
}

// ExecutorConn connects as an executor that Config.Executors names.
func (b *Broker) ExecutorConn(executor string) (*nats.Conn, error) {
	if !slices.Contains(b.cfg.Executors, executor) {
		return nil, fmt.Errorf("executor %q is not known to the broker: name it in Config.Executors", executor)
	}
	return b.local.connect(executor, userExecutor+executor)
}

// CallerConn connects as a caller. It has the rights of a client without a token on an open Belfry: it may ask as any user.
func (b *Broker) CallerConn(name string) (*nats.Conn, error) {
	return b.local.connect(name, userCaller)
}
