package cluster

import (
	"fmt"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// Network is a proxy between the nodes of a cluster and their executors, which can split
// or delay them. Node k listens at 127.0.0.1; the others connect to the same port of 127.0.1.k, where
// the network forwards each connection and knows who opened it. A split does not concern
// programs that connect to 127.0.0.1, nor the test itself.
type Network struct {
	t         testing.TB
	processes processes

	mu          sync.Mutex
	sides       map[string]int // by name; a process without a side reaches all others
	links       []Link         // those that are cut
	style       Style
	latency     time.Duration // in each direction
	distant     []string      // the names that have the latency; empty: all
	healed      chan struct{} // closed when the network is whole
	connections map[*connection]struct{}
	closed      bool
	tasks       sync.WaitGroup
}

// Style is how connections behave during a split.
type Style int

const (
	// Silent connections stay open and carry nothing, as with a pulled cable. What is sent
	// during the split arrives after it, as TCP does, even if the sender has given up.
	Silent Style = iota
	// Closed connections end at once, and new ones are refused.
	Closed
)

func (s Style) String() string { return [...]string{"silent", "closed"}[s] }

// connection goes from one node or executor to another.
type connection struct {
	from, to string
	addr     string // at which the node listens
	ends     [2]net.Conn
	cut      chan struct{} // closed when the ends are
	once     sync.Once
}

func (c *connection) close() {
	c.once.Do(func() {
		close(c.cut)
		for _, end := range c.ends {
			if end != nil {
				_ = end.Close()
			}
		}
	})
}

// NewNetwork returns a network without nodes.
func NewNetwork(t testing.TB) *Network {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the network needs Linux, to know who opened a connection")
	}
	n := &Network{t: t, healed: make(chan struct{}), connections: map[*connection]struct{}{}}
	close(n.healed)
	t.Cleanup(n.close)
	return n
}

// hostOf is the address at which others connect to node k.
func hostOf(k int) string { return fmt.Sprintf("127.0.1.%d", k) }

// Join adds the ports of a node. The network forwards connections from that host to them.
func (n *Network) Join(name, host string, addrs ...string) {
	n.t.Helper()
	for _, addr := range addrs {
		_, port, err := net.SplitHostPort(addr)
		if err != nil {
			n.t.Fatal(err)
		}
		listener, err := net.Listen("tcp", net.JoinHostPort(host, port))
		if err != nil {
			n.t.Skipf("the network needs loopback addresses beside 127.0.0.1: %v", err)
		}
		n.t.Cleanup(func() { _ = listener.Close() })
		n.tasks.Go(func() {
			for {
				conn, err := listener.Accept()
				if err != nil {
					return
				}
				n.tasks.Go(func() { n.serveConn(conn, name, addr) })
			}
		})
	}
}

// serveConn forwards one connection.
func (n *Network) serveConn(conn net.Conn, to, addr string) {
	from, err := n.processes.nameOfCaller(conn)
	if err != nil { // the caller has given up
		_ = conn.Close()
		return
	}
	c := &connection{from: from, to: to, addr: addr, ends: [2]net.Conn{conn}, cut: make(chan struct{})}
	if !n.add(c) {
		// It would have got no answer, so it gets none after the split either.
		n.waitHealed(c)
		n.remove(c)
		return
	}
	defer n.remove(c)
	end, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	if !n.complete(c, end) {
		_ = end.Close()
		return
	}
	var back sync.WaitGroup
	back.Go(func() { n.copy(c, conn, end) })
	n.copy(c, end, conn)
	back.Wait()
}

// add adds a connection, unless a split is between its ends.
func (n *Network) add(c *connection) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed || n.isSplit(c) {
		if n.style == Closed || n.closed {
			c.close()
		} else {
			n.connections[c] = struct{}{} // so that close finds it
		}
		return false
	}
	n.connections[c] = struct{}{}
	return true
}

// complete adds the second end, unless the connection has been closed.
func (n *Network) complete(c *connection, end net.Conn) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	select {
	case <-c.cut:
		return false
	default:
		c.ends[1] = end
		return true
	}
}

