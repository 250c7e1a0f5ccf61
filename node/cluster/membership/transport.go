package membership

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/node/clock"
)

const (
	// connectionsMax is how many connections Raft keeps open to each other member.
	connectionsMax = 3
	// appendsInFlight turns Raft's pipeline off. In hashicorp/raft 1.8.0, its reader ends when a member rejects an append,
	// and its sender may then block forever. The member would get no more entries, and this node could not stop.
	appendsInFlight = 1
	// heartbeatsMissed bounds one message between members, in heartbeat timeouts.
	heartbeatsMissed = 3
	// brokenWithin is how soon a request fails on a connection whose other end is closed. A slower failure is a timeout.
	brokenWithin = time.Second
	// returnPoll is how often a failed attempt checks whether the member is back.
	returnPoll = 10 * time.Millisecond
)

// newTransport returns a transport for the next start of Raft.
func (n *raftNode) newTransport() raft.Transport {
	if n.cfg.Transport != nil {
		return n.cfg.Transport
	}
	if n.network == nil || n.cfg.standalone() {
		addr, memory := raft.NewInmemTransport(raft.ServerAddress(n.cfg.Self.Raft))
		memory.Connect(addr, memory) // electSelf sends a message to this node
		return memory
	}
	return &transport{raft: n, NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Logger: raftLogger(n.cfg.Logger, n.cfg.Dir), Stream: &layer{network: n.network, closed: make(chan struct{})},
		ServerAddressProvider: byName{}, MaxPool: connectionsMax, Timeout: heartbeatsMissed * n.cfg.HeartbeatTimeout,
		MaxRPCsInFlight: appendsInFlight,
	})}
}

func closeTransport(transport raft.Transport) error {
	if closer, ok := transport.(raft.WithClose); ok {
		return closer.Close()
	}
	return nil
}

// transport is Raft's own transport, with three differences.
//
// If it fails to send entries to a member, AppendEntries returns only when the member answers heartbeats again. Raft
// itself would wait longer after each failure, up to ten seconds, even if the member is back. Its start would take that
// much longer.
//
// The requests of an election are repeated at once after a broken connection. Followers never talk to each other, so their
// idle connections may date from before a restart. Raft would wait for the next election.
//
// Close also waits for the heartbeat that Raft is handling: Raft panics if its store is closed meanwhile.
type transport struct {
	*raft.NetworkTransport
	raft     *raftNode
	answered sync.Map     // the time.Time of the last heartbeat that each raft.ServerID answered
	handling sync.RWMutex // held for reading while Raft handles a heartbeat
}

// AppendEntries implements raft.Transport.
func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	err := t.NetworkTransport.AppendEntries(id, target, args, resp)
	now := time.Now()
	isHeartbeat := len(args.Entries) == 0 && args.PrevLogEntry == 0 && args.PrevLogTerm == 0 && args.LeaderCommitIndex == 0
	switch n := t.raft; {
	case isHeartbeat && err == nil:
		t.answered.Store(id, now)
	case !isHeartbeat && err != nil:
		// Raft takes no commands while a transfer of leadership waits for this attempt.
		_ = clock.Until(n.life.Context(), returnPoll, func() (bool, error) {
			last, ok := t.answered.Load(id)
			return ok && last.(time.Time).After(now) || !n.isLeader() || !n.isServer(string(id)) || n.transfers.Load() > 0, nil
		})
	}
	return err
}

// RequestPreVote implements raft.WithPreVote.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return untilConnected(func() error { return t.NetworkTransport.RequestPreVote(id, target, args, resp) })
}

// RequestVote implements raft.Transport.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return untilConnected(func() error { return t.NetworkTransport.RequestVote(id, target, args, resp) })
}

// untilConnected repeats a request that has failed, until it has had a new connection. Each failure discards one idle connection.
func untilConnected(request func() error) (err error) {
	for range connectionsMax + 1 {
		began := time.Now()
		err = request()
		if err == nil || time.Since(began) > brokenWithin {
			return err
		}
	}
	return err
}

// SetHeartbeatHandler implements raft.Transport.
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	t.NetworkTransport.SetHeartbeatHandler(func(rpc raft.RPC) {
		t.handling.RLock()
		defer t.handling.RUnlock()
		handle(rpc)
	})
}

// Close implements raft.WithClose. Raft has stopped before, and ignores later heartbeats.
func (t *transport) Close() error {
	t.handling.Lock()
	defer t.handling.Unlock()
	return t.NetworkTransport.Close()
}

// EncodePeer implements raft.Transport. It gives the other members this node's address, which byName would replace.
func (*transport) EncodePeer(_ raft.ServerID, addr raft.ServerAddress) []byte { return []byte(addr) }

// byName makes Raft dial names instead of the addresses that earlier releases stored in its configuration.
type byName struct{}

// ServerAddr implements raft.ServerAddressProvider.
func (byName) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return raft.ServerAddress(id), nil
}
