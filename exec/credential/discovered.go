package credential

import (
	"net"
	"net/url"
	"slices"
	"sync"

	"github.com/nats-io/nats.go"
)

// KeepDiscovered is a nats.Option that lets a connection leave a server that has lost its peers. Such a server announces
// only itself, and nats.go then forgets the others. Put it after options that set handlers: it calls those, too.
//
// It acts only once most discovered servers are forgotten. From then on they count as given. A single server that is dead
// or removed stays forgotten, because each attempt to reach it may take seconds.
func KeepDiscovered(o *nats.Options) error {
	known := &discovered{}

	o.ConnectedCB = chain(known.learn, o.ConnectedCB) // so that handler can rely on it
	o.DiscoveredServersCB = chain(o.DiscoveredServersCB, known.learn)
	o.ReconnectedCB = chain(o.ReconnectedCB, func(nc *nats.Conn) {
		restored := known.restore(nc)
		if restored {
			_ = nc.ForceReconnect() // it fails only after Close
		}
	})

	failed := o.ReconnectErrCB
	o.ReconnectErrCB = func(nc *nats.Conn, err error) {
		if failed != nil {
			failed(nc, err)
		}
		known.restore(nc)
	}
	return nil
}

// chain calls both handlers. Either may be nil.
func chain(first, second nats.ConnHandler) nats.ConnHandler {
	return func(nc *nats.Conn) {
		if first != nil {
			first(nc)
		}
		if second != nil {
			second(nc)
		}
	}
}

// discovered has the servers that were announced when a connection last heard of a new one.
type discovered struct {
	mu   sync.Mutex
	urls []string // with the login of the given address, if that has one
}

func (d *discovered) learn(nc *nats.Conn) {
	announced := nc.DiscoveredServers()

	var urls []string
	for _, server := range nc.ServerPool() {
		if slices.Contains(announced, server.URL.Scheme+"://"+server.URL.Host) && isVerifiable(nc, server.URL) {
			urls = append(urls, server.URL.String())
		}
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	d.urls = urls
}

// isVerifiable is false for an IP address if the certificate has only names. nats.go verifies a discovered IP address by
// the name of the present server, and would stop doing so once the address counts as given.
func isVerifiable(nc *nats.Conn, server *url.URL) bool {
	state, err := nc.TLSConnectionState()
	if err != nil || len(state.VerifiedChains) == 0 { // without TLS, or with a fingerprint
		return true
	}
	return net.ParseIP(server.Hostname()) == nil || len(state.PeerCertificates[0].IPAddresses) > 0
}

// restore puts the forgotten servers first in the pool if they are the majority, and reports whether it did.
func (d *discovered) restore(nc *nats.Conn) bool {
	var pool []string
	for _, server := range nc.ServerPool() {
		pool = append(pool, server.URL.String())
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	forgotten := slices.DeleteFunc(slices.Clone(d.urls), func(server string) bool { return slices.Contains(pool, server) })
	if len(forgotten) < 2 || len(forgotten) <= len(d.urls)/2 {
		return false
	}

	err := nc.SetServerPool(append(forgotten, pool...))
	return err == nil
}
