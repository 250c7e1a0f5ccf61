package health

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/isolation"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/replica"
)

// Config has the parts that a Monitor looks at.
type Config struct {
	Phase   *Phase
	Local   *Local
	Members *membership.Cluster
	// Servers are the NATS servers of the cluster. They are nil with an external NATS.
	Servers *broker.Peers
	// Keeper is nil in a single node.
	Keeper *leader.Keeper
	// Isolation says whether the node is cut off from its cluster. Defaults to never.
	Isolation *isolation.State
}

// Monitor looks at a node in its cluster. It is safe for concurrent use.
type Monitor struct {
	cfg     Config
	joiners atomic.Pointer[joiners] // see WatchJoiners
}

// New returns the monitor of a node whose parts have started.
func New(cfg Config) *Monitor { return &Monitor{cfg: cfg} }

// Ready is nil when callers can count on the node. Else it says what is wrong.
func (m *Monitor) Ready() error {
	local := m.cfg.Local
	if err := cmp.Or(m.cfg.Phase.Err(), local.storage.Err()); err != nil {
		return err
	}
	if why := m.NoRoom(); why != "" {
		return errors.New(why)
	}
	if local.disk.Full() {
		return local.disk.Err()
	}

	isolated := m.cfg.Isolation.Err()
	if err := local.scheduler.Ready(); err != nil {
		return cmp.Or(m.checkMajority(), isolated, err)
	}
	if m.cfg.Keeper == nil {
		return nil
	}
	switch others := m.cfg.Keeper.Status(); {
	case isolated != nil && others.Leaderless:
		return fmt.Errorf("the cluster has no leader, as far as this node knows: %w", isolated)
	case isolated != nil:
		return isolated
	case others.Leaderless: // no living node has decided for some seconds
		return errors.New("the cluster has no leader, so what is due waits: more than half of the nodes must run and reach each other")
	case others.ClockUnchecked: // this node could not run what is due, if it came to lead
		return errors.New("this node compares its clock with those of the others: it could not lead the cluster yet")
	}
	return nil
}

// NoRoom says why nothing new may be stored; "" if it may. A member whose disk is full goes on while
// most copies of the event stream have room, until another one leads.
func (m *Monitor) NoRoom() string {
	switch space := m.cfg.Local.disk; {
	case m.cfg.Keeper != nil:
		return mostFull(m.cfg.Members.State().Members, m.cfg.Keeper.Status().Nodes)
	case space.Full():
		return space.Err().Error()
	}
	return ""
}

// mostFull returns an error text if most copies of the event stream have no room, otherwise "". For
// a node that has ended, its last condition counts.
func mostFull(members map[string]membership.Member, nodes []leader.NodeStatus) string {
	var full []string
	for _, node := range nodes {
		if _, member := members[node.Name]; member && node.Full {
			full = append(full, node.Name)
		}
	}
	if len(full) <= min(replica.Copies(len(members)), len(members))/2 {
		return ""
	}
	return fmt.Sprintf("disk full: most copies of the event log have no room, those of %s: make room on their disks, and the cluster continues by itself", strings.Join(full, ", "))
}

// Alive says whether a node is alive, as far as this node knows.
func (m *Monitor) Alive(name string) bool {
	if name == m.name() || m.cfg.Keeper == nil {
		return name == m.name()
	}
	return slices.ContainsFunc(m.cfg.Keeper.Status().Nodes, func(n leader.NodeStatus) bool { return n.Name == name && n.Alive })
}

func (m *Monitor) name() string { return m.cfg.Phase.name }
