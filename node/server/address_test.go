package server

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// memberConfig returns the config of a cluster member, with a change.
func memberConfig(change func(*Config)) Config {
	c := Config{DataDir: "data", Cluster: &ClusterConfig{Name: "n1", Join: []string{"127.0.0.2:7420", "127.0.0.3:7420"}}}
	change(&c)
	return c.WithDefaults()
}

// A config with an address that other nodes cannot call is refused in one line.
func TestAddressesAreChecked(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Config)
		want   string // "" for a valid config
	}{
		"all addresses for NATS":                              {func(c *Config) { c.NATSAddr, c.Insecure = "0.0.0.0:4222", true }, "--nats-addr 0.0.0.0:4222: others cannot call this address: say with --advertise"},
		"all IPv6 addresses for Raft":                         {func(c *Config) { c.RaftAddr, c.Insecure = "[::]:7420", true }, "--raft-addr [::]:7420: others cannot call this address: say with --advertise"},
		"all addresses for the cluster port, as a port alone": {func(c *Config) { c.Cluster.Addr, c.Insecure = ":6222", true }, "--cluster-addr :6222: others cannot call this address: say with --advertise"},
		"all addresses, with an advertised host": {func(c *Config) {
			c.NATSAddr, c.RaftAddr, c.HTTPAddr, c.Cluster.Addr = "0.0.0.0:4222", "0.0.0.0:7420", "0.0.0.0:8420", "0.0.0.0:6222"
			c.Advertise, c.Insecure = "n1.example.com", true
		}, ""},
		"another loopback address":             {func(c *Config) { c.Advertise = "127.0.1.1" }, ""},
		"localhost":                            {func(c *Config) { c.Advertise = "localhost" }, ""},
		"all addresses as the advertised host": {func(c *Config) { c.Advertise, c.Insecure = "0.0.0.0", true }, "others cannot call this address"},
		"an advertised host with a port":       {func(c *Config) { c.Advertise, c.Insecure = "10.0.0.1:4222", true }, "--advertise 10.0.0.1:4222: give a host without a port"},
		"a URL as the advertised host":         {func(c *Config) { c.Advertise, c.Insecure = "nats://10.0.0.1", true }, "give a host without a port"},
		"a member without a port":              {func(c *Config) { c.Cluster.Join = []string{"127.0.0.2"} }, "--join 127.0.0.2: an address is written host:port"},
		"an invalid port":                      {func(c *Config) { c.RaftAddr = "127.0.0.1:raft" }, "--raft-addr 127.0.0.1:raft: an address is written host:port"},
		"all addresses for a single node":      {func(c *Config) { c.HTTPAddr, c.Cluster = "0.0.0.0:8420", nil }, ""},
		"--login with --insecure":              {func(c *Config) { c.Login, c.Insecure = true, true }, "keep one"},
		"a certificate without its key":        {func(c *Config) { c.TLSCert = "cert.pem" }, "give both"},
		"more founders than addresses":         {func(c *Config) { c.Cluster.Expect = 5 }, "--bootstrap-expect 5, and --join names 2"},
		"--join names only this node":          {func(c *Config) { c.Advertise, c.Cluster.Join = "127.0.1.1", []string{"127.0.1.1:7420"} }, "--join names this node alone"},
	} {
		t.Run(name, func(t *testing.T) {
			err := memberConfig(test.change).Validate()
			if test.want == "" && err == nil {
				return
			}
			if err == nil || test.want == "" || !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("got error %v, want %q", err, test.want)
			}
		})
	}
}

// A single node may have any name behind a proxy.
func TestASingleNodeMayHaveANameBehindAProxy(t *testing.T) {
	for host, want := range map[string]string{
		"belfry.example.com": "", "belfry": "", "10.0.0.1": "",
		"https://belfry.example.com": "give a host without a port", "belfry.example.com:443": "give a host without a port",
	} {
		err := Config{DataDir: "data", Advertise: host}.WithDefaults().Validate()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("--advertise %s: got error %v, want %q", host, err, want)
		}
	}
}

// A node tells the others its advertised host. Its HTTP address stays as it is unless it listens on all addresses,
// since other nodes do not call it.
func TestMembersKnowTheAdvertisedHost(t *testing.T) {
	n := &Node{cfg: memberConfig(func(c *Config) { c.Advertise, c.Insecure = "fd00::1", true }), dir: &datadir.Dir{}}
	m := n.member()
	if m.Raft != "[fd00::1]:7420" || m.NATS != "nats://[fd00::1]:4222" || m.Cluster != "[fd00::1]:6222" || m.HTTP != "127.0.0.1:8420" {
		t.Errorf("got the member %+v, want the advertised host in all addresses but that of HTTP", m)
	}
	n.cfg.HTTPAddr = "0.0.0.0:8420"
	if m := n.member(); m.HTTP != "[fd00::1]:8420" {
		t.Errorf("got the HTTP address %s, want [fd00::1]:8420", m.HTTP)
	}
	n.key = clusterkey.New()
	if m := n.member(); m.HTTP != "https://[fd00::1]:8420" || m.NATS != "tls://[fd00::1]:4222" {
		t.Errorf("got the closed member %+v, want the schemes of TLS", m)
	}
}
