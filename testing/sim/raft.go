package sim

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// raftModel replaces Raft: it elects one of the processes that answer. It replaces a leader that does not answer, and
// now and then one that does. A former leader goes on until it learns of the election, so two may lead at once.
type raftModel struct {
	w      *World
	random *random
	quit   chan struct{}
	// idle is the leader if it does not decide, and idleSince since when.
	idle      *process
	idleSince time.Time

	mu        sync.Mutex
	leader    *process // the last one that was elected; nil before the first election
	terms     []term
	transfers int // orderly changes of the leader
}

// term is the time during which a process leads.
type term struct {
	process *process
	end     context.CancelFunc
	// until is when the process learns of the next election, at the earliest.
	until time.Time
}

func newRaftModel(w *World) *raftModel {
	return &raftModel{w: w, random: w.randomOf("raft"), quit: make(chan struct{})}
}

// run elects and replaces leaders until the world ends.
func (r *raftModel) run() {
	tick := time.NewTicker(r.w.plan.scale / 4)
	defer tick.Stop()
	for {
		select {
		case <-r.quit:
			r.endTerms(func(term) bool { return true })
			return
		case <-tick.C:
		}
		r.endTerms(r.isOver)
		r.expel()
		r.judgeTakeover()
		switch leads := r.leading() != nil; {
		case leads && r.random.fault(200, 50):
			r.elect(nil, 0)
		case !leads && r.random.oneIn(4): // an election takes about a unit of time
			r.elect(nil, 0)
		}
	}
}

// takeoverMax is how many units of time a leader may take until it decides, while there are faults.
const takeoverMax = 20

// judgeTakeover checks that a leader decides soon (N1).
func (r *raftModel) judgeTakeover() {
	p := r.leading()
	if p == nil || p != r.idle || p.CheckLeader() == nil {
		r.idle, r.idleSince = p, time.Now()
	} else if waits := time.Since(r.idleSince); waits > takeoverMax*r.w.plan.scale {
		r.w.fail("N1: at %s, process %s has led for %s and does not decide", time.Now().UTC().Format(time.TimeOnly), p.condition.name, waits)
		r.idleSince = time.Now()
	}
}

// leading returns the leader, or nil while there is none that answers.
func (r *raftModel) leading() *process {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.leader == nil || r.leader.condition.isUnreachable() {
		return nil
	}
	return r.leader
}

// isOver reports whether a term ends now. The lock is held.
func (r *raftModel) isOver(t term) bool {
	c := t.process.condition
	return c.hasEnded() || t.process != r.leader && !c.isUnreachable() && !time.Now().Before(t.until)
}

// endTerms ends the terms that are over.
func (r *raftModel) endTerms(over func(term) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.terms = slices.DeleteFunc(r.terms, func(t term) bool {
		if over(t) {
			t.end()
			return true
		}
		return false
	})
}

// expel ends processes that a newer one of their node has replaced, as soon as they answer again.
func (r *raftModel) expel() {
	for _, n := range r.w.nodes {
		for _, p := range n.replaced() {
			if !p.condition.isUnreachable() {
				p.Fail(membership.ErrCopy)
			}
		}
	}
}

// candidates returns the newest process of each node that answers, except for one node.
func (r *raftModel) candidates(except *node) (all []*process) {
	for _, n := range r.w.nodes {
		if p := n.process(); n != except && p != nil && !p.condition.isUnreachable() {
			all = append(all, p)
		}
	}
	return all
}

// elect makes one of the processes that answer the leader, but none of the node except. It returns nil if there is none.
// The former leader learns of the election after overlap, or when it answers again.
func (r *raftModel) elect(except *node, overlap time.Duration) *process {
	candidates := r.candidates(except)
	if len(candidates) == 0 {
		return nil
	}
	return r.lead(pick(r.random, candidates), overlap)
}

// lead makes a process the leader: see elect.
func (r *raftModel) lead(p *process, overlap time.Duration) *process {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.w.planted.oneElection && r.leader != nil {
		return nil
	}
	for n := range r.terms {
		if r.terms[n].until = time.Now().Add(overlap); r.terms[n].process == p {
			r.terms[n].end() // its next term begins when this one has ended
		}
	}
	ctx, end := context.WithCancel(context.Background())
	r.leader, r.terms = p, append(r.terms, term{process: p, end: end})
	go func() {
		p.leads <- struct{}{}
		defer func() { <-p.leads }()
		if r.w.plan.keepers {
			p.keeper.Lead(ctx)
		} else {
			p.Lead(ctx)
		}
	}()
	return p
}

// agreement gives a process its view of the cluster.
type agreement struct {
	*raftModel
	process *process
}

var _ leader.Agreement = agreement{}

// State implements leader.Agreement. The members never change.
func (a agreement) State() membership.State {
	members := map[string]membership.Member{}
	for _, n := range a.w.nodes {
		members[n.name] = membership.Member{Name: n.name}
	}
	return membership.State{Members: members}
}

// Peers implements leader.Agreement. No process runs long before it sends heartbeats.
func (a agreement) Peers(context.Context) []membership.Peer { return nil }

// Transfer implements leader.Agreement. Now and then it takes long, fails, or its answer is lost.
func (a agreement) Transfer(ctx context.Context, to string) error {
	c, takes := a.process.condition, 10*time.Millisecond
	slow := c.random.fault(20, 3)
	if slow {
		takes = c.random.between(0, a.w.plan.scale)
	}
	switch {
	case a.leading() != a.process:
		return membership.ErrNotLeader
	case !clock.Sleep(ctx, takes) || !c.waitResumed(ctx.Done()) || a.leading() != a.process:
		return fmt.Errorf("%w: this node leads no more", membership.ErrUnknownOutcome)
	case slow && c.random.oneIn(2):
		return fmt.Errorf("%w: node %s does not answer in time", membership.ErrUnknownOutcome, to)
	}
	for _, p := range a.candidates(a.process.node) {
		if p.node.name != to || a.lead(p, 0) == nil {
			continue
		}
		a.mu.Lock()
		a.transfers++
		a.mu.Unlock()
		if c.random.fault(100, 4) {
			return fmt.Errorf("%w: the answer was lost", membership.ErrUnknownOutcome)
		}
		return nil
	}
	return fmt.Errorf("%w: node %s does not answer", membership.ErrUnknownOutcome, to)
}

// join gives a process its keeper, which is that of the product.
func (r *raftModel) join(p *process, bus leader.Bus) {
	scale := r.w.plan.scale
	beat := scale / 4
	if scale > time.Second {
		beat = scale // fewer heartbeats, so that simulated days do not take long
	}
	p.keeper = leader.New(leader.Config{
		Node: p.node.name, Process: p.condition.name, Bus: bus, Agreement: agreement{r, p}, Scheduler: p.Scheduler, Prefix: wire.DefaultPrefix.String(),
		Beat: beat, ClockOffsetMax: scale / 4, Ready: p.Healthy, Condition: func() leader.Condition { return leader.Condition{} },
		HoldClaims: p.HoldClaims, Clock: p.node.clock, Logger: r.w.logger(p.node.name),
	})
}
