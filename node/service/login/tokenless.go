package login

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// tokenlessMax bounds the clients that a node remembers, since they choose their names.
	tokenlessMax = 50
	// tokenlessAge is how long a node remembers a client. Weekly jobs must show.
	tokenlessAge = 8 * 24 * time.Hour
	// clientNameMax is how many characters of a client's name it keeps.
	clientNameMax = 60
)

// tokenless remembers the clients of an open Belfry that closing it would lock out.
type tokenless struct {
	mu   sync.Mutex
	seen map[api.Tokenless]sighting // the keys have no time
}

type sighting struct {
	at        time.Time
	connected func() bool // nil for a request
}

// NoteTokenless remembers a client without a token. connected tells whether its connection is still open, and may be nil.
func (g *Gate) NoteTokenless(door, addr, name string, connected func() bool) {
	host, _, _ := net.SplitHostPort(addr)
	t := &g.tokenless
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.seen == nil {
		t.seen = map[api.Tokenless]sighting{}
	}
	client := api.Tokenless{Node: g.cfg.Node, Door: door, Host: host, Name: api.Cut(name, clientNameMax)}
	if earlier := t.seen[client]; earlier.isConnected() { // a short connection must not hide a lasting one of the same name
		connected = earlier.connected
	}
	t.seen[client] = sighting{time.Now(), connected}
	if len(t.seen) > tokenlessMax {
		delete(t.seen, slices.MinFunc(slices.Collect(maps.Keys(t.seen)), func(a, b api.Tokenless) int { return t.seen[a].last().Compare(t.seen[b].last()) }))
	}
}

func (s sighting) isConnected() bool { return s.connected != nil && s.connected() }

// last is when the client was last there.
func (s sighting) last() time.Time {
	if s.isConnected() {
		return time.Now()
	}
	return s.at
}

// Tokenless lists the clients that have connected to this node without a token lately, or still are connected.
func (g *Gate) Tokenless() (clients []api.Tokenless) {
	g.tokenless.mu.Lock()
	seen := maps.Clone(g.tokenless.seen)
	g.tokenless.mu.Unlock()
	for client, last := range seen {
		client.Last, client.Connected = eventlog.TimeOf(last.at), last.isConnected()
		if client.Connected || time.Since(last.at) < tokenlessAge {
			clients = append(clients, client)
		}
	}
	slices.SortFunc(clients, func(a, b api.Tokenless) int { return cmp.Compare(b.Last, a.Last) })
	return clients
}
