package membership

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/clock"
)

// raftNode is this node's Raft. Some steps need a new start of it, which callers do not notice.
type raftNode struct {
	cfg     Config
	life    *lifecycle.Life
	config  *raft.Config
	store   *store
	fsm     *fsm
	network *network // nil without a port

	running   atomic.Pointer[runningRaft]
	transfers atomic.Int32 // the transfers of leadership that are under way
	blocked   blockedLeader
	// stateChanged has a value after Raft has become a leader, a follower or a candidate.
	stateChanged chan raft.Observation
}

// runningRaft is one start of Raft. Each start needs a new transport, as Raft closes it at the end.
type runningRaft struct {
	*raft.Raft
	transport raft.Transport
	snapshot  uint64 // the entry of the snapshot with which it began, or 0
}

// startRaft starts Raft with the content of the store. With Config.Bootstrap, it first forms a cluster in an empty one.
func startRaft(cfg Config, life *lifecycle.Life, store *store, fsm *fsm, network *network) (*raftNode, error) {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(cfg.Name)
	config.HeartbeatTimeout = cfg.HeartbeatTimeout
	config.ElectionTimeout = time.Duration(float64(cfg.HeartbeatTimeout) * clock.RaftVote.Seconds() / clock.RaftSilence.Seconds())
	config.LeaderLeaseTimeout = cfg.HeartbeatTimeout // the longest that Raft allows; safety does not depend on it
	config.Logger = raftLogger(cfg.Logger, filepath.Join(cfg.Dir, raftDir))
	config.ShutdownOnRemove = false // a removed node must still learn that it was removed
	if cfg.Bootstrap {
		if err := store.bootstrap(config, nil, serverOf(cfg.Name)); err != nil {
			return nil, fmt.Errorf("form a new cluster in %s: %w", filepath.Join(cfg.Dir, raftDir), err)
		}
	}
	n := &raftNode{
		cfg: cfg, life: life, config: config, store: store, fsm: fsm, network: network,
		blocked: blockedLeader{found: make(chan struct{}, 1)}, stateChanged: make(chan raft.Observation, 1),
	}
	return n, n.start()
}

// start starts Raft. Raft panics at an entry that it cannot decode, which start returns as an error.
func (n *raftNode) start() (err error) {
	transport := n.newTransport()
	defer func() {
		if fault := recover(); fault != nil {
			err = fmt.Errorf("%v", fault)
		}
		if err != nil {
			err = errors.Join(damagedStore(filepath.Join(n.cfg.Dir, raftDir), err), closeTransport(transport))
		}
	}()
	started, err := raft.NewRaft(n.config, n.fsm, n.store.log, n.store.log, n.store.snapshots, transport)
	if err == nil {
		n.use(started, transport)
	}
	return err
}

// use makes a Raft that has started the running one.
func (n *raftNode) use(started *raft.Raft, transport raft.Transport) {
	started.RegisterObserver(raft.NewObserver(n.stateChanged, false, func(o *raft.Observation) bool {
		_, isState := o.Data.(raft.RaftState)
		return isState
	}))
	n.running.Store(&runningRaft{started, transport, started.AppliedIndex()})
}

// restart stops Raft, changes its stores, and starts it again: Raft reads them only when it starts.
func (n *raftNode) restart(change func() error) error {
	if err := errors.Join(n.shutdown(), change()); err != nil {
		return err
	}
	return n.start()
}

// found forms a cluster of these servers, unless Raft has a log already. The log begins with the command founding.
func (n *raftNode) found(founding []byte, servers []raft.Server) error {
	return n.restart(func() error { return n.store.bootstrap(n.config, founding, servers...) })
}

// skipTerms protects the next election: see store.skipTerms.
func (n *raftNode) skipTerms() error {
	return n.restart(func() error { return n.store.skipTerms(n.cfg.HeartbeatTimeout) })
}

func (n *raftNode) shutdown() error { return n.running.Load().Shutdown().Error() }

// leader returns the name and the address of the leader as far as this node knows, or "".
func (n *raftNode) leader() (name, addr string) {
	at, id := n.running.Load().LeaderWithID()
	return string(id), string(at)
}

// isLeader tells whether this node leads, as far as it knows.
func (n *raftNode) isLeader() bool { return n.running.Load().State() == raft.Leader }

