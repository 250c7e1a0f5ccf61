package membership

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	testHeartbeat   = 750 * time.Millisecond // with much less, a busy machine finishes no election
	steadyHeartbeat = 3 * time.Second        // a busy machine keeps its leader
	testTimeout     = wait.Timeout           // bounds each wait of a test
)

// setup holds the nodes of a test. Their directories and addresses remain when they are killed.
type setup struct {
	t      *testing.T
	expect int
	join   []string

	heartbeat time.Duration

	mu    sync.Mutex
	nodes map[string]*Cluster
	cfgs  map[string]Config

	starts sync.WaitGroup // that are under way; the test may end before
}

// newSetup prepares n founders of a cluster, named n1, n2, …, which know the addresses of each other.
func newSetup(t *testing.T, n int) *setup {
	s := &setup{t: t, expect: n, heartbeat: testHeartbeat, nodes: make(map[string]*Cluster), cfgs: make(map[string]Config)}
	for i := range n {
		s.join = append(s.join, s.addNode(fmt.Sprintf("n%d", i+1)).Addr)
	}
	t.Cleanup(s.starts.Wait) // before the directories are removed
	return s
}

// addNode gives a node a directory and an address. It does not start it.
func (s *setup) addNode(name string) Config {
	s.t.Helper()
	listener := s.listen()
	cfg := Config{
		Name: name, Addr: listener.Addr().String(), Dir: s.t.TempDir(), HeartbeatTimeout: s.heartbeat,
		Self: Member{Instance: "instance-of-" + name, NATS: "nats-" + name, Cluster: "routes-" + name}, listener: listener,
	}
	s.cfgs[name] = cfg
	return cfg
}

// withLongHeartbeat is for tests that need the same leader throughout: a heartbeat that is late on a busy machine
// causes no election.
func (s *setup) withLongHeartbeat() *setup {
	s.heartbeat = steadyHeartbeat
	for name, cfg := range s.cfgs {
		cfg.HeartbeatTimeout = steadyHeartbeat
		s.cfgs[name] = cfg
	}
	return s
}

// hosts counts the loopback addresses that were given out.
var hosts atomic.Int64

// listen takes a port on a loopback address of its own, where the system has several. On 127.0.0.1, an outgoing
// connection might take the port of a node that is down.
func (s *setup) listen() net.Listener {
	s.t.Helper()
	n := hosts.Add(1)
	listener, err := net.Listen("tcp", fmt.Sprintf("127.%d.%d.%d:0", 1+os.Getpid()%200, 1+n/200, 1+n%200))
	if err != nil {
		listener, err = net.Listen("tcp", "127.0.0.1:0")
	}
	noError(s.t, err)
	return listener
}

// config returns a node's config for its next start.
func (s *setup) config(name string) Config {
	s.mu.Lock()
	defer s.mu.Unlock()
	cfg := s.cfgs[name]
	once := cfg
	once.listener = nil
	s.cfgs[name] = once
	cfg.Join = s.join
	cfg.Expect = s.expect
	return cfg
}

// tryStart starts a node, which may fail.
func (s *setup) tryStart(cfg Config) (*Cluster, error) {
	s.starts.Add(1)
	defer s.starts.Done()
	ctx, cancel := context.WithTimeout(s.t.Context(), testTimeout)
	defer cancel()
	c, err := Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	c.AskForVote()
	s.t.Cleanup(func() { c.shut(false) })
	s.mu.Lock()
	s.nodes[cfg.Name] = c
	s.mu.Unlock()
	return c, nil
}

// start starts nodes at the same time, and waits until they know a leader.
func (s *setup) start(names ...string) {
	s.t.Helper()
	var all sync.WaitGroup
	for _, name := range names {
		all.Go(func() { s.startAndWait(s.config(name)) })
	}
	all.Wait()
	if s.t.Failed() {
		s.t.FailNow()
	}
}

func (s *setup) startAndWait(cfg Config) {
	c, err := s.tryStart(cfg)
	if err == nil {
		err = c.WaitLeader(wait.Context(s.t))
	}
	if err != nil {
		s.t.Errorf("start %s: %v", cfg.Name, err)
	}
}

