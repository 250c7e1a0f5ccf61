//go:build linux

package chaos

import (
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// The places of two listeners in cluster.Process.Addresses.
const (
	raftPort  = 1
	routePort = 3
)

// partitioned is a cluster of three nodes without executors, whose links a test cuts. At first n1 leads.
type partitioned struct {
	*cluster.Members
	t *testing.T
}

func startPartitioned(t *testing.T) partitioned {
	t.Helper()
	c := partitioned{Members: cluster.NewMembers(t, 3, "--no-exec"), t: t}
	c.Connect()
	c.Start()

	t.Cleanup(func() {
		for _, p := range c.Nodes {
			if t.Failed() {
				t.Logf("the log of %s:\n%s", p.Name, p.Stderr())
			}
		}
	})

	c.lead("n1")
	return c
}

// lead returns when a node leads the cluster and the event stream, and the cluster has no problem.
func (c partitioned) lead(name string) {
	c.t.Helper()
	caller := c.Client(api.Admin)
	wait.Until(c.t, name+" leads a cluster without problems", func() bool {
		st, err := caller.ClusterStatus(c.t.Context())
		if err == nil && st.Leader != name {
			_, _ = caller.TransferLead(c.t.Context(), name) // the next status shows the outcome
		}
		return err == nil && st.Leader == name && st.Stream.Leader == name && len(st.Problems) == 0
	})
}

// links turns pairs such as "n1-n2 n1-n3" into links. Without ports, they include all ports.
func (c partitioned) links(pairs string, ports ...int) (links []cluster.Link) {
	var addrs []string
	for _, p := range c.Nodes {
		for _, port := range ports {
			addrs = append(addrs, p.Addresses()[port])
		}
	}

	for pair := range strings.FieldsSeq(pairs) {
		a, b, _ := strings.Cut(pair, "-")
		links = append(links, cluster.Link{A: a, B: b, Addrs: addrs})
	}
	return links
}

// executorAt starts an executor that knows all nodes, and is connected to this one. Its pool has its name.
func (c partitioned) executorAt(node *cluster.Process, name string) *cluster.Process {
	c.t.Helper()
	var others []cluster.Link
	for _, p := range c.Nodes {
		if p != node {
			others = append(others, cluster.Link{A: name, B: p.Name})
		}
	}
	c.Network.Cut(cluster.Closed, others...)
	defer c.Network.Heal()

	executor := c.Executor(name, "--pool", name, "--slots", "2")
	executor.Start()
	return executor
}

// urlsFrom returns the addresses of all nodes, that of this node first.
func (c partitioned) urlsFrom(node *cluster.Process) string {
	var urls []string
	first := slices.Index(c.Nodes, node)
	for _, p := range slices.Concat(c.Nodes[first:], c.Nodes[:first]) {
		urls = append(urls, p.URL)
	}
	return strings.Join(urls, ",")
}

// clientOf returns a Go client that knows only these addresses, and is connected to the first.
func (c partitioned) clientOf(urls string) *client.Client {
	c.t.Helper()
	cfg := client.Config{URL: urls}
	if !cfg.UsesHTTP() {
		cfg.Options = []nats.Option{nats.DontRandomize(), nats.IgnoreDiscoveredServers()}
	}

	connected, err := client.Connect(wait.Context(c.t), cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(connected.Close)
	return connected
}
