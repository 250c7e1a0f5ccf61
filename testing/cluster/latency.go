package cluster

import (
	"bytes"
	"net"
	"slices"
	"time"
)

// packetsMax bounds the reads that are under way in one direction of a connection. Beyond it the sender waits, as for
// TCP's window.
const packetsMax = 4096

// packet is what one read of a connection returned.
type packet struct {
	data []byte
	due  time.Time // when it arrives
}

// SetLatency delays all data between nodes and executors in each direction, so a round trip takes twice as long. With
// names, it delays only the connections of those. It replaces the last latency, and Heal leaves it. The test's own
// connections stay fast.
func (n *Network) SetLatency(oneWay time.Duration, names ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()

	n.latency = oneWay
	n.distant = names
}

func (n *Network) latencyOf(c *connection) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()

	isDistant := len(n.distant) == 0 || slices.Contains(n.distant, c.from) || slices.Contains(n.distant, c.to)
	if c.from == "" || !isDistant {
		return 0
	}
	return n.latency
}

// receive reads one direction of a connection. It continues while earlier packets are under way, so that latency does
// not limit the throughput.
func (n *Network) receive(c *connection, from net.Conn, packets chan<- packet) {
	defer close(packets)
	buffer := make([]byte, 32<<10)

	for {
		k, err := from.Read(buffer)
		p := packet{data: bytes.Clone(buffer[:k]), due: time.Now().Add(n.latencyOf(c))}

		// A split stops the reading too, so that the sender's buffers fill.
		if !n.waitHealed(c) {
			return
		}

		select {
		case packets <- p:
		case <-c.cut:
			return
		}
		if err != nil {
			return
		}
	}
}

// waitUntil waits for a moment; false if the connection has ended before.
func (c *connection) waitUntil(due time.Time) bool {
	left := time.Until(due)
	if left <= 0 {
		return true
	}

	select {
	case <-time.After(left):
		return true
	case <-c.cut:
		return false
	}
}
