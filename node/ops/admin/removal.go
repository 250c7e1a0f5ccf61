package admin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

const (
	// stepPause is the pause between two steps of a removal. The leader repeats a step until it is
	// done, as the leader of the NATS servers may die before it has finished the step.
	stepPause = time.Second
	// stalledAfter is how long a removal may wait for the same thing before the operator is told.
	// Moving small streams takes less time.
	stalledAfter = 10 * time.Second
	// topicRemoval begins a topic of logging.Alarm and logging.State. The name of the node follows.
	topicRemoval = "removal "
)

// removal is how far a removal is, for the operator.
type removal struct {
	waitsFor string
	since    time.Time
}

func (r removal) isStalled() bool { return r.waitsFor != "" && time.Since(r.since) >= stalledAfter }

// removals removes nodes, step by step. It is the leader's work.
type removals struct {
	cfg      Config
	progress atomic.Pointer[map[string]removal] // by node; nil while another node leads
}

// runOnce takes the next step of the first removal. The others wait for its end. Otherwise each would move the
// replicas of streams to the other's node, again and again.
func (r *removals) runOnce(ctx context.Context) {
	state, before := r.cfg.Members.State(), r.all()
	now := map[string]removal{}
	first := ""
	for _, name := range r.leaving(state) {
		waitsFor := "the removal of " + first
		if first == "" {
			var err error
			if waitsFor, err = r.advance(ctx, name); err != nil && ctx.Err() == nil {
				waitsFor = err.Error()
				r.cfg.Logger.Warn("a node could not be removed from the cluster yet: trying again", "node", name, "error", err)
			}
			if waitsFor == "" {
				continue
			}
			first = name
		}
		now[name] = removal{waitsFor, time.Now()}
		if before[name].waitsFor == waitsFor {
			now[name] = before[name]
		}
	}
	r.progress.Store(&now)
	if stalled := now[first]; stalled.isStalled() {
		r.cfg.Logger.WarnContext(logging.Alarm(topicRemoval+first), "the removal of a node takes long", "node", first, "waits_for", stalled.waitsFor)
	}
	r.forgetServers(ctx, state)
}

// leaving returns the nodes that are leaving, in the order of their removal. Dead ones come first: their replicas can
// never be complete, and the removal of a live node would wait for that.
func (r *removals) leaving(state membership.State) []string {
	alive := map[string]bool{r.cfg.Name: true}
	for _, node := range r.cfg.Keeper.Status().Nodes {
		alive[node.Name] = alive[node.Name] || node.Alive
	}
	names := slices.Sorted(maps.Keys(state.Leaving))
	slices.SortStableFunc(names, func(x, y string) int {
		switch {
		case alive[x] == alive[y]:
			return 0
		case alive[x]:
			return 1
		}
		return -1
	})
	return names
}

// reset forgets the removals, as another node leads.
func (r *removals) reset() { r.progress.Store(nil) }

// all returns the removals that are under way, by node.
func (r *removals) all() map[string]removal {
	if all := r.progress.Load(); all != nil {
		return *all
	}
	return nil
}

// problem says which removal takes long and what it waits for, or "".
func (r *removals) problem() string {
	all := r.all()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name].isStalled() {
			return fmt.Sprintf("the removal of %s waits for %s", name, all[name].waitsFor)
		}
	}
	return ""
}

// describe says how far the removal of a node is.
func (r *removals) describe(name string) api.Removal {
	step, owned := r.step(name)
	return api.Removal{Name: name, Role: api.RoleLeaving, Step: step, Partitions: owned, WaitsFor: r.all()[name].waitsFor}
}

// advance takes the next step of a removal. It returns what the removal waits for, or "" when the node is removed.
func (r *removals) advance(ctx context.Context, name string) (waitsFor string, err error) {
	if name == r.cfg.Name { // another leader removes this node
		return "another leader: a node that stays must be alive", r.cfg.Keeper.HandOver(ctx, r.cfg.Keeper.Fit())
	}
	if step, _ := r.step(name); step == api.StepPartitions {
		return "another node to lead the cluster", nil
	}
	switch {
	case r.cfg.Broker == nil:
	case r.isReplaced(name):
		if waitsFor, err = r.dropServer(ctx, name); waitsFor != "" || err != nil {
			return waitsFor, err
		}
	default:
		if waitsFor, err = unmoved(ctx, r.cfg.Conn, r.cfg.Streams, name); err != nil {
			return "", err
		}
		if waitsFor != "" {
			return waitsFor, r.cfg.Broker.Evacuate(ctx, name, r.cfg.Streams)
		}
		if err := r.cfg.Broker.RemovePeer(ctx, name); err != nil {
			return "", err
		}
	}
	if err := r.cfg.Members.EndRemoval(ctx, name); err != nil {
		return "", err
	}
	r.cfg.Logger.InfoContext(logging.State(topicRemoval+name), "a node was removed from the cluster", "node", name)
	return "", nil
}

// forgetServers removes the NATS servers of removed nodes that came back for a moment. Such a
// server still knows its old peers, and they admit it again.
func (r *removals) forgetServers(ctx context.Context, state membership.State) {
	for name := range state.Removed {
		if r.cfg.Broker == nil || !r.cfg.Broker.HasPeer(name) {
			continue
		}
		if err := r.cfg.Broker.RemovePeer(ctx, name); err != nil && ctx.Err() == nil {
			r.cfg.Logger.Warn("the NATS servers still know a node that was removed: trying again", "node", name, "error", err)
		}
	}
}

// step is how far a removal is, and how many partitions the node still has: all if it leads.
func (r *removals) step(name string) (step api.RemovalStep, owned int) {
	switch {
	case r.cfg.Scheduler.Leader() == name:
		return api.StepPartitions, eventlog.Partitions
	case r.cfg.Broker != nil && r.cfg.Broker.HasPeer(name):
		return api.StepStreams, 0
	}
	return api.StepMembers, 0
}
