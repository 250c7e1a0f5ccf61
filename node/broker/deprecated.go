package broker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats-server/v2/server"
)

// Copy is the state of one server's copy of a stream.
//
// Deprecated: use membership.Cluster.Copies.
type Copy struct {
	Messages uint64
	LastSeq  uint64
}

// Copies asks all servers for the state of their own copy of a stream. It returns the responses that came in time, by the
// names of the servers.
//
// Deprecated: use membership.Cluster.Copies.
func (p *Peers) Copies(ctx context.Context, stream string) (map[string]Copy, error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()

	copies := map[string]Copy{}
	err := p.collectCopies(ctx, stream, copies)
	if err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("ask the nats servers for their copies of %s: %w", stream, err)
	}
	return copies, nil
}

func (p *Peers) collectCopies(ctx context.Context, stream string, copies map[string]Copy) error {
	system, err := p.local.connect("system", userSystem)
	if err != nil {
		return err
	}
	defer system.Close()

	responses, err := system.SubscribeSync(system.NewInbox())
	if err != nil {
		return err
	}
	request, err := json.Marshal(server.JSzOptions{Account: accountNode, Streams: true})
	if err != nil {
		return err
	}
	if err := system.PublishRequest("$SYS.REQ.SERVER.PING.JSZ", responses.Subject, request); err != nil {
		return err
	}

	others := slices.Compact(slices.Sorted(slices.Values(p.Connected())))
	for len(copies) < 1+len(others) {
		m, err := responses.NextMsgWithContext(ctx)
		if err != nil {
			return err
		}

		var response struct {
			Server server.ServerInfo `json:"server"`
			Data   server.JSInfo     `json:"data"`
		}
		if err := json.Unmarshal(m.Data, &response); err != nil {
			return err
		}
		copies[response.Server.Name] = copyIn(&response.Data, stream)
	}
	return nil
}

func copyIn(info *server.JSInfo, name string) Copy {
	for _, account := range info.AccountDetails {
		for _, stream := range account.Streams {
			if stream.Name == name {
				return Copy{Messages: stream.State.Msgs, LastSeq: stream.State.LastSeq}
			}
		}
	}
	return Copy{}
}
