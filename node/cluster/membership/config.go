package membership

import (
	"cmp"
	"crypto/tls"
	"log/slog"
	"net"
	"time"

	"github.com/hashicorp/raft"
)

// Config describes this node and how it takes part in the cluster. The caller has checked names and addresses.
type Config struct {
	// Name of the node. A cluster never uses the name of a removed node again. Required.
	Name string
	// Dir is the node's data directory. Raft uses its folder "raft". Required.
	Dir string

	// Addr is host:port for Raft and for requests of other nodes; port 0 takes a free one. Required,
	// unless DontListen is set.
	Addr string
	// Advertise is the host at which the other members reach this node, at the port of Addr.
	// Set it if Addr is a wildcard such as 0.0.0.0. Defaults to the host of Addr.
	Advertise string
	// TLS is for both ends of all connections between nodes, which then speak TLS only. Defaults to none.
	TLS *tls.Config
	// AdmitPeer checks each connection to the port. Only the error unauthorized is a refusal. Defaults to admitting all.
	AdmitPeer func(local, remote net.Addr) error
	// DontListen runs a single node without a port. Defaults to false.
	DontListen bool

	// Self describes this node to the other members. Start sets Name, Raft and Reads. Instance names
	// the data directory; without it this is a single node, which no other node can join.
	// PutMember can change the other fields later.
	Self Member
	// Formats has the levels of events and of messages to executors. Start sets the levels of the
	// cluster's own formats. Defaults to level 0.
	Formats Formats
	// Bootstrap forms a new cluster of this node alone, unless Raft has a log already. It excludes
	// Join and Expect. Defaults to false.
	Bootstrap bool
	// Join has the addresses of nodes that form a cluster or belong to one. It may contain this
	// node's own. A member uses them to find the leader. Defaults to none.
	Join []string
	// Expect is the number of nodes that form a new cluster: exactly those of Join and this one.
	// Defaults to 0: the node only joins a cluster that exists.
	Expect int
	// ReplaceLost lets this node replace a member of its name that has lost its data directory: see replacement.go.
	// Defaults to false.
	ReplaceLost bool
	// StreamFrom names the founder that must bring the event stream. No cluster forms without it. Defaults to none.
	StreamFrom string

	// Waits is called with what a node without a cluster waits for, whenever that changes. Defaults
	// to doing nothing.
	Waits func(what string)
	// Copy returns the state of this node's copy of the event stream. Any goroutine may call it.
	// Defaults to an empty Copy.
	Copy func() Copy
	// Event returns the id of the event that this node's copy has at a sequence, or "". Two copies
	// with different ids have different histories. Any goroutine may call it. Defaults to "".
	Event func(seq uint64) string

	// HeartbeatTimeout is how long a leader may be silent before the others elect a new one. That
	// takes at most three such timeouts. Defaults to 1 s.
	HeartbeatTimeout time.Duration
	// Transport carries Raft's messages, for tests. Defaults to TCP on Addr.
	Transport raft.Transport
	// Logger defaults to discarding everything.
	Logger *slog.Logger

	listener net.Listener // on Addr, for tests whose nodes know each other's ports before they start
}

// listens tells whether the node has a port for the other members.
func (c Config) listens() bool { return !c.DontListen && c.Transport == nil }

// standalone tells whether this is a single node that no other node can join, as belfry up starts
// it. Such a node names no data directory.
func (c Config) standalone() bool { return c.Self.Instance == "" }

// WithDefaults returns c with its empty fields set, except Transport. It also sets the fields of Self and Formats that
// Start sets, apart from the address of a port, which is not open yet.
func (c Config) WithDefaults() Config {
	c.Self.Name, c.Self.Raft, c.Self.Reads = c.Name, c.Name, c.Formats.Events.Reads
	if c.Transport != nil {
		c.Self.Raft = string(c.Transport.LocalAddr())
	}
	c.Formats.Commands, c.Formats.State = Both(len(readers())), Both(snapshotVersion)
	c.HeartbeatTimeout = cmp.Or(c.HeartbeatTimeout, time.Second)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Copy == nil {
		c.Copy = func() Copy { return Copy{} }
	}
	if c.Event == nil {
		c.Event = func(uint64) string { return "" }
	}
	if c.Waits == nil {
		c.Waits = func(string) {}
	}
	return c
}
