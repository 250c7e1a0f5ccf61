package isolation_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/isolation"
	"github.com/belfryhq/belfry/node/cluster/leader"
)

const beat = 250 * time.Millisecond

// node is n1 of three nodes, with its NATS server. n2 leads.
type node struct {
	*isolation.State

	mu      sync.Mutex
	network network
	clients []broker.RemoteClient
}

// network is what n1 reaches.
type network struct {
	heartbeats, servers string // the names of those that answer
	unreachable         []string
}

var (
	whole = network{heartbeats: "n1 n2 n3", servers: "n1 n2 n3"}
	alone = network{heartbeats: "n1", servers: "n1"}
)

func watch(t *testing.T, reaches network, externalNATS bool) *node {
	n := &node{State: isolation.NewState(), network: reaches}
	cfg := isolation.Config{Node: "n1", State: n.State, View: n.view, Beat: beat, Logger: slog.New(slog.DiscardHandler)}
	if !externalNATS {
		cfg.Server = n
		cfg.Ping = n.ping
	}
	go isolation.NewWatcher(cfg).Run(t.Context())
	return n
}

func (n *node) reach(now network) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.network = now
}

func (n *node) view() isolation.View {
	n.mu.Lock()
	defer n.mu.Unlock()

	view := isolation.View{Voters: []string{"n1", "n2", "n3"}, Leader: "n2", RaftLeader: "n2"}
	view.Heartbeats.Unreachable = n.network.unreachable
	for _, name := range []string{"n1", "n2", "n3", "joiner"} {
		view.Heartbeats.Nodes = append(view.Heartbeats.Nodes, leader.NodeStatus{Name: name, Alive: strings.Contains(n.network.heartbeats, name)})
	}
	return view
}

func (n *node) ping(ctx context.Context, answered func(string) bool) error {
	n.mu.Lock()
	servers := strings.Fields(n.network.servers)
	n.mu.Unlock()

	if slices.ContainsFunc(servers, answered) {
		return nil
	}
	<-ctx.Done()
	return ctx.Err()
}

func (n *node) connect(client broker.RemoteClient) {
	n.mu.Lock()
	defer n.mu.Unlock()
	client.Since = time.Now()
	n.clients = append(n.clients, client)
}

func (n *node) RemoteClients() ([]broker.RemoteClient, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.clients), nil
}

func (n *node) Disconnect(id uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.clients = slices.DeleteFunc(n.clients, func(c broker.RemoteClient) bool { return c.ID == id })
}

// wantAfter lets time pass, and checks which connections are left.
func (n *node) wantAfter(t *testing.T, d time.Duration, want ...uint64) {
	t.Helper()
	time.Sleep(d)

	clients, _ := n.RemoteClients()
	var got []uint64
	for _, client := range clients {
		got = append(got, client.ID)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the connections are %v, want %v", got, want)
	}
}

func TestWhenANodeIsIsolated(t *testing.T) {
	for name, test := range map[string]struct {
		reaches      network
		externalNATS bool
		want         string // in the cause; "" if the node is not isolated
	}{
		"all nodes run":                            {reaches: whole},
		"the leader is dead":                       {reaches: network{heartbeats: "n1 n3", servers: "n1 n3"}},
		"one node is dead, and the other starts":   {reaches: network{heartbeats: "n1", servers: "n1 n3"}},
		"this process stands still":                {reaches: network{}},
		"the link to a follower is cut":            {reaches: network{heartbeats: "n1 n2", unreachable: []string{"n3"}}},
		"the link to the leader is cut":            {reaches: network{heartbeats: "n1 n3", unreachable: []string{"n2"}}, want: "cannot reach the leader, node n2"},
		"no other node answers":                    {reaches: alone, want: "ask the others"},
		"only a node without a vote answers":       {reaches: network{heartbeats: "n1 joiner", servers: "n1 joiner"}, want: "ask the others"},
		"the external NATS works, the others died": {reaches: alone, externalNATS: true},
		"the external NATS is silent":              {reaches: network{}, externalNATS: true, want: "check that NATS runs"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := watch(t, test.reaches, test.externalNATS)

				time.Sleep(5 * time.Second)
				if n.Isolated() != (test.want != "") || n.Isolated() && !strings.Contains(n.Err().Error(), test.want) {
					t.Errorf("the cause is %v, want %q", n.Err(), test.want)
				}

				n.reach(whole)
				time.Sleep(2 * time.Second)
				if n.Isolated() {
					t.Errorf("after the network has healed, the cause is %v", n.Err())
				}
			})
		})
	}
}

func TestWhenEachClientLeaves(t *testing.T) {
	const executor, failing, idle, returned, late = 1, 2, 3, 4, 5
	synctest.Test(t, func(t *testing.T) {
		n := watch(t, whole, false)
		n.connect(broker.RemoteClient{ID: executor, Executor: "w"})
		n.connect(broker.RemoteClient{ID: failing, Subjects: []string{"_INBOX.a.*"}})
		n.connect(broker.RemoteClient{ID: idle, Subjects: []string{"_INBOX.b.*"}})
		request, done := n.Track(t.Context())
		defer done()

		n.NoteFailure("_INBOX.b.1")
		n.wantAfter(t, time.Minute+beat/2, executor, failing, idle)

		n.reach(alone)
		n.wantAfter(t, 5*beat, failing, idle)

		for range 3 { // it has other addresses of the same node
			n.connect(broker.RemoteClient{ID: returned, Executor: "w"})
			n.wantAfter(t, beat, failing, idle)
		}

		n.connect(broker.RemoteClient{ID: returned, Executor: "w"})
		n.NoteFailure("_INBOX.a.7")
		n.wantAfter(t, 3*time.Second, idle, returned)
		if request.Err() != nil {
			t.Error("the request has ended early")
		}

		n.connect(broker.RemoteClient{ID: late})
		n.wantAfter(t, 4*time.Second, late)
		if cause := context.Cause(request); !errors.Is(cause, isolation.ErrIsolated) {
			t.Errorf("the request has the cause %v, want %v", cause, isolation.ErrIsolated)
		}

		n.reach(whole)
		n.wantAfter(t, time.Minute, late)
	})
}
