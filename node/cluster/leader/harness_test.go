package leader_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/memlog"
)

const (
	beat     = 250 * time.Millisecond // between two heartbeats
	timeout  = 6 * beat               // a node is dead if it is silent for that long
	election = time.Second            // after that time Raft replaces a dead leader
)

// testCluster is a cluster in a synctest bubble: real schedulers and keepers over a log in memory.
type testCluster struct {
	t      *testing.T
	log    *memlog.Log
	bus    bus
	raft   agreement
	nodes  map[string]*member // the last process of each
	starts int
	logged logged.Log // by the keepers
}

// runCluster runs a test on a cluster whose first node leads.
func runCluster(t *testing.T, names []string, test func(*testing.T, *testCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		cluster := newTestCluster(t)
		for _, name := range names {
			if err := cluster.start(name, 0).WaitLeader(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(10 * time.Second) // until the clocks are compared
		cluster.wantLeader(names[0])
		test(t, cluster)
	})
}

func newTestCluster(t *testing.T) *testCluster {
	c := &testCluster{
		t: t, nodes: map[string]*member{}, bus: bus{handlers: map[*member]func(string, []byte){}},
		log:  memlog.New(memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return time.Millisecond }}),
		raft: agreement{state: membership.State{Members: map[string]membership.Member{}}},
	}
	t.Cleanup(func() {
		for _, m := range c.nodes {
			m.stop()
		}
	})
	return c
}

// start starts a node whose clock is ahead, and makes it a member.
func (c *testCluster) start(name string, ahead time.Duration) *member {
	c.t.Helper()
	c.starts++
	process := fmt.Sprint(name, "-", c.starts)
	m := &member{cluster: c, name: name, term: make(chan struct{}, 1)}
	m.clockAhead.Store(int64(ahead))
	m.scheduler = scheduler.New(scheduler.Config{
		Node: name, Process: process, Log: c.log, Stream: "01STREAM", Bus: noExecutors{}, Logger: slog.New(slog.DiscardHandler),
	})
	if err := m.scheduler.Start(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
	m.Keeper = leader.New(leader.Config{
		Node: name, Process: process, Bus: m, Agreement: m, Scheduler: m.scheduler, Beat: beat, ClockOffsetMax: beat,
		Ready: m.ready, Condition: m.condition, HoldClaims: m.claimsHeld.Store, Isolated: m.isolated.Load, SecretKeys: m.secretKeys,
		Clock:  func() time.Time { return time.Now().Add(time.Duration(m.clockAhead.Load())) },
		Logger: slog.New(slog.NewTextHandler(&c.logged, nil)),
	})
	if err := m.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.nodes[name] = m
	c.raft.join(m)
	return m
}

// wantLeader fails the test unless this node alone decides, and all others know it.
func (c *testCluster) wantLeader(name string) {
	c.t.Helper()
	for _, m := range c.raft.running() {
		if got := m.scheduler.Leader(); got != name {
			c.t.Errorf("%s says that %q leads, want %s", m.name, got, name)
		}
		if err := m.scheduler.CheckLeader(); (err == nil) != (m.name == name) {
			c.t.Errorf("%s decides: %t, while %s leads", m.name, err == nil, name)
		}
	}
}

// member is a process of a node.
type member struct {
	*leader.Keeper
	cluster    *testCluster
	name       string
	scheduler  *scheduler.Scheduler
	clockAhead atomic.Int64
	claimsHeld atomic.Bool   // the last argument of HoldClaims
	diskFull   atomic.Bool   // then the node should not lead
	readyDelay atomic.Int64  // of the next call of ready
	cutOff     atomic.Bool   // no heartbeats come or go
	isolated   atomic.Bool   // what Config.Isolated says
	term       chan struct{} // holds a token while the node leads
	terms      sync.WaitGroup

	hasOtherKey atomic.Bool                      // than the secrets need
	disk        atomic.Pointer[leader.Condition] // nil in a node that reports no speed
}

func (m *member) ready() error {
	time.Sleep(time.Duration(m.readyDelay.Swap(0)))
	if m.diskFull.Load() {
		return errors.New("disk full")
	}
	return nil
}

func (m *member) condition() leader.Condition {
	if m.diskFull.Load() {
		return leader.Condition{Problem: "disk full", Full: true}
	}
	if disk := m.disk.Load(); disk != nil {
		return *disk
	}
	return leader.Condition{}
}

// kill ends a process as kill -9 does: it sends nothing more.
func (m *member) kill() {
	m.cutOff.Store(true)
	m.scheduler.Fail(errors.New("killed"))
	m.stop()
}

// stop ends a process. It may be called twice.
func (m *member) stop() {
	m.cluster.raft.end(m)
	m.terms.Wait()
	m.Stop()
	m.scheduler.Stop()
}

// agreement stands for Raft. One node leads at a time, and most members must run to elect it.
type agreement struct {
	mu       sync.Mutex
	state    membership.State
	voters   []*member // that run; the first one wins an election
	leader   *member   // nil if there is none
	endTerm  context.CancelFunc
	fault    error    // of each transfer
	starting []string // members that run, but send no heartbeats yet
}

func (a *agreement) update(change func(*membership.State)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change(&a.state)
}

func (a *agreement) running() []*member {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.voters)
}

