package membership

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
)

// A leader that loses an election and wins the next one gets a new context for the new term.
func TestEachTermHasItsOwnContext(t *testing.T) {
	l := newLeadership(lifecycle.New(), nil)
	l.set(true)
	first := l.await(t.Context())
	l.set(true) // lost and won again in between
	second := l.await(t.Context())
	if first.Err() == nil || second == first || second.Err() != nil {
		t.Error("after a second election: want the first context to have ended, and a new one that has not")
	}
	l.set(false)
	ended, end := context.WithCancel(t.Context())
	end()
	if second.Err() == nil || l.await(ended) != nil {
		t.Error("after leadership was lost: want the second context to have ended, and no new one")
	}
}

// The leader's work starts when the stored state is loaded, and Stop ends it.
func TestLeadStartsWithTheStoredState(t *testing.T) {
	dir := t.TempDir()
	c := startLeader(t, config(dir))
	_, err := c.IntendStream(t.Context(), "a")
	noError(t, err)
	c.Stop()

	c = start(t, config(dir))
	began := make(chan Stream)
	ended := make(chan error)
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		c.Lead(t.Context(), func(ctx context.Context) {
			began <- c.State().Stream
			<-ctx.Done()
			ended <- ctx.Err()
		})
	}()
	if stream := <-began; stream.ID != "a" {
		t.Fatalf("the work began with the stream %+v, want the stored stream a", stream)
	}
	stopped := make(chan struct{})
	go func() { defer close(stopped); c.Stop() }()
	<-ended
	<-returned
	<-stopped
}

// Lead runs the work once in a term, even if it returns early, and ends with its context.
func TestLeadRunsTheWorkOnceInATerm(t *testing.T) {
	c := startLeader(t, config(t.TempDir()))
	ctx, cancel := context.WithCancel(t.Context())
	runs := make(chan struct{}, 8)
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		c.Lead(ctx, func(context.Context) { runs <- struct{}{} })
	}()
	<-runs
	noError(t, c.raft.barrier(t.Context()))
	cancel()
	<-returned
	if len(runs) != 0 {
		t.Fatal("the work ran twice in one term, want once")
	}
}

// threeNodes forms a cluster of three over an in-memory network, in a synctest bubble. n1 leads.
func threeNodes(t *testing.T) (nodes []*Cluster, networks []*raft.InmemTransport) {
	t.Helper()
	for _, name := range []string{"n1", "n2", "n3"} {
		_, network := raft.NewInmemTransportWithTimeout(raft.ServerAddress(name), time.Second)
		for _, other := range networks {
			network.Connect(other.LocalAddr(), other)
			other.Connect(network.LocalAddr(), network)
		}
		network.Connect(network.LocalAddr(), network)
		networks = append(networks, network)
		nodes = append(nodes, start(t, Config{Name: name, Dir: t.TempDir(), Bootstrap: name == "n1", Transport: network}))
	}
	noError(t, nodes[0].WaitLeader(t.Context()))
	for _, node := range nodes[1:] {
		noError(t, nodes[0].raft.running.Load().AddVoter(raft.ServerID(node.cfg.Name), raft.ServerAddress(node.Addr()), 0, 0).Error())
	}
	for _, node := range nodes {
		noError(t, node.WaitLeader(t.Context()))
	}
	return nodes, networks
}

// stopAll stops the nodes. Then it waits, in the bubble's time, for messages to nodes that were stopped before:
// Raft gives them up after ten seconds.
func stopAll(nodes []*Cluster) {
	for _, node := range nodes {
		node.Stop()
	}
	time.Sleep(2 * 10 * time.Second)
}

// When the leader of three nodes stops, another one takes over its work and its state.
func TestAnotherNodeTakesOverTheLeadersWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, _ := threeNodes(t)
		workers := make(chan string)
		for _, node := range nodes {
			go node.Lead(t.Context(), func(ctx context.Context) {
				select {
				case workers <- node.cfg.Name:
					<-ctx.Done()
				case <-ctx.Done():
				}
			})
		}
		if first := <-workers; first != "n1" {
			t.Fatalf("the leader's work runs on %s, want n1", first)
		}
		noError(t, nodes[0].PutMember(t.Context(), Member{Name: "n1"}))
		if err := nodes[1].PutMember(t.Context(), Member{Name: "n2"}); !errors.Is(err, ErrNotLeader) {
			t.Fatalf("PutMember on a follower: got %v, want ErrNotLeader", err)
		}
		nodes[0].Stop()
		second := <-workers
		if second == "n1" {
			t.Fatal("the leader's work runs on n1, which was stopped")
		}
		for _, node := range nodes[1:] {
			if node.cfg.Name != second {
				continue
			}
			if _, ok := node.State().Members["n1"]; !ok {
				t.Fatal("the new leader has lost the member n1")
			}
			noError(t, node.PutMember(t.Context(), Member{Name: second}))
		}
		stopAll(nodes)
	})
}

// If a leader loses its connection, the outcome of its command is unknown. A command that was never sent has a
// known one.
func TestACommandWithoutAMajorityHasAnUnknownOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, networks := threeNodes(t)
		networks[0].DisconnectAll()
		err := nodes[0].PutMember(t.Context(), Member{Name: "n1"})
		if !errors.Is(err, ErrUnknownOutcome) {
			t.Fatalf("PutMember without a majority: got %v, want ErrUnknownOutcome", err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := nodes[0].PutMember(ctx, Member{Name: "n1"}); !errors.Is(err, context.Canceled) || errors.Is(err, ErrUnknownOutcome) {
			t.Fatalf("PutMember with an ended context: got %v, want context.Canceled", err)
		}
		stopAll(nodes)
	})
}

// slowStore needs a minute to store a term, once it is told to.
type slowStore struct {
	*raft.InmemStore
	slow atomic.Bool
}

func (s *slowStore) SetUint64(key []byte, value uint64) error {
	if s.slow.Swap(false) {
		time.Sleep(time.Minute)
	}
	return s.InmemStore.SetUint64(key, value)
}

func TestATermEndsBeforeASlowDiskHasStoredTheNextOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := raft.DefaultConfig()
		config.LocalID = "n1"
		config.LogOutput = io.Discard
		store := &slowStore{InmemStore: raft.NewInmemStore()}
		_, transport := raft.NewInmemTransport("n1")
		started, err := raft.NewRaft(config, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), transport)
		noError(t, err)
		defer func() { noError(t, started.Shutdown().Error()) }()

		node := &raftNode{stateChanged: make(chan raft.Observation, 1)}
		node.use(started, transport)
		l := newLeadership(lifecycle.New(), node)
		go l.watch(t.Context())
		noError(t, started.BootstrapCluster(raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: "n1"}}}).Error())
		term := l.await(t.Context())

		store.slow.Store(true)
		_, next := raft.NewInmemTransport("n2")
		next.Connect("n1", transport)
		heartbeat := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, Addr: []byte("n2")}, Term: 100}
		_ = next.AppendEntries("n1", "n1", heartbeat, new(raft.AppendEntriesResponse)) // it times out

		if term.Err() == nil {
			t.Error("the term continues, although this node has heard of the next leader")
		}
	})
}
