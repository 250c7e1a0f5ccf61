package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/connection"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/node/api"
)

func removeCommand() cmdkit.Command {
	columns := []render.Column[api.Removal]{
		{Head: "NODE", Cell: func(r api.Removal) string { return r.Name }},
		{Head: "ROLE", Cell: func(r api.Removal) string { return r.Role }},
		{Head: "STEP", Cell: func(r api.Removal) string { return string(r.Step) }},
		{Head: "PARTITIONS", Cell: func(r api.Removal) string { return strconv.Itoa(r.Partitions) }},
		{Head: "WAITS FOR", Cell: func(r api.Removal) string { return r.WaitsFor }},
	}

	return cmdkit.Command{
		Name: "remove", Argument: "NAME",
		Usage:   "remove a node for good, dead or alive; repeat it to see the progress",
		Example: "belfry cluster remove n4",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "cluster", "remove", api.ClusterRemove{Name: s.Arg()}, func(response api.Removal) error {
				return s.Term.Print(render.Table(columns, []api.Removal{response}, true))
			})
		},
	}
}

func transferCommand() cmdkit.Command {
	columns := []render.Column[api.Transferred]{
		{Head: "LEADER", Cell: func(t api.Transferred) string { return t.Leader }},
	}

	return cmdkit.Command{
		Name: "transfer", Argument: "[NAME]", Usage: "make NAME the leader; without a name, any other node",
		Example: "belfry cluster transfer n2",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "cluster", "transfer", api.ClusterTransfer{To: s.Arg()}, func(response api.Transferred) error {
				return s.Term.Print(render.Table(columns, []api.Transferred{response}, true))
			})
		},
	}
}

func joinCommand() cmdkit.Command {
	return cmdkit.Command{
		Name: "join", Usage: "print the command that adds a node to the cluster",
		Example: "belfry cluster join",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			status, err := askStatus(ctx, s)
			if err != nil {
				return err
			}
			j, err := howToJoin(status)
			if err != nil {
				return err
			}
			j.Command += cmdkit.PrefixFlag(s.Conn.Prefix)
			if !s.JSON {
				s.Term.Note("add the --read, --write, --env-file and --secrets-file of the other nodes, or functions that need them fail on this one")
				if j.CopyKey != "" {
					s.Term.Note("first copy the cluster key from a member's data directory, on the new node's machine: %s", j.CopyKey)
				}
				return s.Term.Print(j.Command, "\n")
			}
			return s.Term.PrintAsJSON(j)
		},
	}
}

// joining says how to start another node.
type joining struct {
	Name    string   `json:"name"`
	Join    []string `json:"join"`
	Command string   `json:"command"`
	// CopyKey is the command that brings the key of a closed cluster. It has DATA in place of a member's data directory.
	CopyKey string `json:"copy_key,omitzero"`
}

const (
	// portsTried is how many ports above those of the members are tried.
	portsTried = 1000
	// routePort is the default port of --cluster-addr, which the status does not contain.
	routePort = 6222
	// unknownHost stands for the address of the new machine.
	unknownHost = "THIS_MACHINE"
)

// howToJoin says how to start a node that joins the cluster. If all members run on this
// machine, so will the new one, on the ports that follow theirs.
func howToJoin(status api.ClusterStatus) (joining, error) {
	j := joining{Name: freeName(status)}
	var nats, http, raft int
	onLoopback := true
	for _, n := range status.Nodes {
		if n.Role != api.RoleLeaving {
			j.Join = append(j.Join, n.Raft)
		}
		host, port := connection.SplitAddress(n.Raft)
		onLoopback = onLoopback && net.ParseIP(host).IsLoopback()
		raft = max(raft, port)
		if !status.ExternalNATS {
			_, port = connection.SplitAddress(n.NATS)
			nats = max(nats, port)
		}
		_, port = connection.SplitAddress(n.HTTP)
		http = max(http, port)
	}
	if len(status.Nodes) < 2 && !status.ExternalNATS {
		return j, errors.New("this node is not in a cluster, so no node can join it: start a cluster of three, see belfry node --help")
	}
	host, insecure, up, routeUp := unknownHost, " --insecure", 0, 0
	if onLoopback {
		host, insecure = "127.0.0.1", ""
		up = freeAbove(1, http, raft, nats)
		routeUp = freeAbove(0, routePort)
	}
	if status.Closed {
		insecure, j.CopyKey = "", copyKey(j, onLoopback)
	}
	at := func(port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }
	natsFlags, route := "--nats-addr "+at(nats+up), " --cluster-addr "+at(routePort+routeUp)
	if status.ExternalNATS { // people must add the credentials
		natsFlags, route = "--nats "+status.Nodes[0].NATS, ""
	}
	j.Command = fmt.Sprintf("belfry node --name %s --data ./data-%s --join %s %s --http-addr %s --raft-addr %s%s%s",
		j.Name, j.Name, strings.Join(j.Join, ","), natsFlags, at(http+up), at(raft+up), route, insecure)
	return j, nil
}

// copyKey returns the command that copies the cluster key to the new node.
func copyKey(j joining, onLoopback bool) string {
	from := "cp "
	if host, _ := connection.SplitAddress(j.Join[0]); !onLoopback {
		from = "scp " + strings.TrimSuffix(net.JoinHostPort(host, "0"), "0")
	}
	return fmt.Sprintf("mkdir -p -m 700 ./data-%[1]s && %[2]sDATA/cluster.key ./data-%[1]s/", j.Name, from)
}

// freeName returns a name that no member has or had, such as n4 after n3.
func freeName(status api.ClusterStatus) string {
	taken := slices.Clone(status.Removed)
	for _, n := range status.Nodes {
		taken = append(taken, n.Name)
	}
	prefix, last := "n", 0
	for _, name := range taken {
		stem := strings.TrimRight(name, "0123456789")
		if number, err := strconv.Atoi(name[len(stem):]); err == nil && number >= last {
			prefix, last = cmp.Or(stem, prefix), number
		}
	}
	for next := last + 1; ; next++ {
		if name := prefix + strconv.Itoa(next); !slices.Contains(taken, name) {
			return name
		}
	}
}

// freeAbove returns the least number, from up on, by which this machine can listen above all these ports; 0 stands
// for no port.
func freeAbove(up int, ports ...int) int {
	for ; up < portsTried; up++ {
		if !slices.ContainsFunc(ports, func(port int) bool { return port != 0 && taken(port+up) }) {
			break
		}
	}
	return up
}

func taken(port int) bool {
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return true
	}
	_ = l.Close()
	return false
}
