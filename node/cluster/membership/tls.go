package membership

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
)

const (
	// tlsByte is the first byte of a connection with TLS.
	tlsByte = 0x16
	// wrongMode is all that a port answers if only one of the two nodes has a cluster key. It is neither JSON nor TLS.
	wrongMode = "! only one of these nodes has a cluster key\n"
)

// The ways in which the cluster keys of two nodes differ.
var (
	errOtherKey = errors.New("the other node has another cluster key")
	errNoKey    = errors.New("the other node has no cluster key")
	errNeedsKey = errors.New("the other node has a cluster key, and this one has none")
)

// dial connects to the port of another node. With Config.TLS, that node has proven that it has the same key.
func (c Config) dial(ctx context.Context, addr string) (net.Conn, error) {
	if c.TLS == nil {
		return new(net.Dialer).DialContext(ctx, "tcp", addr)
	}
	conn, err := (&tls.Dialer{Config: c.TLS}).DialContext(ctx, "tcp", addr)
	if _, other := errors.AsType[*tls.CertificateVerificationError](err); other {
		return nil, c.keysDiffer(addr, errOtherKey)
	}
	if _, plain := errors.AsType[tls.RecordHeaderError](err); plain {
		return nil, c.keysDiffer(addr, errNoKey)
	}
	return conn, err
}

// keysDiffer logs why this node cannot talk to another, and returns that. Callers only count the node as silent, and try again.
func (c Config) keysDiffer(addr string, how error) error {
	c.Logger.Warn("this node cannot talk to another: give all nodes the same cluster.key, and restart them", "addr", addr, "error", how)
	return how
}

// secure returns the connection on which the port talks to a node, after the handshake if the port has TLS.
func (p *port) secure(conn net.Conn) (net.Conn, error) {
	if p.tls == nil {
		return conn, nil
	}
	secured := tls.Server(conn, p.tls)
	err := secured.Handshake()
	_, plain := errors.AsType[tls.RecordHeaderError](err)
	network, broken := errors.AsType[*net.OpError](err)
	switch {
	case err == nil:
		return secured, nil
	case plain:
		return nil, p.refuse(conn, errNoKey)
	case errors.Is(err, io.EOF), broken && network.Op != "remote error": // a health check, or a node that has stopped
		return nil, err
	}
	return nil, p.refuse(conn, errOtherKey)
}

// refuse tells the operators of both nodes that their keys differ.
func (p *port) refuse(conn net.Conn, how error) error {
	host, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
	p.logger.Warn("refused a connection to the Raft port: if it is from a node, give all nodes the same cluster.key, and restart them", "from", host, "error", how)
	_, _ = io.WriteString(conn, wrongMode)             // the other node may be gone
	_, _ = io.CopyN(io.Discard, conn, requestBytesMax) // unread bytes would reset the connection, and lose the answer
	return how
}
