package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

func joinCommand() cmdkit.Command {
	return cmdkit.Command{
		Name: "join", Usage: "print the command that adds a node to the cluster, with the settings of its members",
		Example: "belfry cluster join",
		Run:     runJoin,
	}
}

func runJoin(ctx context.Context, s *cmdkit.Session) error {
	status, err := askStatus(ctx, s)
	if err != nil {
		return err
	}

	if err := checkJoinable(status); err != nil {
		return err
	}

	member, whyUnknown, err := askSettings(ctx, s)
	if err != nil {
		return err
	}

	j := howToJoin(status, member)
	j.Command += cmdkit.PrefixFlag(s.Conn.Prefix)
	if whyUnknown != "" {
		j.Notes = append(j.Notes, "the command is incomplete, because "+whyUnknown+
			": add the members' other flags, such as --url, --tls-cert, --oidc-issuer, --read and --secrets-file")
	}
	if flagValue(member, "secrets-key") == "" && usesSecretsKey(ctx, s) {
		j.Notes = append(j.Notes, "the new node needs the key that encrypts secrets and confidential arguments: "+copyKey("secrets.key", j.Name, status, member))
	}

	if s.JSON {
		return s.Term.PrintAsJSON(j)
	}
	for _, note := range j.Notes {
		s.Term.Note("%s", note)
	}
	if j.CopyKey != "" {
		s.Term.Note("first copy the cluster key from a member's data directory, on the new node's machine: %s", j.CopyKey)
	}
	return s.Term.Print(j.Command, "\n")
}

func checkJoinable(status api.ClusterStatus) error {
	if len(status.Nodes) < 2 && !status.ExternalNATS {
		return errors.New("this node is not in a cluster, so no node can join it: start a cluster of three, see belfry node --help")
	}
	return nil
}

// askSettings returns the flags of a typical member, or why this caller cannot have them.
func askSettings(ctx context.Context, s *cmdkit.Session) (member api.ClusterSettings, whyUnknown string, err error) {
	raw, err := s.Conn.Ask(ctx, "cluster", "settings", struct{}{})
	switch {
	case api.Is(err, api.Forbidden):
		return member, "only a superuser may see the members' settings", nil
	case api.Is(err, api.Unavailable), api.Is(err, api.Timeout):
		return member, "the members did not report their settings", nil
	case err != nil:
		return member, "", err
	}

	member, err = render.Decode[api.ClusterSettings](raw)
	if err == nil && len(member.Flags) == 0 {
		return member, "the members are embedded in another program", nil
	}
	return member, "", err
}

// usesSecretsKey is false if the caller cannot list secrets. belfry cluster status then names a node without their key.
func usesSecretsKey(ctx context.Context, s *cmdkit.Session) bool {
	raw, err := s.Conn.Ask(ctx, "secret", "list", struct{}{})
	if err != nil {
		return false
	}

	list, err := render.Decode[api.Secrets](raw)
	return err == nil && (len(list.Secrets) > 0 || list.KeyID != "")
}

// joining says how to start another node.
type joining struct {
	Name    string   `json:"name"`
	Join    []string `json:"join"`
	Command string   `json:"command"`
	// CopyKey is the command that brings the key of a closed cluster. DATA stands for a data directory that is unknown.
	CopyKey string `json:"copy_key,omitzero"`
	// Paths are the files and directories that Command needs.
	Paths []string `json:"paths,omitzero"`
	// Notes say what else to do.
	Notes []string `json:"notes,omitzero"`
}

const (
	// portsTried is how many ports above those of the members are tried.
	portsTried = 1000
	// routePort is the default port of --cluster-addr, which the status does not contain.
	routePort = 6222
	// unknownHost stands for the address of the new machine.
	unknownHost = "THIS_MACHINE"
)

// howToJoin says how to start a node that is like member, which may be empty.
func howToJoin(status api.ClusterStatus, member api.ClusterSettings) joining {
	j := joining{Name: freeName(status)}

	for _, n := range status.Nodes {
		if n.Role != api.RoleLeaving {
			j.Join = append(j.Join, n.Raft)
		}
	}

	words := []string{"belfry", "node", "--name", j.Name, "--data", "./data-" + j.Name, "--join", strings.Join(j.Join, ",")}
	if status.ExternalNATS {
		words = append(words, "--nats", cmp.Or(flagValue(member, "nats"), status.Nodes[0].NATS))
	}
	words = append(words, addressFlags(status, member)...)
	if !status.Closed && (status.Insecure || !isOnLoopback(status)) {
		words = append(words, "--insecure")
	}

	for _, flag := range member.Flags {
		if flag.Own || flag.Name == "nats" {
			continue
		}

		words = append(words, "--"+flag.Name)
		if flag.Value != "" {
			words = append(words, flag.Value)
		}
		if flag.Path && !slices.Contains(j.Paths, flag.Value) {
			j.Paths = append(j.Paths, flag.Value)
		}
	}
	j.Command = shellLine(words...)

	if status.Closed && flagValue(member, "cluster-key") == "" {
		j.CopyKey = copyKey("cluster.key", j.Name, status, member)
	}
	j.Notes = joinNotes(j, status, member)
	return j
}

