//go:build linux

package chaos

import (
	"encoding/json/v2"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const pythonWaits = `import sys
from valstorm.client import Client
print(Client(sys.argv[1]).ask("item.get", id=sys.argv[2], wait="10m")["status"])
`

// The steps share one cluster, since its start takes the most processor time.
func TestAnIsolatedNode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	c := startPartitioned(t)
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	lonely := n3.ExecutorAt(n3.URL, "lonely", "--data", n3.Dir)
	lonely.Start()

	t.Log("an election and a restart disconnect no client")
	idle := c.plainConn(c.urlsFrom(n3))
	n1.Kill()
	item := c.createItem(n3)
	n1.Start()
	c.lead("n1")
	if err := n1.Stop(); err != nil {
		t.Fatal(err)
	}
	n1.Start()
	c.lead("n1")
	if reconnects := idle.Stats().Reconnects; reconnects != 0 {
		t.Errorf("a client of n3 has reconnected %d times, want 0", reconnects)
	}

	t.Log("clients leave a node that is cut off")
	alone := c.plainConn(n3.URL)
	waits := c.startWaits(item.ID)
	c.Network.Cut(cluster.Silent, c.links("n3-n1 n3-n2 lonely-n1 lonely-n2")...)
	wait.Until(t, "an idle NATS client moves", func() bool { return idle.IsConnected() && idle.ConnectedServerName() != "n3" })
	if _, err := c.clientOf(c.urlsFrom(n3)).CancelItem(t.Context(), api.Cancel{ID: item.ID}); err != nil { // no deadline, as on the command line
		t.Fatalf("a caller that begins at the isolated node: %v", err)
	}
	for name, ended := range waits {
		wait.Until(t, name+" leaves", func() bool { return len(ended) > 0 })
		if err := <-ended; err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}

	t.Log("the hints lead to the network")
	c.wantStatus(n3, "this node may be the isolated one: ask them for their status, and fix the network")
	c.wantStatus(n1, "not alive: n3", "check the network if it runs")

	t.Log("clients that know only that node continue when the network heals")
	wait.Until(t, "a client that knows only n3 has come back", func() bool { return alone.Stats().Reconnects > 0 })
	c.Network.Heal()
	c.lead("n1")
	wait.Until(t, "that client gets an answer", func() bool {
		reply, err := alone.RequestWithContext(wait.Context(t), "belfry.api.admin.user.list", []byte("{}"))
		return err == nil && reply.Header.Get(api.HeaderErrorCode) == ""
	})
	if run, err := c.clientOf(n3.URL).RunFunction(wait.Context(t), api.Call{ID: "f", Wait: "1m"}); err != nil || run.Status != api.Completed {
		t.Errorf("the run on the executor that reached only n3 is %s, %v; want it completed", run.Status, err)
	}

	t.Log("clients that were given one address leave, although the node no longer announces its peers")
	c.leaveWithOneAddress()

	t.Log("the status answers when the whole cluster has lost its quorum")
	n1.Kill()
	n2.Kill()
	c.wantStatus(n3, "1 of 3 nodes are alive", "start n1, n2")
}

// leaveWithOneAddress closes the routes of n3, so that it announces only itself before it sends its clients away.
func (c partitioned) leaveWithOneAddress() {
	c.t.Helper()
	n3 := c.Nodes[2]
	executor := n3.ExecutorAt(n3.URL, "single", "--data", n3.Dir)
	executor.Start()

	// The client remembers the peers in a callback, which may run after Connect has returned.
	var knowsPeers atomic.Bool
	connected := nats.ConnectHandler(func(nc *nats.Conn) { knowsPeers.Store(len(nc.DiscoveredServers()) >= 2) })
	caller, err := client.Connect(wait.Context(c.t), client.Config{URL: n3.URL, Options: []nats.Option{connected}})
	if err != nil {
		c.t.Fatal(err)
	}
	defer caller.Close()
	wait.Until(c.t, "the caller knows the peers of n3", knowsPeers.Load)

	c.Network.Cut(cluster.Closed, c.links("n3-n1 n3-n2")...)
	wait.Until(c.t, "the executor moves", func() bool { return c.Network.Between("single", "n1")+c.Network.Between("single", "n2") > 0 })
	if _, err := caller.Ask(wait.Context(c.t), "user", "create", map[string]string{"id": "ann"}); err != nil {
		c.t.Errorf("a caller that was given only the isolated node: %v", err)
	}

	c.Network.Heal()
	c.lead("n1")
}

