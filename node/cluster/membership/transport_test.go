package membership

import (
	"errors"
	"io"
	"log/slog"
	"runtime"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// A node closes Raft's store after the transport. So the transport's Close waits for the heartbeat that Raft is handling.
func TestATransportClosesAfterTheLastHeartbeat(t *testing.T) {
	inner, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard)
	noError(t, err)
	both := &transport{NetworkTransport: inner} // sends and receives
	handling, handled := make(chan struct{}), false
	both.SetHeartbeatHandler(func(raft.RPC) {
		close(handling)
		for both.handling.TryRLock() { // until Close waits
			both.handling.RUnlock()
			runtime.Gosched()
		}
		handled = true
	})
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{Addr: []byte("n1")}, Term: 1}
	go func() { _ = both.AppendEntries("n1", inner.LocalAddr(), heartbeat, new(raft.AppendEntriesResponse)) }()
	<-handling
	noError(t, both.Close())
	if !handled {
		t.Error("Close returned while Raft was handling a heartbeat")
	}
}

// Raft's pipeline can deadlock: see appendsInFlight.
func TestATransportHasNoPipeline(t *testing.T) {
	cfg := Config{Self: Member{Instance: "i1"}, Logger: slog.New(slog.DiscardHandler)}
	n := &raftNode{cfg: cfg, network: &network{port: &port{}}}
	sender := n.newTransport()

	_, err := sender.AppendEntriesPipeline("n2", "n2")
	if !errors.Is(err, raft.ErrPipelineReplicationNotSupported) {
		t.Errorf("got %v, want ErrPipelineReplicationNotSupported", err)
	}

	noError(t, closeTransport(sender))
}
