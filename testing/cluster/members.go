package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/port"
)

// Members are the nodes of one cluster, as processes on this machine.
type Members struct {
	t     testing.TB
	nats  string // an external NATS; "": each node has a server
	Nodes []*Process
	// Network connects the nodes after Connect; nil: they connect directly.
	Network *Network
}

// NewMembers prepares a cluster of nodes n1, n2, … with the same flags.
func NewMembers(t testing.TB, nodes int, args ...string) *Members {
	t.Helper()
	return newMembers(t, "", nodes, args...)
}

// NewMembersOn prepares a cluster of nodes on an external NATS.
func NewMembersOn(t testing.TB, url string, nodes int, args ...string) *Members {
	t.Helper()
	return newMembers(t, url, nodes, args...)
}

func newMembers(t testing.TB, nats string, nodes int, args ...string) *Members {
	t.Helper()
	Binary(t)
	m := &Members{t: t, nats: nats}
	for range nodes {
		m.Add(args...)
	}
	var join []string
	for _, p := range m.Nodes {
		join = append(join, p.Raft)
	}
	if nodes == 1 {
		m.Nodes[0].line = append(m.Nodes[0].line, "--bootstrap-expect", "1")
		return m
	}
	for _, p := range m.Nodes {
		p.line = append(p.line, "--bootstrap-expect", fmt.Sprint(nodes), "--join", strings.Join(join, ","))
	}
	return m
}

// Add prepares one more node, without the addresses of others.
func (m *Members) Add(args ...string) *Process {
	m.t.Helper()
	name := fmt.Sprint("n", len(m.Nodes)+1)
	p := &Process{t: m.t, Name: name, Dir: filepath.Join(m.t.TempDir(), name), Args: args}
	addrs := port.Free(m.t, 4)
	p.URL, p.HTTP, p.Raft = "nats://"+addrs[0], addrs[1], addrs[2]
	p.line = []string{
		"node", "--name", name, "--data", p.Dir, "--sandbox", "process", // functions write a journal outside of their directory
		"--http-addr", addrs[1], "--raft-addr", addrs[2],
	}
	if m.nats == "" {
		p.line = append(p.line, "--nats-addr", addrs[0], "--cluster-addr", addrs[3])
		p.routes = addrs[3]
	} else {
		p.URL = m.nats
		p.line = append(p.line, "--nats", m.nats)
	}
	m.Nodes = append(m.Nodes, p)
	return p
}

// CopyOf prepares a second node with the name of a member, a copy of its data directory, and
// other addresses. The member may run.
func (m *Members) CopyOf(p *Process) *Process {
	m.t.Helper()
	c := m.Add(p.Args...)
	m.Nodes = m.Nodes[:len(m.Nodes)-1]
	CopyRunning(m.t, c.Dir, p.Dir)
	c.Name, c.line[slices.Index(c.line, "--name")+1] = p.Name, p.Name
	var join []string
	for _, p := range m.Nodes {
		join = append(join, p.Raft)
	}
	c.line = append(c.line, "--join", strings.Join(join, ","))
	return c
}

// AddTo prepares one more node that joins the cluster.
func (m *Members) AddTo(args ...string) *Process {
	m.t.Helper()
	var join []string
	for _, p := range m.Nodes {
		join = append(join, p.Raft)
	}
	p := m.Add(args...)
	p.line = append(p.line, "--join", strings.Join(join, ","))
	return p
}

// Addresses returns where a member listens: for HTTP, Raft, NATS and NATS routes.
func (p *Process) Addresses() [4]string {
	return [4]string{p.HTTP, p.Raft, strings.TrimPrefix(p.URL, "nats://"), p.routes}
}

// Move gives stopped members other addresses, and tells them the addresses of all members.
func (m *Members) Move(to map[*Process][4]string) {
	for p, addrs := range to {
		p.HTTP, p.Raft, p.URL, p.routes = addrs[0], addrs[1], "nats://"+addrs[2], addrs[3]
		for k, flag := range []string{"--http-addr", "--raft-addr", "--nats-addr", "--cluster-addr"} {
			p.line[slices.Index(p.line, flag)+1] = addrs[k]
		}
	}
	var join []string
	for _, p := range m.Nodes {
		join = append(join, p.Raft)
	}
	for p := range to {
		p.line[slices.Index(p.line, "--join")+1] = strings.Join(join, ",")
	}
}

