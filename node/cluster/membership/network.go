package membership

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// errNotYet: this node takes no part in Raft yet.
var errNotYet = errors.New("this node has not been admitted to the cluster yet")

// network connects this node's Raft with that of the other members.
type network struct {
	cfg       Config
	port      *port
	roster    *roster
	takesPart atomic.Bool // whether this node takes part in Raft
}

// greeting opens a connection of Raft. It names the target, so that Raft's messages never
// reach another cluster at the same address, nor a node that lost its data directory.
type greeting struct {
	V        int     `json:"v"`
	From     string  `json:"from"`
	Formats  Formats `json:"speaks"` // of the sender
	Cluster  string  `json:"cluster,omitempty"`
	To       string  `json:"to,omitempty"`
	Instance string  `json:"instance,omitempty"` // of the target
}

// admits returns an error if a connection of Raft is not meant for this node. The connection must name its data
// directory. Otherwise a node that lost its disk could vote a second time in the same term, or acknowledge an entry that
// it has lost.
func (n *network) admits(g greeting) error {
	own := n.roster.id()
	switch {
	case n.cfg.standalone():
		return errors.New("this is a single node, which follows no leader")
	case !n.takesPart.Load():
		return errNotYet
	case n.cfg.incompatible(Member{Name: g.From}, g.Formats) != "":
		return fmt.Errorf("%w: %s", ErrMixed, n.cfg.incompatible(Member{Name: g.From}, g.Formats))
	case own != "" && g.Cluster != own:
		return fmt.Errorf("the sender belongs to cluster %s, this node to %s", g.Cluster, own)
	case g.To != n.cfg.Name || g.Instance != n.cfg.Self.Instance:
		return fmt.Errorf("the connection is meant for node %s with the data directory %s", g.To, g.Instance)
	}
	return nil
}

// layer gives the network to one start of Raft.
type layer struct {
	network *network
	once    sync.Once
	closed  chan struct{}
}

// Dial implements raft.StreamLayer. The target is the name of a member.
func (l *layer) Dial(target raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	n, name := l.network, string(target)
	if !n.takesPart.Load() {
		return nil, errNotYet
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	conn, err := n.cfg.dial(ctx, n.roster.addressOf(name))
	if err != nil {
		return nil, err
	}
	line, err := json.Marshal(greeting{
		V: wireVersion, From: n.cfg.Name, Formats: n.cfg.Formats, Cluster: n.roster.id(), To: name, Instance: n.roster.members()[name].Instance,
	})
	if err == nil {
		err = conn.SetWriteDeadline(time.Now().Add(requestTimeout))
	}
	if err == nil {
		_, err = conn.Write(append(append([]byte{raftByte}, line...), '\n'))
	}
	if err = errors.Join(err, conn.SetWriteDeadline(time.Time{})); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// Accept implements net.Listener.
func (l *layer) Accept() (net.Conn, error) {
	select {
	case conn := <-l.network.port.raft:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. The port stays open for requests.
func (l *layer) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr implements net.Listener.
func (l *layer) Addr() net.Addr { return address(l.network.port.addr) }

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }
