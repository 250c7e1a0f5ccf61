package server

import (
	"cmp"
	"context"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/ops/metrics"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/node/web"
	"github.com/belfryhq/belfry/node/web/feed"
)

// openPorts starts the HTTP server, which shows from now on how the start goes. It also checks that the ports of
// the NATS server are free. Raft opens its own port later, before it contacts other nodes.
func (n *Node) openPorts() (err error) {
	if n.cfg.DontListen {
		return nil
	}
	proxies, err := n.cfg.trustedProxies()
	if err != nil {
		return err
	}
	cfg := web.Config{
		Addr: n.cfg.HTTPAddr, Hosts: n.cfg.ownHosts(), Ready: n.ready, Degraded: func() string { return n.health.Degraded() },
		Status: n.Status, Metrics: n.metrics, Budget: n.budget, Logger: n.cfg.Logger,
		URL: n.cfg.URL, Logins: n.logins, LocalSecret: n.localSecret, Losses: n.losses, Isolation: n.isolation, TrustedProxies: proxies,
		AdmitPeer:      n.peerCheck(),
		ConnectionsMax: broker.OpenFilesMax() / 4, // NATS may take half, and the streams must be able to open their files
	}
	if n.cfg.OIDC != nil {
		cfg.OIDC = login.NewProvider(*n.cfg.OIDC, n.site()+web.CallbackPath)
	}
	if n.secures(n.cfg.HTTPAddr) {
		cfg.TLS = n.cert.config()
	}
	n.web, err = web.Start(cfg)
	if err != nil {
		return err
	}
	n.onStop(n.web.Stop)
	n.writeLocalAccess()
	if n.cfg.external() != nil {
		return nil
	}
	err = broker.CheckPort(n.cfg.NATSAddr, broker.FlagClients)
	if err == nil && n.cfg.Cluster != nil {
		err = broker.CheckPort(n.cfg.Cluster.Addr, broker.FlagRoutes)
	}
	return err
}

// site is the address of the web page, for links; "" if the node has none.
func (n *Node) site() string {
	switch {
	case n.cfg.URL != "" || n.web == nil:
		return strings.TrimRight(n.cfg.URL, "/")
	case isWildcard(n.cfg.HTTPAddr), n.secures(n.cfg.HTTPAddr):
		return n.web.URLAt(n.cfg.siteHost())
	}
	return n.web.URL()
}

// serveAPI starts to answer callers on the HTTP port.
func (n *Node) serveAPI() error {
	if n.web == nil {
		return nil
	}
	callers, err := n.nats.CallerConn("http")
	if err != nil {
		return err
	}
	live := feed.New(feed.Config{Log: n.events.log, LastSeq: n.scheduler.LastSeq, Beginning: n.scheduler.Beginning, Logger: n.cfg.Logger})
	n.onStop(live.Stop)

	served := web.API{Callers: callers, Prefix: n.cfg.Prefix, Feed: live, Stream: n.members.State().Stream.ID, Node: n.cfg.name(), Ask: n.service.Ask, Delivery: n.service.Delivery}
	if n.broker != nil { // an external NATS sends a request to any node
		served.Shortcut = n.service.Serve
	}
	n.web.Open(served)
	n.onStop(n.web.Close)
	return nil
}

// ready returns nil while callers can count on the node. There is no Monitor before it has started.
func (n *Node) ready() error {
	if !n.phase.Started() {
		return n.phase.Err()
	}

	// A rolling restart must stop at the first broken import. A single node is ready, since no other can accept its work.
	if n.cfg.Cluster != nil {
		return cmp.Or(n.health.Ready(), n.checkAppLoaded())
	}
	return n.health.Ready()
}

// memberStatus lists the members of the cluster; none while the node starts.
func (n *Node) memberStatus() []api.NodeStatus {
	if !n.phase.Started() {
		return nil
	}

	var st api.ClusterStatus
	n.health.Status(context.Background(), &st)
	n.addDiskSpeeds(&st)
	return st.Nodes
}

func (n *Node) newMetrics() *metrics.Metrics {
	cfg := metrics.Config{Ready: n.ready, Members: n.memberStatus, Losses: n.losses, CertificateExpiry: n.certificateExpiry, Status: n.Status}
	if n.cfg.external() == nil { // with an external NATS, the event stream is on another disk
		cfg.Room = n.disk.Free
	}
	return metrics.New(cfg)
}
