package membership

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/node/cluster/generation"
)

// A node with Config.ReplaceLost that comes back on an empty directory is a new member with a new name. So it never votes
// as its former self, here or among the NATS servers, which know each other by name.
//
//	1. It asks to join under its old name. The leader answers with the next generation of that name.
//	2. It asks again under that name. The leader admits it without a vote, and marks the earlier generations as leaving.
//	3. The leader removes those (node/ops/admin). Only then does the node store streams and get a vote.
//
// The removal comes first, because a fourth vote would raise the quorum to three. If the new node lost its directory
// then, too, the two others could never elect a leader again.

// NameTakenError says that the cluster knows this node's name with another data directory. Only a node with
// Config.ReplaceLost gets it.
type NameTakenError struct {
	// Next is the name under which the node can join.
	Next string
}

func (e *NameTakenError) Error() string {
	return "this node replaces a lost member, and must start again as " + e.Next
}

// admitReplacement is admit for a node with Config.ReplaceLost. It may be repeated.
func (c *changes) admitReplacement(ctx context.Context, m Member, cluster string) error {
	if err := c.raft.barrier(ctx); err != nil {
		return err
	}

	if cluster == "" {
		if err := c.checkVacant(ctx, m); err != nil {
			return err
		}
	}
	if err := c.admit(ctx, m, cluster); err != nil {
		return err
	}

	state := c.fsm.State()
	for name := range state.Members {
		if !generation.Replaces(m.Name, name) || state.Leaving[name] {
			continue
		}
		if err := c.beginRemoval(ctx, name); err != nil {
			return err
		}
		c.cfg.Logger.Warn("a member has lost its data directory: the cluster removes it, and a new node replaces it", "node", name, "new_node", m.Name)
	}
	return nil
}

// checkVacant refuses a new node while another generation of its name runs. It returns a NameTakenError if the name
// of m itself has been used.
func (c *changes) checkVacant(ctx context.Context, m Member) error {
	state := c.fsm.State()
	if state.Members[m.Name].Instance == m.Instance || state.Removed[m.Name] == m.Instance {
		return nil // m has been admitted before
	}

	var addrs []string
	for name, known := range state.Members {
		if generation.Related(name, m.Name) {
			addrs = append(addrs, known.Raft)
		}
	}
	probing, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	for _, r := range c.client.greet(probing, addrs) {
		if r.err == nil && generation.Related(r.Self.Name, m.Name) && r.Self.Instance == state.Members[r.Self.Name].Instance {
			return refuse("%s", runsAt(r.Self))
		}
	}

	used := slices.AppendSeq(slices.Collect(maps.Keys(state.Members)), maps.Keys(state.Removed))
	isUsed := func(name string) bool { return name == m.Name || generation.Replaces(name, m.Name) }
	if slices.ContainsFunc(used, isUsed) {
		return &NameTakenError{Next: generation.Next(m.Name, used)}
	}
	return nil
}

// nextName returns the name that err offers, or "".
func nextName(err error) string {
	if taken, ok := errors.AsType[*NameTakenError](err); ok {
		return taken.Next
	}
	return ""
}

// ClusterRuns tells whether a node of Config.Join belongs to a cluster with a leader. It changes nothing.
func ClusterRuns(ctx context.Context, cfg Config) bool {
	asking := &client{cfg: cfg.WithDefaults(), cluster: func() string { return "" }}
	return slices.ContainsFunc(asking.greet(ctx, cfg.Join), func(r reply) bool { return r.err == nil && r.Leader != "" })
}

// missingStream says why founders must not form a cluster yet, or "": see Config.StreamFrom.
func (c Config) missingStream(founders map[string]Member) string {
	founder, found := founders[c.StreamFrom]
	switch {
	case c.StreamFrom == "" || founder.Stream != "":
		return ""
	case !found:
		return fmt.Sprintf("--restore-on names %s, which is no node of --join: name one of them", c.StreamFrom)
	}
	return fmt.Sprintf("node %s was started before without the backup: empty its data directory, so that it restores", c.StreamFrom)
}
