package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// Phase says whether a node starts, serves or stops, and what its start waits for. It is safe for concurrent use.
type Phase struct {
	name         string
	externalNATS bool

	electing, started, stopping atomic.Bool

	waiting  atomic.Pointer[string]            // what the start waits for
	building atomic.Pointer[string]            // how far the start has built the store
	peers    atomic.Pointer[[]membership.Peer] // which members answered while the node started
}

// NewPhase returns the phase of a node that starts. externalNATS says that the streams are not on its disk.
func NewPhase(name string, externalNATS bool) *Phase {
	return &Phase{name: name, externalNATS: externalNATS}
}

// Waiting notes what the start waits for; "" if it no longer waits.
func (p *Phase) Waiting(what string) { p.waiting.Store(&what) }

// Building notes how far the start has built the store; "" if it no longer builds it.
func (p *Phase) Building(progress string) { p.building.Store(&progress) }

// Electing notes whether the start waits for a leader of the cluster.
func (p *Phase) Electing(is bool) { p.electing.Store(is) }

// Serve notes that the node has started and serves callers.
func (p *Phase) Serve() { p.started.Store(true) }

// Stop notes that the node is about to stop.
func (p *Phase) Stop() { p.stopping.Store(true) }

// Started says whether the node has served. It stays true while the node stops.
func (p *Phase) Started() bool { return p.started.Load() }

// Err returns why the node does not serve, or nil if it does.
func (p *Phase) Err() error {
	building := p.building.Load()

	switch what := p.waiting.Load(); {
	case p.stopping.Load():
		return fmt.Errorf("the node is stopping: %s", p.name)
	case p.started.Load():
		return nil
	case building != nil && *building != "":
		return fmt.Errorf("the node is starting and builds its store from the event log: %s", *building)
	case what != nil && *what != "":
		return fmt.Errorf("the node is starting and waits: %s", *what)
	case p.electing.Load():
		return errors.New("the node is starting and waits for the leader of the cluster")
	}
	return errors.New("the node is starting")
}

// Status returns the status of a node that has not started.
func (p *Phase) Status() api.ClusterStatus {
	st := api.ClusterStatus{
		Node: p.name, Partial: true, ExternalNATS: p.externalNATS,
		Nodes: []api.NodeStatus{}, Executors: []api.ExecStatus{}, Items: map[api.Status]int{},
	}
	if err := p.Err(); err != nil { // nil if the node has just started
		problem.Add(&st, problem.NotReady, err.Error())
	}
	if peers := p.peers.Load(); peers != nil {
		for _, peer := range *peers {
			st.Nodes = append(st.Nodes, api.NodeStatus{Name: peer.Name, Role: role(peer.Vote), Alive: peer.Answers, Raft: peer.Addr})
		}
	}
	return st
}

// WatchPeers notes which members answer while the node waits for a majority, until ctx ends.
func (p *Phase) WatchPeers(ctx context.Context, members *membership.Cluster, interval time.Duration) {
	_ = clock.Until(ctx, interval, func() (bool, error) {
		peers := members.Peers(ctx)
		if ctx.Err() != nil {
			return true, nil
		}
		p.peers.Store(&peers)
		if what := cmp.Or(members.Lost(), missing(peers, adviceIsolated)); what != "" {
			p.Waiting(what)
		}
		return false, nil
	})
}

// missing says which nodes a start waits for; "" if a majority answers.
func missing(peers []membership.Peer, ifTheyRun string) string {
	votes, answer := 0, 0
	var silent []string
	for _, p := range peers {
		switch {
		case !p.Vote:
			continue
		case p.Answers:
			answer++
		default:
			silent = append(silent, fmt.Sprintf("%s at %s", p.Name, p.Addr))
		}
		votes++
	}
	majority := votes/2 + 1
	if votes == 0 || answer >= majority { // a new member does not know the others at first
		return ""
	}
	return fmt.Sprintf("%d of %d nodes must run and %d do: start %s; %s", majority, votes, answer, strings.Join(silent, ", "), ifTheyRun)
}
