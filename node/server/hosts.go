package server

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// allowedHostPattern allows underscores, which the names of containers may have.
var allowedHostPattern = regexp.MustCompile(`^[\w-]{1,63}(\.[\w-]{1,63})*\.?$`)

func (c Config) validateAllowedHosts() error {
	for _, host := range c.AllowedHosts {
		if net.ParseIP(host) == nil && !allowedHostPattern.MatchString(host) {
			return fmt.Errorf("--allowed-host %q is not a host name: give each name in ASCII, without a scheme, port or wildcard, such as belfry.example.com", host)
		}
	}
	return nil
}

// ownHosts returns the hosts of the page that the operator has given.
func (c Config) ownHosts() []string {
	hosts := append([]string{c.Advertise}, c.AllowedHosts...)
	if u, err := url.Parse(c.URL); err == nil {
		hosts = append(hosts, u.Hostname())
	}
	if !isWildcard(c.HTTPAddr) {
		hosts = append(hosts, hostOf(c.HTTPAddr))
	}
	for i, host := range hosts {
		hosts[i] = strings.TrimSuffix(host, ".") // certificates name no root
	}
	return slices.DeleteFunc(hosts, func(host string) bool { return host == "" })
}

// certifiedHosts returns the hosts for which Belfry's own certificate is valid.
func (c Config) certifiedHosts() []string {
	hosts := append(c.ownHosts(), "localhost", "127.0.0.1", "::1")
	if !isWildcard(c.NATSAddr) {
		hosts = append(hosts, hostOf(c.NATSAddr))
	}
	if isWildcard(c.NATSAddr) || isWildcard(c.HTTPAddr) {
		hosts = append(hosts, machineHosts()...)
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// siteHost returns the host for links to an HTTP port that others can reach.
func (c Config) siteHost() string {
	if isWildcard(c.HTTPAddr) {
		return cmp.Or(c.Advertise, cmp.Or(machineHosts()...), "127.0.0.1")
	}
	return cmp.Or(c.Advertise, hostOf(c.HTTPAddr))
}

// machineHosts returns the IP addresses of this machine that others may reach.
func machineHosts() (hosts []string) {
	addrs, _ := net.InterfaceAddrs() // without them, the operator gives --advertise
	for _, addr := range addrs {
		if network, ok := addr.(*net.IPNet); ok && network.IP.IsGlobalUnicast() {
			hosts = append(hosts, network.IP.String())
		}
	}
	return hosts
}

func hostOf(addr string) string {
	host, _, _ := net.SplitHostPort(addr) // Validate reports an invalid address
	return host
}
