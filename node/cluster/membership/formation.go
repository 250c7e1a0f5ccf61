package membership

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
)

// formPause is how often a node asks the nodes of --join.
const formPause = 250 * time.Millisecond

// outcome is the result of an attempt to form or join a cluster.
type outcome int

const (
	waiting outcome = iota // for something that the attempt names
	joined                 // a cluster that exists, or will contact this node
	formed                 // a new cluster
)

// formation forms or joins a cluster when the node starts.
type formation struct {
	cfg          Config
	roster       *roster
	client       *client
	raft         *raftNode
	registration *registration

	reached atomic.Pointer[[]string] // see response.Reached
}

// form returns when this node belongs to a cluster, or when a cluster will contact it. If a node of
// --join has a cluster, this node joins that. Otherwise the nodes form a new one, as follows.
//
// When a node has reached all of --join, it tells the others which nodes those are. When all nodes
// have reached the same ones, the node with the lowest name writes the founding into its log. No
// other step is stored, so after a restart a node begins again.
func (f *formation) form(ctx context.Context) (now outcome, err error) {
	if len(f.cfg.Join) == 0 && f.cfg.Expect == 0 {
		return joined, nil
	}
	if f.roster.id() != "" {
		return joined, f.checkOtherCluster(ctx)
	}
	last := ""
	err = clock.Until(ctx, formPause, func() (bool, error) {
		found, waitsFor, err := f.formOnce(ctx)
		if now = found; now != waiting || err != nil || waitsFor == last {
			return now != waiting, err
		}
		f.cfg.Logger.InfoContext(logging.Alarm(topicCluster), "this node waits to form or join a cluster", "waits_for", waitsFor)
		f.cfg.Waits("it belongs to no cluster yet: " + waitsFor)
		last = waitsFor
		return false, nil
	})
	if err != nil && ctx.Err() != nil {
		return waiting, fmt.Errorf("node %s belongs to no cluster yet (%s): check that --join names the right addresses and that all nodes run: %w", f.cfg.Name, last, context.Cause(ctx))
	}
	if now == joined && last != "" {
		f.cfg.Logger.InfoContext(logging.State(topicCluster), "this node has found its cluster")
	}
	return now, err
}

// formOnce asks the nodes of --join once. waitsFor tells the operator what is missing.
func (f *formation) formOnce(ctx context.Context) (now outcome, waitsFor string, err error) {
	all := f.client.greet(ctx, f.cfg.Join)
	if f.roster.id() != "" {
		return joined, "", nil
	}
	self := f.cfg.Self
	var others, members []reply // from nodes without a cluster, and from members of one
	var unreached []string
	for _, r := range all {
		switch {
		case errors.Is(r.err, ErrMixed), errors.Is(r.err, ErrRefused):
			return waiting, "", r.err
		case r.err != nil:
			unreached = append(unreached, fmt.Sprintf("%s: %v", r.addr, withoutPort(r.err)))
		case r.Self.Start == self.Start: // this node
		case r.Self.Name == self.Name:
			return waiting, "", fmt.Errorf("two nodes are called %s, this one and the one at %s: give one of them another name", self.Name, r.addr)
		case r.Self.Instance == self.Instance:
			return waiting, "", fmt.Errorf("node %s at %s has a copy of this node's data directory: give one of them an empty one", r.Self.Name, r.addr)
		case r.Cluster != "":
			members = append(members, r)
		default:
			others = append(others, r)
		}
	}
	if len(members) == 0 && len(unreached) == 0 {
		return f.tryFounding(others)
	}
	f.reached.Store(nil)
	if len(members) > 0 {
		return f.join(ctx, members)
	}
	return waiting, "no answer from " + strings.Join(unreached, ", "), nil
}

// withoutPort returns err without the connection's local port, which is a new one each time. So the
// same failure always has the same text.
func withoutPort(err error) error {
	if network := new(net.OpError); errors.As(err, &network) {
		return network.Err
	}
	return err
}

