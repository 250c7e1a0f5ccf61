package server

import (
	"context"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/replica"
)

// startMembership starts Raft, which forms or joins a cluster, and returns when there is a leader. The returned context
// ends with ctx, or when the cluster removes this node. Without it, a removed node would wait forever in its start.
func (n *Node) startMembership(ctx context.Context) (_ context.Context, err error) {
	cfg := n.membership()
	if n.cfg.Cluster != nil {
		cfg.Waits = n.phase.Waiting
		cfg.Self.Stream = n.dir.Identity.Restoring
		if n.cfg.external() == nil {
			n.replica = replica.New(replica.Config{Name: n.cfg.name(), Dir: n.dir, Stream: n.cfg.streams()[0], Waiting: n.phase.Waiting, Logger: n.cfg.Logger})
			cfg.Copy, cfg.Event = n.replica.Status, n.replica.Event
		}
		if err := n.dir.CheckRaftStore(); err != nil {
			return ctx, err
		}
	}
	if n.members, err = membership.Start(ctx, cfg); err != nil {
		return ctx, n.takeNextName(err)
	}
	n.onStop(n.members.Stop)
	if err := n.waits.leader(ctx, n.members, n.cfg.Idle); err != nil {
		return ctx, fmt.Errorf("raft found no leader: %w", err)
	}
	if n.cfg.Cluster != nil {
		if err := n.dir.Update(func(i *datadir.Identity) { i.Member = true }); err != nil {
			return ctx, err
		}
	}
	n.reportClusterWait(false)

	ctx, end := n.members.WhileMember(ctx)
	n.onStop(end)
	return ctx, nil
}

func (n *Node) reportClusterWait(waits bool) {
	if n.cfg.Cluster != nil && n.cfg.WaitsForCluster != nil {
		n.cfg.WaitsForCluster(waits)
	}
}

// membership says how Raft forms or joins the cluster.
func (n *Node) membership() membership.Config {
	c := n.cfg
	cfg := membership.Config{
		Name: c.name(), Addr: c.RaftAddr, DontListen: c.DontListen, Dir: n.dir.Path, Bootstrap: c.Cluster == nil, TLS: n.nodeTLS,
		AdmitPeer:        n.peerCheck(),
		HeartbeatTimeout: c.scaled(clock.RaftSilence),
		Logger:           c.Logger,
	}
	if c.Cluster == nil {
		return cfg
	}
	cfg.Self, cfg.Join, cfg.Expect = n.member(), c.Cluster.Join, c.Cluster.Expect
	cfg.Formats, cfg.Advertise = formats(), c.Advertise
	cfg.ReplaceLost = c.replacesLost()
	cfg.StreamFrom = c.Cluster.RestoreOn
	if cfg.Expect == 1 {
		cfg.Join = []string{c.advertised(c.RaftAddr)} // this node
	}
	return cfg
}

// formats returns the levels of events and of messages to executors.
func formats() membership.Formats {
	return membership.Formats{
		Events:    membership.Level{Reads: eventlog.Schema(), Writes: eventlog.BaseSchema},
		Executors: membership.Both(wire.Version),
	}
}

// member describes this node to the other members. A single node has more addresses when it has started: see Node.join.
func (n *Node) member() membership.Member {
	c := n.cfg
	m := membership.Member{Name: c.name(), Version: c.Version, Raft: c.advertised(c.RaftAddr), Instance: n.dir.Identity.Instance}
	switch {
	case c.external() != nil:
		m.NATS, m.HTTP = credential.ShownAddresses(c.external().URL), n.shownHTTP(c.advertisedHTTP())
	case c.Cluster != nil:
		m.NATS, m.HTTP, m.Cluster = broker.URL(c.advertised(c.NATSAddr), n.securesNATS()), n.shownHTTP(c.advertisedHTTP()), c.advertised(c.Cluster.Addr)
	}
	return m
}

// shownHTTP returns an HTTP address as the status shows it: with a scheme only if the port speaks TLS.
func (n *Node) shownHTTP(addr string) string {
	if n.secures(n.cfg.HTTPAddr) {
		return "https://" + addr
	}
	return addr
}

// join makes this node a full member. Its NATS server stores streams from now on, and the node can lead. join waits until
// the node's replicas have everything, because an operator may stop another node as soon as this one is ready.
func (n *Node) join(ctx context.Context) error {
	if n.broker != nil {
		err := n.waits.during("copy the streams", "this node must have all that the other nodes have stored", func() error {
			if err := n.broker.Streams.Keep(ctx); err != nil {
				return err
			}
			return n.broker.Streams.WaitCurrent(ctx, n.cfg.streams()...)
		})
		if err != nil {
			return n.storage.Explain(err)
		}
	}
	if n.replica != nil {
		if err := n.replica.Check(); err != nil {
			return err
		}
	}
	self := n.member()
	self.Raft = n.members.Addr()
	if n.cfg.Cluster == nil {
		self.NATS = n.nats.ClientURL()
		if n.web != nil {
			self.HTTP = n.shownHTTP(n.web.Addr())
		}
	}
	if err := n.members.PutMember(ctx, self); err != nil || n.candidate == nil {
		return err
	}
	n.onStop(n.candidate.stepDownStreams)
	if err := n.candidate.start(); err != nil {
		return err
	}
	n.onStop(n.candidate.stop)
	err := n.waits.during("elect a leader", "more than half of the nodes must run and reach each other", func() error { return n.candidate.keeper.WaitLeader(ctx) })
	if err != nil {
		return err
	}
	state := n.members.State()
	if err := n.members.StreamCreated(ctx, state.Stream.ID); err != nil || n.replica == nil || state.StreamLog() != "" {
		return err
	}
	return n.members.RaiseLowWater(ctx, state.Stream.ID, 0) // so each copy of a ready member's directory can be compared
}