// servers returns the members in Raft's configuration.
func (n *raftNode) servers() []raft.Server {
	return n.running.Load().GetConfiguration().Configuration().Servers
}

func (n *raftNode) isServer(name string) bool {
	return slices.ContainsFunc(n.servers(), func(s raft.Server) bool { return string(s.ID) == name })
}

// isOnlyMember tells whether Raft's configuration has only this node.
func (n *raftNode) isOnlyMember() bool { return len(n.servers()) == 1 && n.isServer(n.cfg.Name) }

func (n *raftNode) hasVote(name string) bool { return slices.Contains(n.voters(), name) }

// voters returns the names of the members that have a vote, sorted.
func (n *raftNode) voters() (names []string) {
	for _, server := range n.servers() {
		if server.Suffrage == raft.Voter {
			names = append(names, string(server.ID))
		}
	}
	slices.Sort(names)
	return names
}

// apply applies a command if this node leads. Otherwise the error is ErrNotLeader.
func (n *raftNode) apply(ctx context.Context, cmd command) (result, error) {
	if n.life.Context().Err() != nil {
		return result{}, ErrStopped
	}
	if ctx.Err() != nil {
		return result{}, context.Cause(ctx)
	}
	data, err := encode(cmd)
	if err != nil {
		return result{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	var applied raft.ApplyFuture
	if err := await(ctx, func() error {
		future := n.running.Load().Apply(data, commandTimeout)
		err := future.Error()
		if err == nil {
			applied = future
		}
		return err
	}); err != nil {
		return result{}, err
	}
	r := applied.Response().(result)
	return r, r.err
}

// barrier returns when this node, as the leader, has applied everything that was agreed before. On
// another node the error is ErrNotLeader.
func (n *raftNode) barrier(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	return await(ctx, func() error {
		err := n.running.Load().Barrier(commandTimeout).Error()
		n.blocked.note(err, blockedTimeouts*n.cfg.HeartbeatTimeout)
		return err
	})
}

// electSelf makes this node stand for election at once. There can be no leader yet, so it need not
// wait for heartbeats of one.
func (n *raftNode) electSelf() {
	id, transport := n.config.LocalID, n.running.Load().transport
	self := transport.LocalAddr()
	request := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{
		ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: transport.EncodePeer(id, self),
	}}
	if err := transport.TimeoutNow(id, self, request, new(raft.TimeoutNowResponse)); err != nil {
		n.cfg.Logger.Debug("raft waits for its own timeout", "error", err)
	}
}

// electEarly is for a member that has found no leader at its start. Without it, each restart of a cluster would wait for
// Raft's whole timeout. The pause is random, since members that stand at the same moment split the vote.
func (n *raftNode) electEarly(ctx context.Context) {
	pause := n.cfg.HeartbeatTimeout/8 + rand.N(n.cfg.HeartbeatTimeout/2)
	if !clock.Sleep(ctx, pause) {
		return
	}

	leader, _ := n.leader()
	hasVoted := time.Since(n.running.Load().LastContact()) < pause
	if leader == "" && !hasVoted && n.hasVote(n.cfg.Name) {
		n.electSelf()
	}
}

// transfer makes the named member the leader, or any other member for "": see Cluster.Transfer.
func (n *raftNode) transfer(ctx context.Context, to string) error {
	leader, _ := n.leader()
	switch {
	case to != "" && leader == to:
		return nil
	case !n.isLeader():
		return ErrNotLeader
	}
	n.transfers.Add(1)
	defer n.transfers.Add(-1)
	if to == "" {
		return await(ctx, func() error { return n.running.Load().LeadershipTransfer().Error() })
	}
	if !n.hasVote(to) {
		return fmt.Errorf("%w: node %s has no vote in this cluster and cannot lead it", ErrRefused, to)
	}
	return await(ctx, func() error {
		return n.running.Load().LeadershipTransferToServer(raft.ServerID(to), raft.ServerAddress(to)).Error()
	})
}

// resign transfers leadership to another member before this node stops, if it leads and there is one.
func (n *raftNode) resign() {
	if !n.isLeader() || len(n.servers()) < 2 {
		return
	}
	if err := n.running.Load().LeadershipTransfer().Error(); err != nil { // the others may be stopping, too
		n.cfg.Logger.Debug("no other node has taken over the lead of raft", "error", err)
	}
}
