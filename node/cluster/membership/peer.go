package membership

import (
	"errors"
	"io"
	"net"

	"github.com/belfryhq/belfry/node/api"
)

// wrongUser is all that a port answers to a process that Config.AdmitPeer refuses. Like wrongMode, it is neither JSON nor TLS.
const wrongUser = "? this node serves only its own system user: " + wrongUserRemedies + "\n"

const wrongUserRemedies = "give all nodes the same cluster.key, or start them with --allow-local-users"

var errWrongUser = errors.New("the other node serves only its own system user")

// checkPeer keeps other users from the port of a cluster without a key. The port hands out the secrets of routes and executors.
func (p *port) checkPeer(conn net.Conn) error {
	if p.admitPeer == nil {
		return nil
	}

	err := p.admitPeer(conn.LocalAddr(), conn.RemoteAddr())
	if !api.Is(err, api.Unauthorized) {
		return err
	}

	p.logger.Warn("refused another system user at the Raft port: if that is a node, " + wrongUserRemedies)
	_, _ = io.WriteString(conn, wrongUser)             // the other node may be gone
	_, _ = io.CopyN(io.Discard, conn, requestBytesMax) // unread bytes would reset the connection, and lose the answer
	return err
}

// usersDiffer logs why another node refuses this one, and returns that. Callers count the node as silent, and try again.
func (c Config) usersDiffer(addr string) error {
	c.Logger.Warn("another node refuses the system user of this one: "+wrongUserRemedies, "addr", addr)
	return errWrongUser
}
