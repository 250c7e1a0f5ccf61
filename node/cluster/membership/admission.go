package membership

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// A member's data directory may be copied, for example with a snapshot of its machine. Then two
// processes claim to be the same node. So the leader accepts a process only if the last one of that node has ended. An
// older copy of a directory does no harm: Raft brings it up to date, and node/storage/replica the event stream.

// probeTimeout is how long a member's last process may take to answer that it still runs.
const probeTimeout = 500 * time.Millisecond

// errSilent: the last process of a node may still run, but does not answer.
var errSilent = errors.New("the node's last process may be suspended")

// admit lets a node join, or a process of a member take part. cluster is the id of the one to which the node belongs. After
// an error that is no ErrRefused, the node should ask again.
func (c *changes) admit(ctx context.Context, m Member, cluster string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.raft.barrier(ctx); err != nil {
		return err
	}
	switch state := c.fsm.State(); {
	case m.Stream != "" && m.Stream != state.Stream.ID:
		return refuse("node %s brings an event stream, and the nodes of --join form a cluster already, with its own: to join them, leave --restore and --adopt out; otherwise begin with new nodes, on empty data directories", m.Name)
	case cluster != "" && cluster != state.ID:
		return refuse("%s", otherCluster(m.Name))
	}
	if err := c.checkLastProcess(ctx, m); err != nil {
		return err
	}
	known := c.fsm.State().Members[m.Name]
	if updated := known.updated(m); updated != known {
		if _, err := c.raft.apply(ctx, putMember{updated}); err != nil {
			return err
		}
	}
	c.roster.noteAddress(m)
	return c.configure(ctx, nil)
}

// checkLastProcess returns an ErrCopy if the process that the cluster knows as m runs at another address. The error is
// errSilent if that is not certain.
func (c *changes) checkLastProcess(ctx context.Context, m Member) error {
	known := c.fsm.State().Members[m.Name]
	switch {
	case known.Instance != m.Instance, known.Start == m.Start, known.Raft == m.Raft:
		return nil // the node is new, known already, refused by the state machine, or has taken the port of the last process
	case known.Start == c.cfg.Self.Start:
		return fmt.Errorf("%w: %s", ErrCopy, runsAt(known))
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	a, err := c.client.ask(ctx, known.Raft, request{Ask: askHello})
	switch {
	case err == nil && a.Self.Start == known.Start:
		return fmt.Errorf("%w: %s", ErrCopy, runsAt(known))
	case err != nil && ctx.Err() != nil && !errors.Is(err, errNotSent):
		c.cfg.Logger.Warn("a node was started again, and its last process may still run but does not answer: stop that process", "node", m.Name)
		return errSilent
	}
	return nil
}

func runsAt(m Member) string {
	return fmt.Sprintf("node %s runs already, at %s: leave that one running and start another node with another --name and an empty --data, or stop it first", m.Name, m.Raft)
}

// ifLost says what to do about a member whose data directory is lost. The new node joins before the
// member is removed, so that three members remain.
func ifLost(name string) string {
	return fmt.Sprintf("only if the directory of %s is lost, run \"belfry cluster remove %s\" when the new node is ready", name, name)
}
