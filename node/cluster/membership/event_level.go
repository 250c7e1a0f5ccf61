package membership

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/node/clock"
)

// raiseEventLevel lets the members write newer types of events. Raft's log orders it with the admission of each process.
// So if a member goes back to an older release meanwhile, either this command is refused or that member.
type raiseEventLevel struct {
	Level int `json:"level"`
}

func (raiseEventLevel) kind() string { return "raise_event_level" }

func (c raiseEventLevel) apply(s *State) error {
	for _, m := range s.Members {
		if m.Reads < c.Level {
			return refuse("a member cannot read events of level %d", c.Level)
		}
	}
	s.EventLevel = max(s.EventLevel, c.Level)
	return nil
}

// checkReads returns an ErrMixed if m cannot read the events of a cluster with this State.EventLevel.
func (m Member) checkReads(level int) error {
	if m.Reads >= level {
		return nil
	}
	return fmt.Errorf("%w: the cluster was upgraded and writes events of level %d, node %s (%s) reads up to %d: start it with the newer release", ErrMixed, level, m.Name, m.Version, m.Reads)
}

// EventLevel returns the highest level of events that the cluster may write. It never falls. old has the sorted names of
// the members that keep it from rising: they run an older release than another member, or are down. old may lag by a second.
func (c *Cluster) EventLevel() (level int, old []string) {
	old, _ = c.old.Load().([]string) // nil before the first round of watchReleases
	return max(c.fsm.eventLevel(), c.cfg.Formats.Events.Writes), old
}

// watchReleases finds the old members during an upgrade. As the leader, it raises the level of events to what all members read.
func (c *Cluster) watchReleases(ctx context.Context) {
	for clock.Tick(ctx, registerPause) {
		level, _ := c.EventLevel()
		lowest, old := c.findOld(ctx, level)
		c.old.Store(old)
		if lowest <= level || !c.IsLeader() {
			continue
		}
		if _, err := c.raft.apply(ctx, raiseEventLevel{lowest}); err == nil { // else the next round tries again
			c.cfg.Logger.Info("all nodes are upgraded: from now on the cluster refuses the former release", "event_level", lowest)
		}
	}
}

// findOld returns the level of events that all members read, and the members that read less than another. A member
// that does not answer reads nothing, since it may come back with an older release.
func (c *Cluster) findOld(ctx context.Context, level int) (lowest int, old []string) {
	members, highest := c.State().Members, 0
	for _, m := range members {
		highest = max(highest, m.Reads)
	}
	if highest <= level {
		return level, nil
	}
	lowest, replies := highest, c.askMembers(ctx, nil)
	for name, m := range members {
		if r, asked := replies[name]; !asked || r.err != nil {
			m.Reads = 0
		}
		if m.Reads < highest {
			lowest, old = min(lowest, m.Reads), append(old, name)
		}
	}
	slices.Sort(old)
	return lowest, old
}
