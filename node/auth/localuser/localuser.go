// Package localuser keeps the other users of a machine from a node that has authentication off.
//
// The kernel knows who owns the other end of a loopback connection, as PostgreSQL's peer authentication uses it.
package localuser

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"os/user"
	"strconv"

	"github.com/belfryhq/belfry/node/api"
)

const (
	rule     = "without a login, this node serves only its own system user"
	remedies = "log in with a token, or start the node with --allow-local-users"
)

var (
	errClosed   = errors.New("the client has closed its socket")
	errNotFound = errors.New("its socket is not on this machine")
)

// Guard admits the connections of this process's user, of root, and of functions.
type Guard struct {
	// IsWorker reports whether a user id is one that executors give to their workers. Required.
	IsWorker func(uid int) bool
}

// Admit checks the owner of a TCP connection that this process has accepted. It needs Supported.
//
// The error is unauthorized for a refusal. It is unavailable if the client has left, or if another try may help.
func (g Guard) Admit(local, remote net.Addr) error {
	uid, err := owner(connection{client: endpoint(remote), server: endpoint(local)})
	switch {
	case errors.Is(err, errClosed), isTemporary(err):
		return api.Errorf(api.Unavailable, "", "this node cannot find the system user of the connection (%v): connect again", err)
	case err != nil:
		return api.Errorf(api.Unauthorized, "", "%s, and cannot find that of the client (%v): %s", rule, err, remedies)
	case uid == os.Geteuid(), uid == 0, g.IsWorker(uid):
		return nil
	}
	return api.Errorf(api.Unauthorized, "", "%s, and the client runs as %s: %s", rule, nameOf(uid), remedies)
}

// connection has the two ends of a TCP connection. IPv4 addresses are never mapped to IPv6.
type connection struct{ client, server netip.AddrPort }

func endpoint(addr net.Addr) netip.AddrPort {
	tcp, _ := addr.(*net.TCPAddr) // nil gives the zero value, which no socket has
	end := tcp.AddrPort()
	return netip.AddrPortFrom(end.Addr().Unmap().WithZone(""), end.Port())
}

func nameOf(uid int) string {
	id := strconv.Itoa(uid)

	account, err := user.LookupId(id)
	if err != nil {
		return "uid " + id
	}
	return account.Username
}