// kill ends nodes as a crash does: they tell the others nothing.
func (s *setup) kill(names ...string) {
	for _, name := range names {
		s.node(name).port.close()
		s.node(name).shut(false)
		s.mu.Lock()
		delete(s.nodes, name)
		s.mu.Unlock()
	}
}

func (s *setup) node(name string) *Cluster {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.nodes[name]
}

func (s *setup) running() []*Cluster {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []*Cluster
	for _, c := range s.nodes {
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b *Cluster) int { return strings.Compare(a.cfg.Name, b.cfg.Name) })
	return all
}

// change has the cluster agree on something.
func change(ctx context.Context, c *Cluster) error {
	_, err := c.PutSecret(ctx, "a", Secret("a"))
	return err
}

// leader waits until all running nodes follow one running leader, and returns it.
func (s *setup) leader() *Cluster {
	s.t.Helper()
	var leader *Cluster
	wait.Until(s.t, "all running nodes follow one running leader", func() bool {
		leader = nil
		for _, c := range s.running() {
			if c.IsLeader() {
				leader = c
			}
		}
		if leader == nil {
			return false
		}
		for _, c := range s.running() {
			if c.Leader() != leader.cfg.Name {
				return false
			}
		}
		return true
	})
	return leader
}

// waitMembers waits until all running nodes have the same cluster id and exactly these members, all with a vote.
// It returns the id.
func (s *setup) waitMembers(names ...string) string {
	s.t.Helper()
	slices.Sort(names)
	wait.Until(s.t, fmt.Sprintf("all running nodes have the voting members %v", names), func() bool {
		id := ""
		for _, c := range s.running() {
			state := c.State()
			if id == "" {
				id = state.ID
			}
			if state.ID == "" || state.ID != id || !slices.Equal(names, memberNames(state)) || !slices.Equal(names, voters(c)) {
				return false
			}
		}
		return true
	})
	return s.running()[0].State().ID
}

