package clustercmd

import (
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/port"
)

// howToJoin returns the command that starts a further node: for members on several machines, for members on one machine, and
// with an external NATS server.
func TestHowToJoin(t *testing.T) {
	node := func(name, host string) api.NodeStatus {
		return api.NodeStatus{Name: name, NATS: "nats://" + host + ":4222", HTTP: host + ":8420", Raft: host + ":7420"}
	}
	remote := []api.NodeStatus{node("n1", "10.0.0.1"), node("n2", "10.0.0.2"), node("n4", "10.0.0.4")}
	j := howToJoin(api.ClusterStatus{Nodes: remote, Removed: []string{"n5"}}, api.ClusterSettings{})
	want := "belfry node --name n6 --data ./data-n6 --join 10.0.0.1:7420,10.0.0.2:7420,10.0.0.4:7420 --nats-addr THIS_MACHINE:4222 --http-addr THIS_MACHINE:8420 --raft-addr THIS_MACHINE:7420 --cluster-addr THIS_MACHINE:6222 --insecure"
	if j.Command != want {
		t.Errorf("on several machines: got %q, want %q", j.Command, want)
	}
	for i := range remote {
		remote[i].NATS, remote[i].HTTP = strings.Replace(remote[i].NATS, "nats", "tls", 1), "https://"+remote[i].HTTP
	}
	j = howToJoin(api.ClusterStatus{Nodes: remote, Removed: []string{"n5"}, Closed: true}, api.ClusterSettings{})
	if j.Command != strings.TrimSuffix(want, " --insecure") || !strings.HasSuffix(j.CopyKey, "scp 10.0.0.1:DATA/cluster.key ./data-n6/") {
		t.Errorf("for a closed cluster: got %+v, want how to copy the key, and no --insecure", j)
	}
	local := []api.NodeStatus{node("ada", "127.0.0.1"), node("bob", "127.0.0.1"), node("cid", "127.0.0.1")}
	local[2].Role = api.RoleLeaving
	j = howToJoin(api.ClusterStatus{Nodes: local}, api.ClusterSettings{})
	if !strings.Contains(j.Command, "--name n1 --data ./data-n1 --join 127.0.0.1:7420,127.0.0.1:7420 --nats-addr 127.0.0.1:42") || strings.Contains(j.Command, "--insecure") {
		t.Errorf("on one machine: got %q", j.Command)
	}
	local[0].NATS = "nats://10.0.0.9:4222,nats://10.0.0.8:4222"
	j = howToJoin(api.ClusterStatus{Nodes: local[:1], ExternalNATS: true}, api.ClusterSettings{})
	if !strings.Contains(j.Command, "--join 127.0.0.1:7420 --nats nats://10.0.0.9:4222,nats://10.0.0.8:4222 --http-addr 127.0.0.1:84") || strings.Contains(j.Command, "--cluster-addr") {
		t.Errorf("with an external NATS: got %q", j.Command)
	}
	if err := checkJoinable(api.ClusterStatus{Nodes: local[:1]}); err == nil {
		t.Error("got no error for a single node, which cannot have further members")
	}
}

// A further node on the same machine gets the ports after those of the others.
func TestPortsOfAFurtherNode(t *testing.T) {
	if route, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(routePort)); err == nil {
		defer route.Close()
	}
	free := port.Free(t, 3)
	before := func(address string) string {
		host, number := connection.SplitAddress(address)
		return net.JoinHostPort(host, strconv.Itoa(number-1))
	}
	n := api.NodeStatus{NATS: "nats://" + before(free[0]), HTTP: before(free[1]), Raft: before(free[2])}
	j := howToJoin(api.ClusterStatus{Nodes: []api.NodeStatus{n, n, n}}, api.ClusterSettings{})
	if want := "--nats-addr " + free[0] + " --http-addr " + free[1] + " --raft-addr " + free[2] + " "; !strings.Contains(j.Command, want) {
		t.Errorf("got %q, want %s", j.Command, want)
	}
}

func TestAFurtherNodeGetsTheFlagsOfAMember(t *testing.T) {
	status := api.ClusterStatus{Closed: true, ExternalNATS: true, Nodes: []api.NodeStatus{{Name: "n1", NATS: "nats://a", HTTP: "https://n1:8420", Raft: "n1:7420"}}}
	member := api.ClusterSettings{Node: "n1", Flags: []api.NodeFlag{
		{Name: "http-addr", Value: "127.0.0.1:8420", Own: true}, {Name: "raft-addr", Value: "0.0.0.0:7420", Own: true}, {Name: "advertise", Value: "n1", Own: true},
		{Name: "nats", Value: "nats://ann:PASSWORD@a"}, {Name: "cluster-key", Value: "/etc/it's.key", Path: true}, {Name: "no-exec"},
	}}

	j := howToJoin(status, member)

	want := "belfry node --name n2 --data ./data-n2 --join n1:7420 --nats nats://ann:PASSWORD@a --http-addr 127.0.0.1:8420 --raft-addr 0.0.0.0:7420 " +
		`--advertise THIS_MACHINE --cluster-key '/etc/it'\''s.key' --no-exec`
	if j.Command != want || j.CopyKey != "" || len(j.Notes) != 3 {
		t.Errorf("got %+v, want %s, and notes on the host, the password and the file", j, want)
	}
}
