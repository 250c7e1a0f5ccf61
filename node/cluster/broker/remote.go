package broker

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// subjectPing reaches all servers. Each responds with its name.
const subjectPing = "$SYS.REQ.SERVER.PING.IDZ"

// RemoteClient is a caller or an executor in another process.
type RemoteClient struct {
	ID    uint64
	Since time.Time
	// Executor is the name of an executor, or "" for a caller.
	Executor string
	// Subjects are those of its subscriptions.
	Subjects []string
}

// RemoteClients lists the connections of other processes to this server.
func (b *Broker) RemoteClients() ([]RemoteClient, error) {
	all, err := serverOf(b.server).Connz(&server.ConnzOptions{Username: true, Subscriptions: true, Limit: server.DEFAULT_MAX_CONNECTIONS})
	if err != nil {
		return nil, fmt.Errorf("list the connections of the nats server: %w", err)
	}

	var remote []RemoteClient
	for _, conn := range all.Conns {
		if conn.IP == "" { // a pipe within this process
			continue
		}

		client := RemoteClient{ID: conn.Cid, Since: conn.Start, Subjects: conn.Subs}
		if conn.Account == accountExecutors {
			client.Executor = conn.Name
		}
		remote = append(remote, client)
	}
	return remote, nil
}

// Disconnect closes the connection of a RemoteClient without an error message, so the client reconnects.
func (b *Broker) Disconnect(id uint64) {
	_ = serverOf(b.server).DisconnectClientByID(id) // the connection may be closed already
}

// Ping asks all servers for their names, and calls answered for each, also for this one. It returns when answered returns
// true, or ctx ends. Unlike Connected, it notices at once that a route carries nothing.
func (p *Peers) Ping(ctx context.Context, answered func(name string) (enough bool)) error {
	system, err := p.local.connect("ping", userSystem)
	if err != nil {
		return err
	}
	defer system.Close()

	responses, err := system.SubscribeSync(system.NewInbox())
	if err != nil {
		return err
	}
	if err := system.PublishRequest(subjectPing, responses.Subject, nil); err != nil {
		return err
	}

	for {
		response, err := responses.NextMsgWithContext(ctx)
		if err != nil {
			return err
		}

		var id server.ServerID
		if json.Unmarshal(response.Data, &id) == nil && answered(id.Name) {
			return nil
		}
	}
}
