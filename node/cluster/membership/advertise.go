package membership

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/belfryhq/belfry/node/clock"
)

const (
	// resolveTimeout is how long a start waits for DNS to learn a member's new name.
	resolveTimeout = 5 * time.Second

	advertiseRemedy = "give --advertise a host of this node alone, or leave it out; a name for callers belongs in --allowed-host"
)

// checkAdvertised calls this node at its advertised address before the other members learn that address. A member at a
// wrong address has no vote, and two of them leave three nodes without a leader.
func (c *Cluster) checkAdvertised(ctx context.Context) error {
	former, isMember := c.roster.members()[c.cfg.Name]
	addr := c.cfg.Self.Raft
	if c.cfg.standalone() || c.cfg.Advertise == "" || former.Raft == addr {
		return nil
	}

	own := c.greetSelf(ctx)
	for end := time.Now().Add(resolveTimeout); isMember && isUnresolved(own.err) && time.Now().Before(end) && clock.Sleep(ctx, registerPause); {
		own = c.greetSelf(ctx)
	}

	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case own.err == nil && own.Self.Name != c.cfg.Name:
		return fmt.Errorf("--advertise %s leads to node %s at %s: %s", c.cfg.Advertise, own.Self.Name, addr, advertiseRemedy)
	case own.err == nil, !isMember: // Kubernetes publishes the name of a new pod later
		return nil
	case isUnresolved(own.err):
		return fmt.Errorf("--advertise %s does not resolve here, and the members know this node at %s: %s", c.cfg.Advertise, former.Raft, advertiseRemedy)
	}

	// Behind a port mapping, others may reach an address that this node does not reach.
	c.cfg.Logger.Warn("this node does not reach itself at its new address: restart no other member until it is ready",
		"addr", addr, "former", former.Raft, "error", own.err, "do", advertiseRemedy)
	return nil
}

func (c *Cluster) greetSelf(ctx context.Context) reply {
	ctx, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()

	return c.client.greet(ctx, []string{c.cfg.Self.Raft})[0]
}

func isUnresolved(err error) bool {
	_, isDNS := errors.AsType[*net.DNSError](err)
	return isDNS
}