// NewAddresses returns free addresses for Move.
func (m *Members) NewAddresses() [4]string { return [4]string(port.Free(m.t, 4)) }

// On makes a node that has not started yet keep its data on a disk.
func (p *Process) On(d *Disk) {
	p.Dir = filepath.Join(d.Dir, p.Name)
	p.line[slices.Index(p.line, "--data")+1] = p.Dir
}

// InitFrom makes a member run belfry cluster init on the directory of a single node, until
// RunAsNode is called.
func (p *Process) InitFrom(single *Process) {
	line := p.line
	if line[0] == "node" {
		line = append([]string{"cluster", "init", "--from", p.Dir}, without(line, "--data")[1:]...)
	}
	p.Dir = single.Dir
	p.line = slices.Clone(line)
	p.line[3] = p.Dir
}

// RunAsNode makes a member that InitFrom changed run belfry node again.
func (p *Process) RunAsNode() {
	p.line = append([]string{"node", "--data", p.Dir}, without(p.line, "--from")[2:]...)
}

// DropFlag removes a flag and its value from the command of a member, for a release that does not know the flag.
func (p *Process) DropFlag(flag string) { p.line = without(p.line, flag) }

// without removes a flag and its value.
func without(line []string, flag string) []string {
	at := slices.Index(line, flag)
	return slices.Delete(slices.Clone(line), at, at+2)
}

// Start starts all nodes at once and returns when each is ready.
func (m *Members) Start() {
	m.t.Helper()
	m.StartOf(m.Nodes...)
}

// StartOf starts some of the nodes at once, and returns when each is ready.
func (m *Members) StartOf(nodes ...*Process) {
	m.t.Helper()
	failed := make(chan error, len(nodes))
	for _, p := range nodes {
		go func() { failed <- p.Try() }()
	}
	var errs []error
	for range nodes { // wait for all: the end of the test kills each
		errs = append(errs, <-failed)
	}
	if err := errors.Join(errs...); err != nil {
		m.t.Fatal(err)
	}
}

// URL returns the addresses of all nodes, as programs use them.
func (m *Members) URL() string {
	var urls []string
	for k, p := range m.Nodes {
		if m.Network != nil {
			urls = append(urls, addressInNetwork(k, p.URL))
		} else {
			urls = append(urls, p.URL)
		}
	}
	return strings.Join(urls, ",")
}

// Executor prepares an executor as a process of its own. It knows all nodes, and has the
// credentials of the first, which must have run.
func (m *Members) Executor(name string, args ...string) *Process {
	return &Process{
		t: m.t, Dir: m.Nodes[0].Dir, Args: args,
		line: []string{"exec", "--nats", m.URL(), "--data", m.Nodes[0].Dir, "--name", name, "--sandbox", "process"},
	}
}

// AppExecutor prepares an executor of an application that knows all nodes.
func (m *Members) AppExecutor(name, module string, args ...string) *Process {
	e := m.Executor(name, args...)
	e.line = []string{"exec", "--nats", m.URL(), "--data", e.Dir, "--name", name, "--app", module}
	return e
}

// Conn connects to NATS with the addresses of all nodes.
func (m *Members) Conn() *nats.Conn {
	m.t.Helper()
	nc, err := nats.Connect(m.URL(), nats.MaxReconnects(-1), nats.ReconnectWait(50*time.Millisecond), nats.RetryOnFailedConnect(true))
	if err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(nc.Close)
	return nc
}

// Client returns a client of a user that knows all nodes.
func (m *Members) Client(user string) *client.Client {
	m.t.Helper()
	return client.New(m.Conn(), user)
}

// Status returns the status of the cluster from a node.
func (p *Process) Status(ctx context.Context) (api.ClusterStatus, error) {
	return p.Client(api.Admin).ClusterStatus(ctx)
}
