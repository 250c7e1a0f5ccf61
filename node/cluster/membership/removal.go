package membership

import (
	"context"
	"fmt"
	"slices"
)

// BeginRemoval records in State.Leaving that a member is being removed. The caller then has its
// copies of streams moved to others, and calls EndRemoval. The last member with a vote cannot be
// removed. It works on the leader only and may be repeated; elsewhere the error is ErrNotLeader.
func (c *Cluster) BeginRemoval(ctx context.Context, name string) error {
	return c.changes.beginRemoval(ctx, name)
}

// EndRemoval removes a member that has no copies of streams any more. No node can join with its name
// again. After a crash or an error the next leader finishes the removal.
//
// It works on the leader only and may be repeated. A leader does not remove itself: it hands
// leadership over and returns ErrNotLeader.
func (c *Cluster) EndRemoval(ctx context.Context, name string) error {
	return c.changes.endRemoval(ctx, name)
}

func (c *changes) beginRemoval(ctx context.Context, name string) error {
	if err := c.raft.barrier(ctx); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	state := c.fsm.State()
	if !state.Leaving[name] {
		if err := c.checkVotes(name, state.Leaving); err != nil {
			return err
		}
	}
	_, err := c.raft.apply(ctx, startLeaving{name})
	return err
}

func (c *changes) endRemoval(ctx context.Context, name string) error {
	if err := c.raft.barrier(ctx); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.checkVotes(name, nil); err != nil {
		return err
	}
	if name == c.cfg.Name && c.fsm.State().Leaving[name] {
		if err := c.raft.transfer(ctx, ""); err != nil {
			return err
		}
		return ErrNotLeader
	}
	if _, err := c.raft.apply(ctx, forget{name}); err != nil {
		return err
	}
	return c.configure(ctx, nil)
}

// checkVotes returns an error if the named member is the last one with a vote, apart from those
// that are leaving.
func (c *changes) checkVotes(name string, leaving map[string]bool) error {
	stays := func(other string) bool { return other != name && !leaving[other] }
	if !c.raft.hasVote(name) || slices.ContainsFunc(c.raft.voters(), stays) {
		return nil
	}
	return fmt.Errorf("%w: node %s is the last that has a vote: let another one join first", ErrRefused, name)
}
