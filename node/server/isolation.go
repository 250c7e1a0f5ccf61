package server

import (
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/isolation"
)

// watchIsolation sends executors and callers away while a member is cut off from its cluster. It begins when the NATS port
// opens, because a start may wait for the other members for a long time.
func (n *Node) watchIsolation() {
	if n.cfg.Cluster == nil {
		return
	}

	cfg := isolation.Config{Node: n.cfg.name(), State: n.isolation, View: n.clusterView, Beat: n.cfg.scaled(clock.NodeHeartbeat), Logger: n.cfg.Logger}
	if n.broker != nil {
		cfg.Server = n.broker
		cfg.Ping = n.broker.Peers.Ping
	}
	n.life.Go(isolation.NewWatcher(cfg).Run)
}

func (n *Node) clusterView() isolation.View {
	view := isolation.View{RaftLeader: n.members.Leader()}
	for name := range n.members.State().Members {
		if n.members.HasVote(name) {
			view.Voters = append(view.Voters, name)
		}
	}

	if keeper := n.keeper.Load(); keeper != nil { // it is stored after the scheduler
		view.Heartbeats = keeper.Status()
		view.Leader = n.scheduler.Leader()
	}
	return view
}
