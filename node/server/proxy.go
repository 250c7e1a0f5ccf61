package server

import (
	"fmt"
	"net/netip"
)

// trustedProxies returns the networks of Config.TrustedProxies. A single address is a network of one.
func (c Config) trustedProxies() ([]netip.Prefix, error) {
	var networks []netip.Prefix
	for _, text := range c.TrustedProxies {
		network, err := netip.ParsePrefix(text)
		if addr, addrErr := netip.ParseAddr(text); addrErr == nil {
			network, err = addr.Unmap().Prefix(addr.Unmap().BitLen())
		}
		if err != nil || network.Addr().Is4In6() {
			return nil, fmt.Errorf("--trusted-proxy %q is not an IP address or a network: give one without a port, such as 10.0.0.9 or 10.0.0.0/24", text)
		}

		networks = append(networks, network)
	}
	return networks, nil
}
