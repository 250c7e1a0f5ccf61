package server

import (
	"net"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/auth/localuser"
)

// peerCheck returns the check that each listener applies to a connection without a credential. It is nil if the node
// admits all such connections, or none.
func (n *Node) peerCheck() func(local, remote net.Addr) error {
	if n.closed() || n.cfg.Insecure || n.cfg.AllowLocalUsers || !localuser.Supported() {
		return nil
	}
	return localuser.Guard{IsWorker: python.IsWorkerUser}.Admit
}