// joinNotes says what people must add.
func joinNotes(j joining, status api.ClusterStatus, member api.ClusterSettings) (notes []string) {
	if strings.Contains(j.Command, unknownHost) {
		notes = append(notes, "replace "+unknownHost+" with the address of the new machine")
	}
	if strings.Contains(j.Command, ":PASSWORD@") || strings.Contains(j.Command, "//TOKEN@") {
		notes = append(notes, "replace PASSWORD or TOKEN with the secret that node "+member.Node+" has there")
	}
	if len(j.Paths) > 0 && !isOnLoopback(status) {
		notes = append(notes, "the new machine needs these files and directories of node "+member.Node+", at the same paths: "+shellLine(j.Paths...))
	}
	if flagValue(member, "tls-cert") != "" && !isOnLoopback(status) {
		notes = append(notes, "if callers connect to the new node directly, its --tls-cert must be valid for its address")
	}
	return notes
}

// flagValue returns "" if the member does not have the flag.
func flagValue(member api.ClusterSettings, name string) string {
	for _, flag := range member.Flags {
		if flag.Name == name {
			return flag.Value
		}
	}
	return ""
}

// isOnLoopback says whether all members run on one machine. The new node will then run there, too.
func isOnLoopback(status api.ClusterStatus) bool {
	return !slices.ContainsFunc(status.Nodes, func(n api.NodeStatus) bool {
		host, _ := connection.SplitAddress(n.Raft)
		return !isLoopback(host)
	})
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// addressFlags returns the listeners of the new node. On the members' machine, its ports follow theirs.
func addressFlags(status api.ClusterStatus, member api.ClusterSettings) (words []string) {
	ports := map[string]int{}
	for _, n := range status.Nodes {
		for flag, addr := range map[string]string{"nats-addr": n.NATS, "http-addr": n.HTTP, "raft-addr": n.Raft} {
			_, port := connection.SplitAddress(addr)
			ports[flag] = max(ports[flag], port)
		}
	}
	_, route := connection.SplitAddress(flagValue(member, "cluster-addr"))
	ports["cluster-addr"] = cmp.Or(route, routePort)

	flags := []string{"nats-addr", "http-addr", "raft-addr", "cluster-addr"}
	if status.ExternalNATS {
		flags = []string{"http-addr", "raft-addr"}
		ports["nats-addr"] = 0
	}

	host := unknownHost
	if isOnLoopback(status) {
		host = "127.0.0.1"
		up := freeAbove(1, ports["nats-addr"], ports["http-addr"], ports["raft-addr"])
		for _, flag := range []string{"nats-addr", "http-addr", "raft-addr"} {
			ports[flag] += up
		}
		ports["cluster-addr"] += freeAbove(0, ports["cluster-addr"])
	}

	for _, flag := range flags {
		words = append(words, "--"+flag, net.JoinHostPort(listenHost(flagValue(member, flag), host), strconv.Itoa(ports[flag])))
	}
	if flagValue(member, "advertise") != "" {
		words = append(words, "--advertise", host)
	}
	return words
}

// listenHost returns the host on which the new node listens where a member listens on addr. machine is its own host.
func listenHost(addr, machine string) string {
	host, _, err := net.SplitHostPort(addr)
	switch {
	case err != nil:
		return machine
	case machine != unknownHost, host == "", isLoopback(host), net.ParseIP(host).IsUnspecified():
		return host // it decides who reaches the port, and whether the port speaks TLS
	}
	return machine
}

// copyKey returns the command that copies a key to the new node.
func copyKey(keyFile, name string, status api.ClusterStatus, member api.ClusterSettings) string {
	file := path.Join(cmp.Or(member.DataDir, "DATA"), keyFile)
	from := shellLine("cp", file)
	if !isOnLoopback(status) {
		at := slices.IndexFunc(status.Nodes, func(n api.NodeStatus) bool { return n.Name == member.Node })
		host, _ := connection.SplitAddress(status.Nodes[max(at, 0)].Raft)
		from = shellLine("scp", strings.TrimSuffix(net.JoinHostPort(host, "0"), "0")+file)
	}
	return fmt.Sprintf("mkdir -p -m 700 ./data-%[1]s && %[2]s ./data-%[1]s/", name, from)
}

// plainWord matches what no shell changes. zsh expands a leading =.
var plainWord = regexp.MustCompile(`^[\w@%+:,./-][\w@%+:,./=-]*$`)

// shellLine quotes words for a POSIX shell.
func shellLine(words ...string) string {
	quoted := slices.Clone(words)
	for n, word := range words {
		if !plainWord.MatchString(word) {
			quoted[n] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}

// freeName returns a name that no member has or had, such as n4 after n3.
func freeName(status api.ClusterStatus) string {
	taken := slices.Clone(status.Removed)
	for _, n := range status.Nodes {
		taken = append(taken, n.Name)
	}
	prefix := "n"
	last := 0
	for _, name := range taken {
		stem := strings.TrimRight(name, "0123456789")
		if number, err := strconv.Atoi(name[len(stem):]); err == nil && number >= last {
			prefix = cmp.Or(stem, prefix)
			last = number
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
