package server

import (
	"context"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/ops/health"
	"github.com/belfryhq/belfry/node/service"
)

// connector opens connections to NATS.
type connector interface {
	NodeConn(name string) (*nats.Conn, error)
	ServiceConn(name string) (*nats.Conn, error)
	ExecutorConn(executor string) (*nats.Conn, error)
	CallerConn(name string) (*nats.Conn, error)
	ClientURL() string
}

// connectExternal connects to the external NATS, if the node uses one, and checks that it can keep the event
// stream.
func (n *Node) connectExternal(ctx context.Context) (err error) {
	if n.cfg.external() == nil {
		return nil
	}
	if n.external, err = broker.Connect(ctx, *n.cfg.external(), n.cfg.Logger); err != nil {
		return err
	}
	n.nats = n.external
	n.onStop(n.external.Stop)
	return nil
}

// startNATS starts the embedded server, unless there is an external NATS, and connects.
func (n *Node) startNATS(ctx context.Context) (err error) {
	if n.external == nil {
		err = n.startBroker(ctx)
	} else {
		n.storage = health.NewStorage(n.cfg.name(), n.cfg.DataDir, n.members, nil)
		n.watchIsolation()
	}
	if err != nil {
		return err
	}
	n.conn, err = n.nats.NodeConn("node")
	return err
}

func (n *Node) startBroker(ctx context.Context) (err error) {
	cfg := broker.Config{
		Name: n.cfg.name(), Prefix: n.cfg.Prefix, Addr: n.cfg.NATSAddr, DontListen: n.cfg.DontListen, StoreDir: n.dir.Store(),
		Executors: n.cfg.executorNames(), Logger: n.cfg.Logger,
		PingEvery:   max(n.cfg.scaled(clock.ClientPing), n.cfg.ExecutorTimeout),
		Unsynced:    n.cfg.Cluster == nil && n.cfg.Restore != nil,
		Logins:      n.logins,
		AdmitPeer:   n.peerCheck(),
		ServiceDeny: service.KnownSubjects(wire.Prefix(n.cfg.Prefix), n.cfg.serviceName()),
	}
	if err := n.storeExecutorsKey(); err != nil {
		return err
	}
	if !n.cfg.DontListen { // without a port, no executor of another process can connect
		if cfg.ExecutorSecret, err = credential.Make(n.dir.Join(credential.File)); err != nil {
			return err
		}
	}
	if n.securesNATS() {
		cfg.TLS = n.cert.config()
	}
	member := natsMember{key: n.key, tls: n.nodeTLS, cfg: n.cfg, dir: n.dir, members: n.members, replica: n.replica, waits: n.waits}
	if n.cfg.Cluster != nil {
		if err := member.prepare(ctx, &cfg); err != nil {
			return err
		}
	} else {
		n.dir.WriteIndex(n.cfg.Logger)
	}
	if n.broker, err = broker.Start(ctx, cfg); err != nil {
		return err
	}
	n.nats = n.broker
	n.onStop(n.broker.Stop)
	n.storage = health.NewStorage(n.cfg.name(), n.cfg.DataDir, n.members, n.broker.Streams)
	if n.cfg.Cluster == nil {
		return nil
	}
	n.watchIsolation()
	return n.storage.Explain(member.join(ctx, n.broker))
}
