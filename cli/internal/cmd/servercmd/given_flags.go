package servercmd

import (
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/node/api"
)

// isOwnFlag says whether a flag concerns only one node or one start. belfry cluster join passes all others on, so it
// covers a new flag without a change.
func isOwnFlag(name string) bool {
	return slices.Contains([]string{
		"name", "data", "from", "nats-addr", "http-addr", "raft-addr", "cluster-addr", "advertise", "login", "insecure",
		"join", "bootstrap-expect", "restore", "restore-on", "adopt", "hold",
	}, name)
}

// describeFlags returns server.Config.Flags: with absolute paths, and without secrets.
func describeFlags(given []bind.Given) (flags []api.NodeFlag) {
	for _, g := range given {
		flag := api.NodeFlag{Name: g.Name, Value: g.Value, Own: isOwnFlag(g.Name)}
		isURL := strings.Contains(g.Value, "://")

		switch {
		case g.Name == "package-cache", g.Name == "backup-dir": // the node makes it
			flag.Value = absolute(g.Value)
		case g.Placeholder == "FILE", g.Placeholder == "DIR", g.Name == "package-index" && !isURL, g.Placeholder == "PROGRAM" && strings.Contains(g.Value, "/"):
			flag.Value = absolute(g.Value)
			flag.Path = true
		case g.Name == "nats":
			flag.Value = withoutNATSSecrets(g.Value)
		case isURL:
			flag.Value = withoutPassword(g.Value)
		}
		flags = append(flags, flag)
	}
	return flags
}

func absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		return full
	}
	return path
}

func withoutPassword(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "ADDRESS"
	}

	if _, hasPassword := u.User.Password(); !hasPassword {
		return address
	}
	u.User = url.UserPassword(u.User.Username(), "PASSWORD")
	return u.String()
}

// withoutNATSSecrets also hides a user without a password, which NATS takes for a token.
func withoutNATSSecrets(addresses string) string {
	list := strings.Split(addresses, ",")
	for n, address := range list {
		scheme, rest, _ := strings.Cut(strings.TrimSpace(address), "://")
		at := strings.LastIndex(rest, "@")
		if at < 0 {
			continue
		}

		login := "TOKEN"
		if user, _, hasPassword := strings.Cut(rest[:at], ":"); hasPassword {
			login = user + ":PASSWORD"
		}
		list[n] = scheme + "://" + login + rest[at:]
	}
	return strings.Join(list, ",")
}
