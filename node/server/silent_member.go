package server

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

// mayHideExecutors is scheduler.Config.MayHideExecutors for a member with its own NATS server.
//
// NATS drops a frozen server after some seconds, with the subscriptions of all its executors. That looks like their crash.
// The Raft port tells the two apart: a machine refuses connections for a process that has ended.
func (n *Node) mayHideExecutors(ctx context.Context) bool {
	keeper := n.keeper.Load()
	if keeper == nil {
		return true // this node is starting, and has heard no other yet
	}

	silent := keeper.FellSilent(n.cfg.ExecutorTimeout) // after a longer silence, its executors are lost anyway
	if len(silent) == 0 {
		return false
	}

	return slices.ContainsFunc(n.members.Peers(ctx), func(p membership.Peer) bool { return slices.Contains(silent, p.Name) && !p.Ended })
}