// The status names each cut that leaves the quorum, and is clean again when the operator has fixed the network.
func TestTheStatusNamesWhatIsCut(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	c := startPartitioned(t)
	n1, n3 := c.Nodes[0], c.Nodes[2]

	c.Network.Cut(cluster.Silent, c.links("n2-n3", routePort)...)
	c.wantStatus(n1, "node n2: it cannot reach n3, although other nodes do")
	c.Network.Cut(cluster.Silent, c.links("n3-n1 n3-n2", raftPort)...)
	c.wantStatus(n1, "node n3: it reaches no leader of Raft", "--raft-addr")
	c.Network.Cut(cluster.Silent, c.links("n3-n1 n3-n2", routePort)...)
	c.wantStatus(n3, "may be the isolated one", "--cluster-addr")

	c.Network.Heal()
	c.lead("n1")
}

// plainConn connects with the defaults of nats.go, to the first of the addresses.
func (c partitioned) plainConn(urls string) *nats.Conn {
	c.t.Helper()
	nc, err := nats.Connect(urls, nats.DontRandomize(), nats.IgnoreDiscoveredServers(), nats.Timeout(wait.Timeout))
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(nc.Close)
	return nc
}

// createItem creates an item that is never due.
func (c partitioned) createItem(at *cluster.Process) api.Item {
	c.t.Helper()
	caller := c.clientOf(at.URL)
	if _, err := caller.Functions().Create(wait.Context(c.t), api.FunctionInput{Name: new("f"), Code: new(gatedCode)}); err != nil {
		c.t.Fatal(err)
	}

	raw, err := caller.Ask(wait.Context(c.t), "item", "create", map[string]string{"name": "later", "function": "f", "run_date_time": "2999-01-01T00:00:00Z"})
	var item api.Item
	if err == nil {
		err = json.Unmarshal(raw, &item)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	return item
}

// startWaits lets clients wait at the HTTP port of n3, for the end of an item or for events. It returns their outcomes by name.
func (c partitioned) startWaits(item string) map[string]chan error {
	c.t.Helper()
	ctx := c.t.Context()
	n3 := "http://" + c.Nodes[2].HTTP
	both := n3 + ",http://" + c.Nodes[0].HTTP
	outcomes := map[string]chan error{}
	start := func(name string, await func() error) {
		ended := make(chan error, 1)
		outcomes[name] = ended
		go func() { ended <- await() }()
	}

	caller := c.clientOf(both)
	start("a wait of the Go client", func() error {
		_, err := caller.Ask(ctx, "item", "get", map[string]string{"id": item, "wait": "10m"})
		return err
	})

	python := exec.CommandContext(ctx, "python3", "-B", "-c", pythonWaits, both, item)
	python.Env = append(os.Environ(), "PYTHONPATH=../../exec/python/shim")
	python.Stderr = c.t.Output()
	start("a wait of the Python client", python.Run)

	for _, path := range []string{"/api/events", "/api/changes"} {
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, n3+path, nil) // the URL is valid
		stream, err := http.DefaultClient.Do(request)
		if err != nil || stream.StatusCode != http.StatusOK {
			c.t.Fatalf("got %v, %v, want a stream", stream, err)
		}
		start("a reader of "+path, func() error {
			defer stream.Body.Close()
			_, err := io.Copy(io.Discard, stream.Body)
			return err
		})
	}
	return outcomes
}

// wantStatus waits until belfry cluster status at a node has all the strings. It must not advise a restore.
func (c partitioned) wantStatus(node *cluster.Process, want ...string) {
	c.t.Helper()
	wait.Until(c.t, "the status at "+node.Name+" says: "+strings.Join(want, " … "), func() bool {
		stdout, stderr, _ := node.Belfry("cluster", "status")
		status := stdout + stderr
		if strings.Contains(status, "--restore") {
			c.t.Fatalf("the status advises a restore:\n%s", status)
		}
		return !slices.ContainsFunc(want, func(s string) bool { return !strings.Contains(status, s) })
	})
}
