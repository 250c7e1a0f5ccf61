package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/generation"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

// ErrRenamed ends the start of a node with ClusterConfig.ReplaceLost that replaces a lost member. Its data directory has
// its new name. Stop the node, and start a new one with the same Config, but without Config.Restore.
var ErrRenamed = errors.New("this node has a new name: start it again")

// withGeneration returns c with the name in the data directory, if that is a later generation of the given one.
func (c Config) withGeneration() Config {
	if c.Cluster == nil {
		return c
	}

	stored, _ := datadir.ReadIdentity(c.DataDir) // openDirectory reports faults
	if generation.Replaces(stored.Node, c.Cluster.Name) {
		own := *c.Cluster
		own.Name = stored.Node
		c.Cluster = &own
	}
	return c
}

// replacesLost is membership.Config.ReplaceLost. A node that is told to restore, or to adopt, must not join a running
// cluster instead, unless all nodes have those flags.
func (c Config) replacesLost() bool {
	return c.Cluster.ReplaceLost && (c.origin() == "" || c.Cluster.RestoreOn != "")
}

// takeNextName stores the name that the leader has offered, and returns ErrRenamed. It returns other errors as they are.
func (n *Node) takeNextName(err error) error {
	taken, ok := errors.AsType[*membership.NameTakenError](err)
	if !ok {
		return err
	}

	err = n.dir.Update(func(i *datadir.Identity) {
		i.Node = taken.Next
		i.Origin = "" // the cluster has its events, so this node restores nothing
		i.Restoring = ""
	})
	if err != nil {
		return err
	}

	n.cfg.Logger.Warn("the cluster knows this name with another data directory, so this node replaces that member under a new name", "node", n.cfg.name(), "new_node", taken.Next)
	return ErrRenamed
}

// isNewReplacement tells whether this node replaces a lost member, and has no vote yet.
func (n *Node) isNewReplacement() bool {
	name := n.cfg.name()
	return n.cfg.Cluster != nil && n.cfg.Cluster.ReplaceLost && !generation.IsFirst(name) && !n.members.HasVote(name)
}

// waitFormerRemoved returns when no earlier generation of this node is a member: see membership/replacement.go.
func (n *Node) waitFormerRemoved(ctx context.Context) error {
	if !n.isNewReplacement() {
		return nil
	}

	if err := n.waitFounded(ctx); err != nil {
		return err
	}

	isRemoved := func(state membership.State) bool {
		for name := range state.Members {
			if generation.Replaces(n.cfg.name(), name) {
				return false
			}
		}
		return true
	}
	return n.waits.during("replace a lost member", "the leader must remove the member that this node replaces: belfry cluster status shows how far it is", func() error {
		return waitState(ctx, n.members, isRemoved)
	})
}

// waitFounded returns when the cluster has its event stream. If the lost member was needed to create or restore that,
// it never will, and no leader removes that member.
func (n *Node) waitFounded(ctx context.Context) error {
	// This asks the leader, because this node's own state may lag. The advice must never reach a cluster that has served.
	stream, err := n.members.IntendStream(ctx, ulid.Make().String())
	if err != nil || stream.Phase == membership.PhaseCreated {
		return err
	}

	const advice = "this node lost its data directory before the cluster was ever ready: if the other nodes keep waiting, too, stop the cluster, and found it again on new data directories"
	return n.waits.during("replace a lost member", advice, func() error { return waitState(ctx, n.members, hasStream) })
}

// finishReplacement returns when a replacement has its copies and its vote. Until then the cluster cannot lose another
// node, and a rolling restart stops the next one as soon as this one is ready.
func (n *Node) finishReplacement(ctx context.Context) error {
	if !n.isNewReplacement() {
		return nil
	}

	return n.waits.during("replace a lost member", "this node must get its copies of the streams, and then its vote", func() error {
		if err := n.waitCopies(ctx); err != nil {
			return err
		}

		n.members.AskForVote()
		return clock.Until(ctx, statePoll, func() (bool, error) { return n.members.HasVote(n.cfg.name()), nil })
	})
}

func (n *Node) waitCopies(ctx context.Context) error {
	if n.broker == nil {
		return nil
	}

	js, err := jetstream.New(n.conn)
	if err != nil {
		return err
	}

	for _, name := range n.cfg.streams() {
		err := clock.Until(ctx, retryPause, func() (bool, error) {
			stream, noLeader := js.Stream(ctx, name)
			return filestream.IsAbsent(name, noLeader) || noLeader == nil && hasCopy(stream.CachedInfo(), n.cfg.name()), n.storage.Err()
		})
		if err != nil {
			return fmt.Errorf("copy stream %s: %w", name, err)
		}
	}

	// The leader calls a copy current when it has the Raft log. The messages of a snapshot may still be on their way.
	return n.broker.Streams.WaitCurrent(ctx, n.cfg.streams()...)
}

// hasCopy tells whether a node has a current copy of a stream, or needs none because other nodes have all copies.
func hasCopy(stream *jetstream.StreamInfo, node string) bool {
	on := stream.Cluster
	if on == nil || on.Leader == "" {
		return false
	}

	for _, follower := range on.Replicas {
		if follower.Name == node {
			return follower.Current
		}
	}
	return on.Leader == node || 1+len(on.Replicas) >= stream.Config.Replicas
}

// validateIdentical checks the settings that let all nodes of a cluster have the same flags.
func (c *ClusterConfig) validateIdentical() error {
	switch {
	case c == nil:
	case c.ReplaceLost && !generation.IsFirst(c.Name):
		return fmt.Errorf("--name %s ends like the names that --replace-lost gives: leave that ending out", c.Name)
	case c.RestoreOn != "" && !membership.ValidName(c.RestoreOn):
		return fmt.Errorf("--restore-on %q is no name of a node: give the --name of the node that has the backup", c.RestoreOn)
	case c.RestoreOn != "" && c.Expect == 0:
		return errors.New("--restore-on begins a new cluster: give --bootstrap-expect")
	}
	return nil
}
