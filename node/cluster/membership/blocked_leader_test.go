package membership

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// faultyNetwork is the network of n1. No entries reach n3, which hangs until release is closed, and none reach n2
// while it is cut off.
type faultyNetwork struct {
	raft.Transport
	hangs, cut atomic.Bool
	release    chan struct{}
	once       sync.Once
}

var errCut = errors.New("cut off")

func (n *faultyNetwork) AppendEntries(id raft.ServerID, target raft.ServerAddress, entries *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	switch {
	case id == "n3" && n.hangs.Load():
		<-n.release
		return errCut
	case id == "n2" && n.cut.Load():
		return errCut
	}
	return n.Transport.AppendEntries(id, target, entries, answer)
}

func (n *faultyNetwork) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (n *faultyNetwork) end() { n.once.Do(func() { close(n.release) }) }

// Write takes the lines of n1's log. Raft ends only when its messages have ended.
func (n *faultyNetwork) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "starting raft again") {
		n.end()
	}
	return len(line), nil
}

// A leader that Raft has locked after failed transfers of leadership starts Raft again. Then the cluster takes
// commands, and has forgotten nothing.
func TestABlockedLeaderStartsRaftAgain(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	network := &faultyNetwork{release: make(chan struct{})}
	var nodes []*Cluster
	var all []*raft.InmemTransport
	for _, name := range []string{"n1", "n2", "n3"} {
		_, own := raft.NewInmemTransportWithTimeout(raft.ServerAddress(name), time.Second)
		all = append(all, own)
		for _, other := range all { // also itself
			own.Connect(other.LocalAddr(), other)
			other.Connect(own.LocalAddr(), own)
		}
		cfg := Config{Name: name, Dir: t.TempDir(), Bootstrap: name == "n1", Transport: own, HeartbeatTimeout: testHeartbeat}
		if name == "n1" {
			network.Transport = own
			cfg.Transport, cfg.Logger = network, slog.New(slog.NewTextHandler(network, nil))
		}
		nodes = append(nodes, start(t, cfg))
	}
	t.Cleanup(network.end)
	first := nodes[0]
	noError(t, first.WaitLeader(wait.Context(t)))
	var termEnded <-chan struct{}
	leads := func() bool {
		if !first.IsLeader() {
			first.raft.electSelf()
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second) // another node may have won
		defer cancel()
		term := first.leading.await(ctx)
		if term == nil {
			return false
		}

		termEnded = term.Done()
		return true
	}
	// On a slow machine n1 may lose the lead at any time. Then it is elected again.
	asLeader := func(step string, do func() error) {
		t.Helper()
		wait.Until(t, step, func() bool { return leads() && do() == nil })
	}
	for _, node := range nodes[1:] {
		asLeader(node.cfg.Name+" is a member", func() error {
			return first.raft.running.Load().AddVoter(raft.ServerID(node.cfg.Name), raft.ServerAddress(node.Addr()), 0, 0).Error()
		})
	}
	asLeader("the stream is announced", func() error { _, err := first.IntendStream(wait.Context(t), "a"); return err })

	// Two transfers to a node that hangs, the second of which lasts when the leader loses its majority.
	network.hangs.Store(true)
	asLeader("the stream is created", func() error { return first.StreamCreated(wait.Context(t), "a") })
	asLeader("transfers to n3 hang", func() error {
		err := first.raft.running.Load().LeadershipTransferToServer("n3", "n3").Error()
		if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			return nil
		}
		return errors.New("the transfer has ended")
	})
	network.cut.Store(true)
	<-termEnded
	network.cut.Store(false)
	wait.Until(t, "n1 leads again", leads)
	wait.Until(t, "a node takes a command", func() bool {
		for _, node := range nodes {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			stream, err := node.IntendStream(ctx, "b")
			cancel()
			if err == nil {
				if stream.ID != "a" || stream.Phase != PhaseCreated {
					t.Errorf("got the stream %+v, want a, which is created", stream)
				}
				return true
			}
		}
		return false
	})
}