// tryFounding forms a cluster if all nodes have reached the same ones and this node has the lowest
// name. Otherwise waitsFor says why not yet.
func (f *formation) tryFounding(others []reply) (now outcome, waitsFor string, err error) {
	founders := map[string]Member{f.cfg.Name: f.cfg.Self}
	for _, r := range others {
		m := r.Self
		if known, ok := founders[m.Name]; ok && known.Instance != m.Instance {
			return waiting, fmt.Sprintf("two nodes are called %s, at %s and %s: give one of them another name", m.Name, known.Raft, m.Raft), nil
		}
		founders[m.Name] = m
	}
	names := slices.Sorted(maps.Keys(founders))
	var reached, withStream []string
	for _, name := range names {
		reached = append(reached, name+" "+founders[name].Instance)
		if founders[name].Stream != "" {
			withStream = append(withStream, name)
		}
	}
	if len(withStream) > 1 {
		return waiting, "", fmt.Errorf("nodes %s all bring an event stream, and a cluster has one: use --restore, --adopt or belfry cluster init on one of them only, and start the others with empty data directories", strings.Join(withStream, ", "))
	}
	if why := f.cfg.missingStream(founders); why != "" {
		f.reached.Store(nil)
		return waiting, why, nil
	}
	slices.Sort(reached)
	f.reached.Store(&reached)
	switch {
	case f.cfg.Expect == 0:
		return waiting, "no node of --join belongs to a cluster", nil
	case len(founders) != f.cfg.Expect:
		return waiting, fmt.Sprintf("--bootstrap-expect is %d, but --join and this node are %d nodes: both numbers must be equal", f.cfg.Expect, len(founders)), nil
	}
	for _, r := range others {
		if !slices.Equal(r.Reached, reached) {
			return waiting, fmt.Sprintf("node %s at %s has not reached all others yet", r.Self.Name, r.addr), nil
		}
	}
	if names[0] != f.cfg.Name {
		return waiting, "all nodes have reached each other, and node " + names[0] + " will form the cluster", nil
	}
	founding := foundCluster{ID: rand.Text()}
	for _, name := range names {
		founding.Members = append(founding.Members, founders[name])
	}
	if err := f.writeFounding(founding); err != nil {
		return waiting, "", err
	}
	return formed, "", nil
}

// writeFounding forms a cluster of the founders, all with a vote. The log begins with the cluster's
// id and the instances of its members. So the others notice if a founder loses its disk and comes
// back with an empty one.
func (f *formation) writeFounding(founding foundCluster) error {
	data, err := encode(founding)
	if err != nil {
		return err
	}
	var servers []raft.Server
	for _, m := range founding.Members {
		servers = append(servers, serverOf(m.Name))
	}
	if err := f.raft.found(data, servers); err != nil {
		return fmt.Errorf("form a new cluster in %s: %w; if it never belonged to one, empty it", f.cfg.Dir, err)
	}
	f.cfg.Logger.InfoContext(logging.State(topicCluster), "this node has formed a cluster", "cluster", f.roster.id(), "members", len(servers))
	return nil
}

// join asks the cluster of members, which are nodes of --join, to admit this node.
func (f *formation) join(ctx context.Context, members []reply) (now outcome, waitsFor string, err error) {
	id := ""
	for _, r := range members {
		if id != "" && r.Cluster != id {
			return waiting, "", fmt.Errorf("--join names nodes of two clusters, %s and %s: name those of one", id, r.Cluster)
		}
		id = r.Cluster
	}
	for _, r := range members {
		waitsFor, err = f.registration.requestAdmission(ctx, cmp.Or(r.Leader, r.addr))
		switch {
		case err != nil:
			return waiting, "", err
		case waitsFor == "":
			return joined, "", nil
		}
	}
	return waiting, waitsFor, nil
}

// checkOtherCluster returns an error if this node is the only member of a cluster and --join names
// nodes of another one. Without the error it would run alone, and the operator would not notice.
func (f *formation) checkOtherCluster(ctx context.Context) error {
	if !f.raft.isOnlyMember() {
		return nil
	}
	for _, r := range f.client.greet(ctx, f.cfg.Join) {
		if r.err == nil && r.Cluster != "" && r.Cluster != f.roster.id() {
			return fmt.Errorf("%w: %s", ErrRefused, otherCluster(f.cfg.Name))
		}
	}
	return nil
}

func otherCluster(name string) string {
	return fmt.Sprintf("node %s belongs to another cluster, and two clusters cannot be merged: start it with an empty data directory", name)
}

// reachedNodes returns the nodes that this one has reached: see response.Reached.
func (f *formation) reachedNodes() []string {
	if reached := f.reached.Load(); reached != nil {
		return *reached
	}
	return nil
}