func (a *agreement) join(m *member) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.state.Members[m.name] = membership.Member{Name: m.name}
	a.voters = append(a.voters, m)
	time.AfterFunc(election, a.elect)
}

func (a *agreement) end(m *member) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.voters = slices.DeleteFunc(a.voters, func(other *member) bool { return other == m })
	if a.leader == m {
		a.lead(nil)
		time.AfterFunc(election, a.elect)
	}
}

func (a *agreement) elect() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.leader == nil && 2*len(a.voters) > len(a.state.Members) {
		a.lead(a.voters[0])
	}
}

// lead ends the term of the leader, and begins that of another one. The caller holds mu.
func (a *agreement) lead(m *member) {
	if a.leader != nil {
		a.endTerm()
	}
	if a.leader = m; m == nil {
		return
	}
	term, end := context.WithCancel(context.Background())
	a.endTerm = end
	m.terms.Go(func() {
		m.term <- struct{}{} // a term begins when the work of the last one has ended
		defer func() { <-m.term }()
		m.Lead(term)
	})
}

// State implements leader.Agreement.
func (m *member) State() membership.State {
	a := &m.cluster.raft
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.state
	s.Members = maps.Clone(s.Members)
	return s
}

// Transfer implements leader.Agreement.
func (m *member) Transfer(_ context.Context, to string) error {
	a := &m.cluster.raft
	a.mu.Lock()
	defer a.mu.Unlock()
	next := slices.IndexFunc(a.voters, func(other *member) bool { return other.name == to })
	switch {
	case a.fault != nil:
		return a.fault
	case a.leader != m:
		return membership.ErrNotLeader
	case next < 0:
		return membership.ErrRefused
	}
	a.lead(a.voters[next])
	return nil
}

// Peers implements leader.Agreement. It takes as long as when one member does not answer.
func (m *member) Peers(context.Context) (peers []membership.Peer) {
	time.Sleep(time.Second)
	a := &m.cluster.raft
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, name := range []string{"n1", "n2", "n3"} {
		runs := slices.ContainsFunc(a.voters, func(other *member) bool { return other.name == name })
		peers = append(peers, membership.Peer{Name: name, Vote: true, Answers: runs || slices.Contains(a.starting, name)})
	}
	return append(peers, membership.Peer{Name: "n4", Answers: true}) // it has no vote yet
}

// bus carries heartbeats.
type bus struct {
	mu       sync.Mutex
	handlers map[*member]func(string, []byte)
	cut      [2]string // these two nodes do not hear each other
	// delays has how long the heartbeats of a node take to reach the others.
	delays map[string]time.Duration
}

func (b *bus) delay(delays map[string]time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.delays = delays
}

func (b *bus) cutLink(from, to string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.cut = [2]string{from, to}
}

// Publish implements leader.Bus.
func (m *member) Publish(subject string, body []byte) error {
	b := &m.cluster.bus
	b.mu.Lock()
	defer b.mu.Unlock()
	for other, handle := range b.handlers {
		isCut := b.cut == [2]string{m.name, other.name} || b.cut == [2]string{other.name, m.name}
		switch delay := b.delays[m.name]; {
		case isCut || m.cutOff.Load() || other.cutOff.Load():
		case delay > 0 && other != m:
			time.AfterFunc(delay, func() { handle(subject, body) })
		default:
			handle(subject, body)
		}
	}
	return nil
}

// Subscribe implements leader.Bus.
func (m *member) Subscribe(_ string, handle func(string, []byte)) (func(), error) {
	b := &m.cluster.bus
	b.mu.Lock()
	defer b.mu.Unlock()
	b.handlers[m] = handle
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.handlers, m)
	}, nil
}

// noExecutors is the bus of the schedulers.
type noExecutors struct{}

func (noExecutors) Publish(string, []byte) error { return nil }

func (noExecutors) Request(context.Context, string, []byte) ([]byte, error) {
	return nil, errors.New("no node answers")
}

func (noExecutors) Subscribe(string, func(string, []byte)) (func(), error) { return func() {}, nil }
