package node

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

var (
	errNotLoopback = errors.New("this is not a loopback address, and Belfry has no login yet: put a reverse proxy in front of it (node/deploy/README.md), or reach the page through ssh -L 8420:127.0.0.1:8420 SERVER")
	errInsecure    = errors.New("this is not a loopback address, and Belfry has no security yet, so anybody who reaches it may do everything: use a loopback address, or say --insecure")
	errWildcard    = errors.New("others cannot call this address: say with --advertise under which host they reach this node")
)

// validateAddresses checks that all listeners have different addresses. Only an Insecure node may have addresses
// that other machines can reach. The other members must be able to connect to them.
func (c Config) validateAddresses() error {
	type address struct{ flag, addr string }
	addresses := []address{{"--http-addr", c.HTTPAddr}, {"--raft-addr", c.RaftAddr}}
	if c.external() == nil {
		addresses = append([]address{{"--nats-addr", c.NATSAddr}}, addresses...)
		if c.Cluster != nil {
			addresses = append(addresses, address{"--cluster-addr", c.Cluster.Addr})
		}
	}
	used := map[string]string{}
	for _, a := range addresses {
		if other := used[a.addr]; other != "" && !strings.HasSuffix(a.addr, ":0") {
			return fmt.Errorf("%s and %s are both %s: give each a port of its own", other, a.flag, a.addr)
		}
		used[a.addr] = a.flag
		err := c.validateListener(a.addr)
		if err == nil && c.Cluster != nil && a.flag != "--http-addr" && isWildcard(c.advertised(a.addr)) {
			err = errWildcard
		}
		if err != nil {
			return fmt.Errorf("%s %s: %w", a.flag, a.addr, err)
		}
	}
	if u, err := url.Parse(c.URL); c.URL != "" && (err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.RawQuery+u.Fragment != "") {
		return fmt.Errorf("--url %s: give the address of the web page, such as https://belfry.example.com", c.URL)
	}
	return c.validateAdvertise()
}

// validateListener returns an error if addr is not host:port. It also rejects addresses other than loopback,
// unless the node is an Insecure member of a cluster.
func (c Config) validateListener(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	_, portErr := strconv.ParseUint(port, 10, 16)
	switch {
	case err != nil || portErr != nil:
		return errors.New("an address is written host:port, such as 127.0.0.1:4222")
	case isLoopback(host):
		return nil
	case c.Cluster == nil:
		return errNotLoopback
	case !c.Cluster.Insecure:
		return errInsecure
	}
	return nil
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// isWildcard tells whether an address stands for all addresses of the machine, as 0.0.0.0 does.
func isWildcard(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	ip := net.ParseIP(host)
	return err == nil && (host == "" || ip != nil && ip.IsUnspecified())
}

var hostPattern = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$`)

func (c Config) validateAdvertise() error {
	switch {
	case c.Advertise == "":
		return nil
	case net.ParseIP(c.Advertise) == nil && !hostPattern.MatchString(c.Advertise):
		return fmt.Errorf("--advertise %s: give a host without a port, such as 10.0.0.1 or belfry.example.com", c.Advertise)
	case c.Cluster == nil: // it listens on loopback only, and a proxy decides who reaches it
		return nil
	case !isLoopback(c.Advertise) && !c.Cluster.Insecure:
		return fmt.Errorf("--advertise %s: %w", c.Advertise, errInsecure)
	}
	return nil
}

// advertised returns the address at which others reach the listener of addr.
func (c Config) advertised(addr string) string {
	if c.Cluster == nil || c.Advertise == "" {
		return addr
	}
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return addr // Validate reports it
	}
	return net.JoinHostPort(c.Advertise, port)
}

// advertisedHTTP returns the HTTP address that other members show. They do not connect to it, so it has the
// advertised host only in place of a wildcard.
func (c Config) advertisedHTTP() string {
	if isWildcard(c.HTTPAddr) {
		return c.advertised(c.HTTPAddr)
	}
	return c.HTTPAddr
}
