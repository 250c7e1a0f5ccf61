package broker

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	// connectTimeout is long, because the server may be recovering a large store.
	connectTimeout = 10 * time.Second
	// reconnectPause is short, because the server is in this process.
	reconnectPause = 50 * time.Millisecond
)

// errReopening is the error of a new connection during Streams.Reopen.
var errReopening = errors.New("the streams are being reopened")

// local has the connections from this process to its server.
type local struct {
	server     serverHandle
	identities map[string]identity // by user
	pingEvery  time.Duration
	log        *slog.Logger
	open       connections
	reopening  atomic.Bool // Streams.Reopen has closed the streams for a moment
}

func (l *local) connect(name, user string) (*nats.Conn, error) {
	nc, err := l.open.connect("", name, l.identities[user].inbox, l.log,
		nats.InProcessServer(l), nats.UserInfo(user, ""),
		nats.Timeout(connectTimeout), nats.ReconnectWait(reconnectPause), nats.PingInterval(l.pingEvery))
	if err != nil {
		return nil, fmt.Errorf("connect %s to the nats server in this process: %w", name, err)
	}
	return nc, nil
}

// InProcessConn implements nats.InProcessConnProvider. It refuses connections during Streams.Reopen.
func (l *local) InProcessConn() (net.Conn, error) {
	if l.reopening.Load() {
		return nil, errReopening
	}
	return serverOf(l.server).InProcessConn()
}