func memberNames(state State) (names []string) {
	for name := range state.Members {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// firstExcept returns the first choice that is not name.
func firstExcept(name string, choices ...string) string {
	return choices[slices.IndexFunc(choices, func(choice string) bool { return choice != name })]
}

func voters(c *Cluster) (names []string) {
	for _, server := range c.raft.servers() {
		if server.Suffrage == 0 {
			names = append(names, string(server.ID))
		}
	}
	slices.Sort(names)
	return names
}

// Three nodes form one cluster in whatever order they start, and are the same cluster after a restart.
func TestThreeNodesFormOneClusterInEveryOrder(t *testing.T) {
	setting.Long(t)
	for _, order := range [][]string{
		{"n1", "n2", "n3"}, {"n1", "n3", "n2"}, {"n2", "n1", "n3"}, {"n2", "n3", "n1"}, {"n3", "n1", "n2"}, {"n3", "n2", "n1"},
	} {
		t.Run(strings.Join(order, " "), func(t *testing.T) {
			t.Parallel()
			s := newSetup(t, 3)
			var early sync.WaitGroup
			for _, name := range order[:2] {
				cfg, waits := s.config(name), make(chan string, 100)
				cfg.Waits = func(what string) { waits <- what }
				early.Go(func() { s.startAndWait(cfg) })
				<-waits // for the nodes that start later
			}
			s.start(order[2])
			early.Wait()
			id := s.waitMembers("n1", "n2", "n3")
			s.kill("n1", "n2", "n3")
			s.start("n1", "n2", "n3")
			if again := s.waitMembers("n1", "n2", "n3"); again != id {
				t.Errorf("got the cluster %s after the restart, want %s", again, id)
			}
			s.waitSameState()
		})
	}
}

func TestAKilledLeaderIsReplaced(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	first := s.leader().cfg.Name
	s.kill(first)
	wait.Until(t, "another node leads", func() bool { return s.leader().cfg.Name != first })
	s.start(first)
	s.waitMembers("n1", "n2", "n3")
}

// Failed heartbeats to a member that is down are logged at the debug level only.
func TestFailedHeartbeatsAreNotLogged(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	log, logger := logged.New()
	for name, cfg := range s.cfgs {
		cfg.Logger = logger
		s.cfgs[name] = cfg
	}
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	dead := firstExcept(s.leader().cfg.Name, "n1", "n2")
	s.kill(dead)
	wait.Until(t, "heartbeats have failed", func() bool { return strings.Contains(log.String(), "failed to heartbeat to") })
	for _, line := range log.Above() {
		if strings.Contains(line, "failed to heartbeat to") || strings.Contains(line, "text=failed to contact") && !strings.Contains(line, "quorum") {
			t.Errorf("got %q above the debug level, want no line about the missing member", line)
		}
	}
}

// A leader refuses to transfer leadership to a dead member, and goes on to accept commands.
func TestALeaderCannotTransferToADeadMember(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	leader := s.leader()
	dead := firstExcept(leader.cfg.Name, "n1", "n2")
	s.kill(dead)
	noError(t, change(wait.Context(t), leader)) // the dead member lacks this
	for range 2 {
		wait.Until(t, "a transfer to the dead member fails", func() bool { // again if a busy machine has cost the leader its lease
			ctx, cancel := context.WithTimeout(t.Context(), testTimeout/3)
			defer cancel()
			err := s.leader().Transfer(ctx, dead)
			return err != nil && !errors.Is(err, ErrNotLeader)
		})
	}
	wait.Until(t, "the leader accepts a command", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		return change(ctx, s.leader()) == nil
	})
}

func TestCommandsWorkOnAnyMember(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	leader := s.leader()
	var each sync.WaitGroup
	var mu sync.Mutex
	secrets, streams := make(map[string]bool), make(map[string]bool)
	for i, c := range s.running() {
		each.Go(func() {
			secret, err := c.PutSecret(wait.Context(t), "routes", Secret{byte(i)})
			if err != nil {
				t.Error(err)
			}
			stream, err := c.IntendStream(wait.Context(t), c.cfg.Name)
			if err = errors.Join(err, c.StreamCreated(wait.Context(t), stream.ID), c.RaiseLowWater(wait.Context(t), stream.ID, uint64(i))); err != nil {
				t.Error(err)
			}
			mu.Lock()
			defer mu.Unlock()
			secrets[string(secret)], streams[stream.ID] = true, true
		})
	}
	each.Wait()
	if len(secrets) != 1 || secrets[""] || len(streams) != 1 || streams[""] {
		t.Fatalf("got %d secrets and the streams %v, want the same secret and stream on all nodes", len(secrets), streams)
	}
	for _, c := range s.running() {
		if c == leader {
			continue
		}
		err := c.RaiseLowWater(wait.Context(t), "another", 1)
		if !errors.Is(err, ErrRefused) || strings.Count(err.Error(), ErrRefused.Error()) != 1 || !strings.Contains(err.Error(), `not "another"`) {
			t.Fatalf("forwarded command: got %v, want one ErrRefused that names the stream", err)
		}
	}

	// After the leader died, a command on a follower waits for the next leader.
	s.kill(leader.cfg.Name)
	follower := s.running()[0]
	noError(t, change(wait.Context(t), follower))

	// Without a majority no node can lead, so the command waits until its context ends.
	for _, other := range s.running() {
		if other != follower {
			s.kill(other.cfg.Name)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), testHeartbeat)
	defer cancel()
	if err := change(ctx, follower); !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUnknownOutcome) {
		t.Fatalf("command without a leader: got %v, want ErrNotLeader or ErrUnknownOutcome", err)
	}
}

func TestTransferMakesTheNamedMemberLeader(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	s.start("n3", "n2", "n1")
	s.waitMembers("n1", "n2", "n3")
	for _, to := range []string{"n1", "n2", "n3"} {
		wait.Until(t, to+" leads", func() bool {
			leader := s.leader()
			if leader.cfg.Name == to {
				return true
			}
			if err := leader.Transfer(wait.Context(t), to); err != nil && !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUnknownOutcome) {
				t.Fatal(err)
			}
			return s.leader().cfg.Name == to
		})
	}
	wait.Until(t, "the leader refuses a transfer to a node that is not a member", func() bool {
		err := s.leader().Transfer(wait.Context(t), "n9")
		if !errors.Is(err, ErrRefused) && !errors.Is(err, ErrNotLeader) {
			t.Fatalf("got %v, want ErrRefused", err)
		}
		return errors.Is(err, ErrRefused)
	})
}
