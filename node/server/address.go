package server

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/exec/credential"
)

var errWildcard = errors.New("others cannot call this address: say with --advertise under which host they reach this node")

// listener is an address at which the node listens, and the flag that sets it.
type listener struct{ flag, addr string }

func (c Config) listeners() []listener {
	all := []listener{{"--http-addr", c.HTTPAddr}, {"--raft-addr", c.RaftAddr}}
	if c.external() == nil {
		all = append([]listener{{"--nats-addr", c.NATSAddr}}, all...)
		if c.Cluster != nil {
			all = append(all, listener{"--cluster-addr", c.Cluster.Addr})
		}
	}
	return all
}

// reachable returns a flag with its value that involves other machines, or "". The --advertise of a single node does not
// count, because a proxy decides who reaches that.
func (c Config) reachable() string {
	if c.DontListen {
		return ""
	}
	for _, l := range c.listeners() {
		if isRemote(l.addr) {
			return l.flag + " " + l.addr
		}
	}
	if c.Cluster == nil {
		return ""
	}
	if isRemote(c.advertised(c.RaftAddr)) {
		return "--advertise " + c.Advertise
	}
	if i := slices.IndexFunc(c.Cluster.Join, isRemote); i >= 0 {
		return "--join " + c.Cluster.Join[i]
	}
	return ""
}

// validateAddresses checks that all listeners have different addresses, and that the other members can connect to them.
func (c Config) validateAddresses() error {
	used := map[string]string{}
	for _, a := range c.listeners() {
		if other := used[a.addr]; other != "" && !strings.HasSuffix(a.addr, ":0") {
			return fmt.Errorf("%s and %s are both %s: give each a port of its own", other, a.flag, a.addr)
		}
		used[a.addr] = a.flag
		err := validateListener(a.addr)
		if err == nil && c.Cluster != nil && a.flag != "--http-addr" && isWildcard(c.advertised(a.addr)) {
			err = errWildcard
		}
		if err != nil {
			return fmt.Errorf("%s %s: %w", a.flag, a.addr, err)
		}
	}
	if u, err := url.Parse(c.URL); c.URL != "" && (err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.RawQuery+u.Fragment != "") {
		return fmt.Errorf("--url %s: give the address of the web UI, such as https://belfry.example.com", c.URL)
	}
	return c.validateAdvertise()
}

// validateListener returns an error if addr is not host:port.
func validateListener(addr string) error {
	_, port, err := net.SplitHostPort(addr)
	if _, portErr := strconv.ParseUint(port, 10, 16); err != nil || portErr != nil {
		return errors.New("an address is written host:port, such as 127.0.0.1:4222")
	}
	return nil
}

// isRemote tells whether other machines may reach host:port.
func isRemote(addr string) bool { return !credential.IsLoopback(hostOf(addr)) }

// isWildcard tells whether an address stands for all addresses of the machine, as 0.0.0.0 does.
func isWildcard(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	ip := net.ParseIP(host)
	return err == nil && (host == "" || ip != nil && ip.IsUnspecified())
}

var hostPattern = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$`)

func (c Config) validateAdvertise() error {
	if c.Advertise != "" && net.ParseIP(c.Advertise) == nil && !hostPattern.MatchString(c.Advertise) {
		return fmt.Errorf("--advertise %s: give a host without a port, such as 10.0.0.1 or belfry.example.com", c.Advertise)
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
