package broker

import (
	"net"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// natsServer is what a Broker uses of server.Server. It hides that type from the packages that import this one, because
// each of them would compile the server's generic types again. Its Account, Options and Connz lead to them too.
type natsServer interface {
	SetLoggerV2(logger server.Logger, debug, trace, traceSystem bool)
	Start()
	ReadyForConnections(timeout time.Duration) bool
	Shutdown()
	WaitForShutdown()

	Addr() net.Addr
	InProcessConn() (net.Conn, error)
	DisconnectClientByID(id uint64) error

	Routez(*server.RoutezOptions) (*server.Routez, error)
	Jsz(*server.JSzOptions) (*server.JSInfo, error)
	Raftz(*server.RaftzOptions) *server.RaftzStatus

	EnableJetStream(*server.JetStreamConfig) error
	ShutdownJetStream() error
	JetStreamEnabled() bool
	JetStreamIsLeader() bool
	JetStreamIsCurrent() bool
	JetStreamIsStreamCurrent(account, stream string) bool
	JetStreamSnapshotStream(account, stream string) error
	JetStreamStepdownStream(account, stream string) error
}

// serverOf is for calls that natsServer cannot have. As a method of Broker, it would show the type to importers.
func serverOf(b *Broker) *server.Server { return b.server.(*server.Server) }

// natsAccount is what a Broker uses of server.Account.
type natsAccount interface {
	AddMapping(from, to string) error
	RemoveMapping(from string) bool
	SubscriptionInterest(subject string) bool
}
