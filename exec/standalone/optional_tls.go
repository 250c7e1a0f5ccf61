package standalone

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"encoding/json/v2"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/nats-io/nats.go"
)

// greetingBytesMax bounds the first line of a server, which lists the addresses of its cluster.
const greetingBytesMax = 64 << 10

// optionalTLS is a dialer that uses TLS whenever the server demands it. nats.go has no such option: with a TLS
// configuration, it refuses a server without TLS.
type optionalTLS struct{ config *tls.Config }

// SkipTLSHandshake tells nats.go that Dial does the handshake.
func (optionalTLS) SkipTLSHandshake() bool { return true }

// Dial implements nats.CustomDialer.
func (d optionalTLS) Dial(network, address string) (net.Conn, error) {
	dialer := net.Dialer{Timeout: dialMax}
	conn, err := dialer.Dial(network, address)
	if err != nil {
		return nil, err
	}

	secured, err := d.secure(conn)
	if err != nil {
		_ = conn.Close() // the first error says more
		return nil, err
	}
	return secured, nil
}

// secure reads the server's greeting, which comes before TLS, and does the handshake if the greeting demands it.
func (d optionalTLS) secure(conn net.Conn) (net.Conn, error) {
	_ = conn.SetDeadline(time.Now().Add(dialMax)) // nats.go sets its own deadline next

	var seen bytes.Buffer
	greeting, err := bufio.NewReaderSize(io.TeeReader(conn, &seen), greetingBytesMax).ReadSlice('\n')
	if err != nil {
		return nil, err
	}

	var info nats.ServerInfo
	_ = json.Unmarshal(bytes.TrimPrefix(greeting, []byte("INFO")), &info) // nats.go reports a wrong greeting

	if info.TLSRequired {
		client := tls.Client(conn, d.config)
		if err := client.Handshake(); err != nil {
			return nil, fmt.Errorf("%w: %w", nats.ErrTLS, err)
		}
		conn = client
	}
	return greetedConn{Conn: conn, reader: io.MultiReader(&seen, conn)}, nil
}

// greetedConn is a connection that returns the server's greeting once more, for nats.go.
type greetedConn struct {
	net.Conn
	reader io.Reader
}

func (c greetedConn) Read(p []byte) (int, error) { return c.reader.Read(p) }
