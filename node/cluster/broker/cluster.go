package broker

import (
	"crypto/tls"
	"net"
	"net/url"
	"strconv"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/clock"
)

// Cluster makes a server one of several. It makes no difference to which one a client connects:
// accounts, permissions and streams are the same.
type Cluster struct {
	// Addr is host:port at which the servers connect to each other. Required.
	Addr string
	// Advertise is the host at which other servers and clients reach this one, at the ports of its
	// listeners. Defaults to the host of each listener.
	Advertise string
	// Members are the addresses of all servers of the cluster, also of this one. JetStream takes
	// their number as the size of its group. Required.
	Members []string
	// Password is what the servers of the cluster show each other. Required.
	Password string
	// TLS is for both ends of the routes, which then speak TLS only. Defaults to none.
	TLS *tls.Config
	// Joining makes the server use the streams of the others, and store none until Streams.Keep is
	// called. So the cluster loses no replica if the start of the node fails. Defaults to false.
	Joining bool
}

const (
	// clusterName is the same for all clusters. The password tells them apart.
	clusterName = "belfry"
	clusterUser = "belfry"
)

func applyCluster(c *Cluster, opts *server.Options) error {
	host, port, err := splitAddr(c.Addr)
	if err != nil {
		return err
	}
	opts.Cluster = server.ClusterOpts{
		Name: clusterName, Host: host, Port: port,
		Username: clusterUser, Password: c.Password,
		TLSConfig: c.TLS, TLSTimeout: handshakeTimeout.Seconds(),
		PingInterval: clock.RoutePing, MaxPingsOut: clock.RoutePingsMax,
	}
	if c.Advertise != "" {
		opts.Cluster.Advertise = net.JoinHostPort(c.Advertise, strconv.Itoa(port))
		opts.ClientAdvertise = net.JoinHostPort(c.Advertise, strconv.Itoa(opts.Port))
	}
	for _, member := range c.Members {
		opts.Routes = append(opts.Routes, &url.URL{Scheme: "nats", Host: member, User: url.UserPassword(clusterUser, c.Password)})
	}
	return nil
}
