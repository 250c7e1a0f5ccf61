package server

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/ops/admin"
	"github.com/belfryhq/belfry/node/ops/health"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

const (
	// These bound the steps of a planned stop: to hand over the leadership of the cluster, and that of streams. The
	// other nodes elect leaders for whatever is left.
	leaveTimeout          = 5 * time.Second
	streamStepDownTimeout = 3 * time.Second
	// clockOffsetMax is how far a node's clock may be from that of the others.
	clockOffsetMax = 250 * time.Millisecond
)

// candidate is a member that can lead its cluster. A single node has none.
type candidate struct {
	cfg       Config
	dir       *datadir.Dir
	members   *membership.Cluster
	streams   *broker.Streams // nil with an external NATS
	scheduler *scheduler.Scheduler
	keeper    *leader.Keeper
	admin     *admin.Admin
	life      *lifecycle.Life
}

// newCandidate creates the candidate of a member. join starts it later.
func (n *Node) newCandidate(local *health.Local) *candidate {
	c := &candidate{cfg: n.cfg, dir: n.dir, members: n.members, scheduler: n.scheduler, life: lifecycle.New()}
	stream := n.cfg.streams()[0]
	c.keeper = leader.New(leader.Config{
		Node: n.cfg.name(), Process: n.process, Bus: broker.Messenger{Conn: n.conn}, Prefix: n.cfg.Prefix, Agreement: n.members, Scheduler: n.scheduler,
		Beat: n.cfg.scaled(clock.NodeHeartbeat), ClockOffsetMax: clockOffsetMax, Clock: time.Now,
		Ready: local.Sound, Condition: func() leader.Condition {
			condition := local.Condition(stream)
			if condition.Problem == "" {
				condition.Problem, condition.ProblemKinds = n.clusterProblem(c.admin).Encode()
			}
			return n.withDiskSpeed(n.withBackupProblem(condition))
		},
		HoldClaims: n.scheduler.HoldClaims, Isolated: n.isolation.Isolated, SecretKeys: n.scheduler.SecretKeys, Logger: n.cfg.Logger,
	})
	cfg := admin.Config{
		Name: n.cfg.name(), Members: n.members, Keeper: c.keeper, Scheduler: n.scheduler,
		Conn: n.conn, Streams: n.cfg.streams(), Logger: n.cfg.Logger,
	}
	if n.broker != nil {
		c.streams, cfg.Broker = n.broker.Streams, n.broker.Peers
	}
	c.admin = admin.New(cfg)
	return c
}

// clusterProblem returns the worst problem that this node has with the other members, if any.
func (n *Node) clusterProblem(changes *admin.Admin) problem.List {
	if text := n.isolation.Problem(); text != "" {
		return problem.List{{Kind: problem.Network, Text: text}}
	}
	if text := changes.Problem(); text != "" {
		return problem.List{{Kind: problem.MembershipChange, Text: text}}
	}
	return nil
}

// start sends heartbeats. From now on, this node may lead.
func (c *candidate) start() error {
	if err := c.keeper.Start(); err != nil {
		return err
	}
	c.life.Go(func(ctx context.Context) { c.members.Lead(ctx, c.keeper.Lead) })
	c.life.Go(func(ctx context.Context) { c.members.Lead(ctx, c.admin.Run) })
	c.life.Go(c.watchRemoval)
	c.life.Go(c.watchShutdown)
	return nil
}

// leave tells the other nodes that this one will stop, and has one of them lead. Until stop, this node can still be elected.
func (c *candidate) leave() {
	if c.expulsion() != nil {
		return // another node leads already
	}

	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	if err := c.keeper.Leave(ctx); err != nil {
		c.cfg.Logger.Warn("this node still leads the cluster: the other nodes elect a leader when it has stopped", "error", err)
	}
}

// stop ends the heartbeats. It hands over first, since this node may have been elected after it began to leave.
func (c *candidate) stop() {
	c.leave()
	c.life.Stop()
	c.keeper.Stop()
}

// stepDownStreams transfers the leadership of the streams to other NATS servers.
func (c *candidate) stepDownStreams() {
	if c.expulsion() != nil || c.streams == nil || !c.streams.Stores() {
		return // this node's server leads no stream
	}
	ctx, cancel := context.WithTimeout(context.Background(), streamStepDownTimeout)
	defer cancel()
	if err := c.admin.MoveStreams(ctx, c.members.Leader()); err != nil {
		c.cfg.Logger.Debug("the cluster's leader does not lead the streams yet", "error", err)
	}
	stepDown(ctx, c.streams, c.cfg)
}

// stepDown transfers the leadership of the streams to any other NATS servers.
func stepDown(ctx context.Context, streams *broker.Streams, cfg Config) {
	if err := streams.StepDown(ctx, cfg.streams()...); err != nil {
		cfg.Logger.Info("this node still leads streams: the other nodes elect leaders when it has stopped", "error", err)
	}
}

// expulsion says why this node takes no part in the cluster any more: it was removed, or its release
// does not go together with that of the others. It is nil for a member.
func (c *candidate) expulsion() error { return cmp.Or(c.keeper.Err(), c.members.Expulsion()) }

// watchRemoval stops the scheduler when the cluster removes this node.
func (c *candidate) watchRemoval(ctx context.Context) {
	select {
	case <-ctx.Done():
		return
	case <-c.keeper.Done():
	case <-c.members.Expelled():
	}
	expelled := c.expulsion()
	noteRemoval(c.dir, expelled, c.cfg.Logger)
	c.scheduler.Fail(expelled)
}

// noteRemoval writes into the data directory that the cluster has removed the node. It does not if the cluster
// refused the node for another reason. After ErrMixed and ErrAhead the node is still a member, and after ErrCopy its directory
// may be needed later.
func noteRemoval(dir *datadir.Dir, expelled error, log *slog.Logger) {
	if errors.Is(expelled, membership.ErrMixed) || errors.Is(expelled, membership.ErrCopy) || errors.Is(expelled, membership.ErrAhead) {
		return
	}
	if err := dir.Update(func(i *datadir.Identity) { i.Removed = true }); err != nil {
		log.Warn("this node was removed from the cluster, but cannot note that in its data directory: do not start it again", "error", err)
	}
}
