package broker

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"

	"github.com/nats-io/nats-server/v2/server"
)

// The flags that set the addresses of a server. Errors name them.
const (
	FlagClients = "--nats-addr"
	FlagRoutes  = "--cluster-addr"
)

// splitAddr splits host:port. It returns port 0 as the server's value for any free port.
func splitAddr(addr string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(addr)
	if err == nil {
		port, err = strconv.Atoi(text)
	}
	if err != nil {
		return "", 0, fmt.Errorf("nats address %q is not host:port: %w", addr, err)
	}
	if port == 0 {
		port = server.RANDOM_PORT
	}
	return host, port, nil
}

// URL returns the URL of a port for clients.
func URL(addr string, withTLS bool) string {
	if withTLS {
		return "tls://" + addr
	}
	return "nats://" + addr
}

// CheckPort returns an error if a server cannot listen on addr. The error names flag, which set the address.
func CheckPort(addr, flag string) error {
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		return listenError(addr, flag, err)
	}
	return listener.Close()
}

func listenError(addr, flag string, err error) error {
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("nats address %s is taken: stop the other program or choose another with %s", addr, flag)
	}
	return fmt.Errorf("cannot listen on nats address %s: %w; choose another with %s", addr, err, flag)
}
