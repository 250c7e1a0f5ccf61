package membership

import (
	"context"
	"errors"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/node/clock"
)

// changes makes the leader's changes to the members.
type changes struct {
	cfg    Config
	fsm    *fsm
	roster *roster
	client *client
	raft   *raftNode

	mu sync.Mutex // held during each change
}

// reconcile is the leader's work on the members: it keeps Raft's configuration in line with State.
// If a leader fails halfway, the next one finishes.
func (c *changes) reconcile(ctx context.Context) {
	_ = clock.Until(ctx, c.cfg.HeartbeatTimeout/2, func() (done bool, _ error) {
		ready := c.readyForVote(ctx)
		c.mu.Lock()
		defer c.mu.Unlock()
		_ = c.configure(ctx, ready) // tried again
		return false, nil
	})
}

// configure brings Raft's configuration in line with State, once: it adds new members without a vote, gives those that
// are ready a vote, and removes the removed nodes. It returns the last failure. The caller holds mu.
func (c *changes) configure(ctx context.Context, ready map[string]bool) (failed error) {
	state, r := c.fsm.State(), c.raft.running.Load()
	change := func(step, name string, do func() raft.IndexFuture) {
		err := await(ctx, func() error { return do().Error() })
		if err == nil {
			return
		}
		failed = err
		if ctx.Err() == nil && !errors.Is(err, ErrNotLeader) {
			c.cfg.Logger.Warn("a member of the cluster could not be changed: trying again", "node", name, "step", step, "error", err)
		}
	}
	for name := range state.Members {
		server := serverOf(name)
		switch {
		case !c.raft.isServer(name):
			change("add a node", name, func() raft.IndexFuture { return r.AddNonvoter(server.ID, server.Address, 0, commandTimeout) })
		case ready[name] && !state.Leaving[name]:
			change("give a node a vote", name, func() raft.IndexFuture { return r.AddVoter(server.ID, server.Address, 0, commandTimeout) })
		}
	}
	for name := range state.Removed {
		if c.raft.isServer(name) {
			change("remove a node", name, func() raft.IndexFuture { return r.RemoveServer(raft.ServerID(name), 0, commandTimeout) })
		}
	}
	return failed
}

// serverOf describes a member, with a vote, to Raft. Raft wants an address, and the transport looks up the present one
// by name: see addressBook.
func serverOf(name string) raft.Server {
	return raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)}
}

// readyForVote returns the members without a vote that have caught up and ask for one.
func (c *changes) readyForVote(ctx context.Context) map[string]bool {
	ready := make(map[string]bool)
	for _, server := range c.raft.servers() {
		if server.Suffrage == raft.Voter {
			continue
		}
		name, goal := string(server.ID), c.raft.running.Load().CommitIndex()
		a, err := c.client.ask(ctx, c.roster.addressOf(name), request{Ask: askHello})
		ready[name] = err == nil && a.Self.Name == name && c.roster.isMember(a.Self, a.Cluster) && a.Applied >= goal && !a.Starting
	}
	return ready
}