func (n *Network) remove(c *connection) {
	n.mu.Lock()
	delete(n.connections, c)
	n.mu.Unlock()
	c.close()
}

// isSplit says that a split is between the ends. The caller holds the lock.
func (n *Network) isSplit(c *connection) bool {
	from, known := n.sides[c.from]
	to, too := n.sides[c.to]
	return known && too && from != to || slices.ContainsFunc(n.links, c.uses)
}

// waitHealed waits while the ends are split; false if the connection has ended.
func (n *Network) waitHealed(c *connection) bool {
	for {
		n.mu.Lock()
		split, healed := n.isSplit(c), n.healed
		n.mu.Unlock()
		if !split {
			return true
		}
		select {
		case <-healed:
		case <-c.cut:
			return false
		}
	}
}

// copy forwards one direction. It closes both, so that the other end learns of it.
func (n *Network) copy(c *connection, from, to net.Conn) {
	defer c.close()

	packets := make(chan packet, packetsMax)
	n.tasks.Go(func() { n.receive(c, from, packets) })

	for p := range packets {
		if !c.waitUntil(p.due) || !n.waitHealed(c) {
			return
		}
		if _, err := to.Write(p.data); err != nil {
			return
		}
	}
}

// Split splits nodes and executors into sides. Those of one side reach each other, and all
// that are on no side.
func (n *Network) Split(style Style, sides ...[]string) {
	n.Heal()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.style, n.sides, n.healed = style, map[string]int{}, make(chan struct{})
	for k, names := range sides {
		for _, name := range names {
			n.sides[name] = k
		}
	}
	n.closeSplit()
}

// Link is the way between two nodes or executors, in both directions.
type Link struct {
	A, B string
	// Addrs limits the link to connections to these listeners: see Process.Addresses. Defaults to all.
	Addrs []string
}

func (c *connection) uses(l Link) bool {
	between := c.from == l.A && c.to == l.B || c.from == l.B && c.to == l.A
	return between && (l.Addrs == nil || slices.Contains(l.Addrs, c.addr))
}

// Cut is a partial partition: it cuts these links and no others, until Heal.
func (n *Network) Cut(style Style, links ...Link) {
	n.Heal()
	n.mu.Lock()
	defer n.mu.Unlock()

	n.style = style
	n.links = links
	n.sides = map[string]int{}
	n.healed = make(chan struct{})
	n.closeSplit()
}

// closeSplit closes the connections across the split, if that is its style. The caller holds the lock.
func (n *Network) closeSplit() {
	for c := range n.connections {
		if n.style == Closed && n.isSplit(c) {
			c.close()
		}
	}
}

// Heal ends the split.
func (n *Network) Heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.sides != nil {
		n.sides = nil
		n.links = nil
		close(n.healed)
	}
}

// Between counts the connections between two nodes or executors, in both directions.
func (n *Network) Between(a, b string) (count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.connections {
		if c.from == a && c.to == b || c.from == b && c.to == a {
			count++
		}
	}
	return count
}

func (n *Network) close() {
	n.mu.Lock()
	n.closed = true
	for c := range n.connections {
		c.close()
	}
	n.mu.Unlock()
	n.Heal()
	n.tasks.Wait()
}

// Connect makes the members connect to each other over a network. Call it before they
// start.
func (m *Members) Connect() *Network {
	m.t.Helper()
	m.Network = NewNetwork(m.t)
	var join []string
	for k, p := range m.Nodes {
		m.Network.Join(p.Name, hostOf(k+1), p.Raft, strings.TrimPrefix(p.URL, "nats://"), p.routes)
		p.line = append(p.line, "--advertise", hostOf(k+1))
		join = append(join, addressInNetwork(k, p.Raft))
	}
	for _, p := range m.Nodes {
		p.line[slices.Index(p.line, "--join")+1] = strings.Join(join, ",")
	}
	return m.Network
}

// addressInNetwork is the address of node k, from 0, for the others.
func addressInNetwork(k int, addr string) string {
	return strings.Replace(addr, "127.0.0.1", hostOf(k+1), 1)
}
