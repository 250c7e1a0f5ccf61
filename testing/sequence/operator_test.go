package sequence_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// pause is the time between two looks at the cluster.
const pause = 250 * time.Millisecond

// node is a machine of the operator.
type node struct {
	*cluster.Process
	on      bool // the operator has started it, and has not stopped it
	emptied bool // it has lost its directory
	leaving bool // the operator has asked for its removal
}

func (n *node) String() string { return n.Name }

// operator runs one Belfry, through all its restores.
type operator struct {
	t     *testing.T
	rand  *rand.Rand // of the present step
	diary *diary

	next    string // the program of the next release
	program string // for new nodes; "" is the present release

	clusters  int              // how many were founded
	machines  *cluster.Members // of the present cluster, also those that have left
	members   []*node          // the machines that the operator still has
	replacing []string         // the nodes that wait for their removal until a new one is ready

	writes  int      // how many were acknowledged
	owed    []string // the writes that the cluster must have
	parted  []string // the writes that the cluster or a parted copy must have
	copies  []copies // of the present cluster, the oldest first
	backups []backup // the oldest first
}

// found gives up the present cluster, and founds one on new machines. file is a backup, or "".
func (o *operator) found(size int, file string) {
	o.kill(o.members...)
	o.clusters++
	o.machines, o.members, o.copies = cluster.NewMembers(o.t, size, "--no-exec"), nil, nil
	for _, p := range o.machines.Nodes {
		p.Program = o.program
		o.members = append(o.members, &node{Process: p})
	}
	if file != "" {
		o.pick(1)[0].Args = []string{"--no-exec", "--restore", file}
	}
	o.start(o.members...)
}

// start starts nodes, and returns at once.
func (o *operator) start(nodes ...*node) {
	o.diary.notef("start %v", nodes)
	for _, n := range nodes {
		if err := n.Begin(); err != nil {
			o.t.Fatal(err)
		}
		n.on = true
	}
}

// stop stops nodes one after the other, with SIGTERM.
func (o *operator) stop(nodes ...*node) {
	o.diary.notef("stop %v", nodes)
	for _, n := range nodes {
		wasReady := n.on && o.look(n).ready
		if err := n.Stop(); err != nil && wasReady {
			o.t.Errorf("%s ends with %v, want exit status 0", n, err)
		}
		o.noteEnd(n)
	}
}

func (o *operator) kill(nodes ...*node) {
	if slices.ContainsFunc(nodes, func(n *node) bool { return n.on }) {
		o.diary.notef("kill %v", nodes)
	}
	for _, n := range nodes {
		n.Kill()
		o.noteEnd(n)
	}
}

// end stops or kills nodes.
func (o *operator) end(nodes ...*node) {
	if o.toss() {
		o.stop(nodes...)
	} else {
		o.kill(nodes...)
	}
}

func (o *operator) noteEnd(n *node) {
	if n.on {
		o.diary.keepLog(fmt.Sprintf("cluster%d-%s", o.clusters, n), n.Stderr())
	}
	n.on = false
}

// discard gives up machines for good.
func (o *operator) discard(nodes ...*node) {
	o.kill(nodes...)
	o.members = o.others(nodes...)
}

// mustRun runs a command of the program. It repeats it while the cluster cannot answer.
func (o *operator) mustRun(args ...string) (stderr string) {
	o.diary.notef("belfry %s", strings.Join(args, " "))
	for end := time.Now().Add(wait.Timeout); ; time.Sleep(pause) { // real processes, real time
		_, stderr, status := o.machines.Nodes[0].Belfry(append([]string{"--nats", urls(o.members)}, args...)...)
		switch {
		case status == 0, strings.Contains(stderr, "nothing is left to do"):
			return stderr
		case time.Now().After(end), !strings.Contains(stderr, ": unavailable: ") && !strings.Contains(stderr, ": timeout: "):
			o.t.Fatalf("belfry %v ends with %d: %s", args, status, stderr)
		}
	}
}

// connect connects to some nodes. The caller closes the connection.
func (o *operator) connect(nodes ...*node) *nats.Conn {
	conn, err := nats.Connect(urls(nodes), nats.MaxReconnects(-1), nats.ReconnectWait(pause), nats.RetryOnFailedConnect(true))
	if err != nil {
		o.t.Fatal(err)
	}
	return conn
}

func urls(nodes []*node) string {
	var all []string
	for _, n := range nodes {
		all = append(all, n.URL)
	}
	return strings.Join(all, ",")
}

// member returns the member with a name, or nil if the operator no longer has it.
func (o *operator) member(name string) *node {
	if at := slices.IndexFunc(o.members, func(n *node) bool { return n.Name == name }); at >= 0 {
		return o.members[at]
	}
	return nil
}

func (o *operator) others(nodes ...*node) []*node {
	return slices.DeleteFunc(slices.Clone(o.members), func(n *node) bool { return slices.Contains(nodes, n) })
}

func (o *operator) majority() int { return len(o.members)/2 + 1 }

// pick returns so many members, in a random order.
func (o *operator) pick(count int) []*node { return o.shuffled(o.members)[:count] }

func (o *operator) shuffled(nodes []*node) []*node {
	all := slices.Clone(nodes)
	o.rand.Shuffle(len(all), func(a, b int) { all[a], all[b] = all[b], all[a] })
	return all
}

func (o *operator) toss() bool { return o.rand.IntN(2) == 0 }

func (o *operator) oneOf(numbers ...int) int { return numbers[o.rand.IntN(len(numbers))] }

// report ends all nodes, and prints the diary with the command that repeats the sequence.
func (o *operator) report(repeat string) {
	o.kill(o.members...)
	o.diary.print(repeat)
}
