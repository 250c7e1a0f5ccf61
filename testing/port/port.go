// Package port finds free ports for the servers of tests.
package port

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"syscall"
	"testing"
)

// The ports from firstPort on are divided into blocks. The system uses ports from 32768 on for outgoing connections, so
// it could take such a port while a test restarts its server. Browsers refuse some ports up to 10080.
const (
	firstPort = 10_100
	blocks    = 220
	blockSize = 100
	triesMax  = 10_000 // to find a free block
)

// The ports that Free returns next. They belong to this process alone: it listens on the first port of their block until
// it ends. Otherwise a test of another package could take a port before its server listens, or while it restarts.
var (
	mu         sync.Mutex
	next, left int // the next port, and how many are left in its block
	reserved   []net.Listener
)

// Free returns n addresses on 127.0.0.1 that no server listens on. It returns each address only once, since tests run
// at the same time.
func Free(t testing.TB, n int) []string {
	t.Helper()
	mu.Lock()
	defer mu.Unlock()
	var addrs []string
	for len(addrs) < n {
		if left == 0 {
			reserveBlock(t)
		}
		l := listen(t, next)
		next, left = next+1, left-1
		if l == nil {
			continue
		}
		addrs = append(addrs, l.Addr().String())
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return addrs
}

// reserveBlock finds a block that no other process has. The caller holds the lock.
func reserveBlock(t testing.TB) {
	t.Helper()
	for range triesMax {
		first := firstPort + blockSize*rand.IntN(blocks)
		if l := listen(t, first); l != nil {
			reserved = append(reserved, l)
			next, left = first+1, blockSize-1
			return
		}
	}
	t.Fatalf("all ports from %d to %d are in use: end the programs that listen there", firstPort, firstPort+blocks*blockSize-1)
}

// listen returns nil if another server has the port.
func listen(t testing.TB, port int) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil && !errors.Is(err, syscall.EADDRINUSE) {
		t.Fatal(err)
	}
	return l
}
