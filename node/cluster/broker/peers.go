package broker

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

const (
	// peerTimeout bounds one request to the servers. While they elect a leader, none answers.
	peerTimeout = 2 * time.Second
	// listTimeout is longer than the 4 s for which a server waits for consumers that do not answer.
	listTimeout = 6 * time.Second
	// The servers make the id of each server from its name. A server that has stopped can only be named by its id.
	peerIDBytes = 8
	peerDigits  = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
)

// Peers are the servers that store the streams together, with JetStream. A single server has none.
type Peers struct {
	server serverHandle
	local  *local
}

// peerID returns the id of the server with this name.
func peerID(name string) string {
	sum := sha256.Sum256([]byte(name))
	id := sum[:peerIDBytes]
	for i := range id {
		id[i] = peerDigits[int(id[i])%len(peerDigits)]
	}
	return string(id)
}

// Connected returns the names of the servers to which this one has connections.
func (p *Peers) Connected() (names []string) {
	routes, err := serverOf(p.server).Routez(nil)
	if err != nil {
		return nil
	}
	for _, route := range routes.Routes {
		names = append(names, route.RemoteName)
	}
	return names
}

// Leader returns the name of the server that leads JetStream, as far as this one knows. It returns ""
// if no leader is known, and on a single server.
func (p *Peers) Leader() string {
	info, err := serverOf(p.server).Jsz(nil)
	if err != nil || info.Meta == nil {
		return ""
	}
	return info.Meta.Leader
}

// Evacuate moves the replicas of streams from the named server to others, and returns when that has begun. It may be
// repeated, and the server may be dead.
func (p *Peers) Evacuate(ctx context.Context, name string, streams []string) error {
	err := p.askAbout(ctx, server.JSApiEvacuateServer, name)
	for _, stream := range streams {
		if err == nil {
			err = p.deleteLostConsumers(ctx, stream)
		}
	}
	return err
}

// deleteLostConsumers deletes the consumers whose server does not answer. A stream moves only after its consumers, and these
// never do. The nodes that used them make new ones.
func (p *Peers) deleteLostConsumers(ctx context.Context, stream string) error {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	conn, err := p.local.connect("consumers", userNode)
	if err != nil {
		return err
	}
	defer conn.Close()
	var list server.JSApiConsumerListResponse
	reply, err := conn.RequestWithContext(ctx, fmt.Sprintf(server.JSApiConsumerListT, stream), nil)
	if err == nil {
		err = json.Unmarshal(reply.Data, &list)
	}
	for _, name := range list.Missing {
		if err == nil {
			_, err = conn.RequestWithContext(ctx, fmt.Sprintf(server.JSApiConsumerDeleteT, stream, name), nil) // the next list shows a refusal
		}
	}
	if err != nil {
		return fmt.Errorf("delete the lost consumers of stream %s: %w", stream, err)
	}
	return nil
}

// RemovePeer permanently removes the named server from JetStream. The server loses its vote and, if it is
// running, closes its streams. Evacuate it first. RemovePeer may be repeated, and the server may be dead.
func (p *Peers) RemovePeer(ctx context.Context, name string) error {
	if p.Leader() == name {
		if err := p.ask(ctx, server.JSApiLeaderStepDown, nil); err != nil {
			return fmt.Errorf("transfer the leadership of nats server %s: %w", name, err)
		}
	}
	return p.askAbout(ctx, server.JSApiRemoveServer, name)
}

// HasPeer tells whether the named server belongs to the servers of JetStream.
func (p *Peers) HasPeer(name string) bool {
	info, err := serverOf(p.server).Jsz(nil)
	if err != nil || info.Meta == nil {
		return false
	}
	for _, peer := range info.Meta.Replicas {
		if peer.Peer == peerID(name) {
			return true
		}
	}
	return info.Meta.Leader == name
}

// askAbout sends the leader of the servers a request about one of them. If that one is no longer a member,
// there is nothing to do, and askAbout returns nil.
func (p *Peers) askAbout(ctx context.Context, subject, name string) error {
	body, err := json.Marshal(map[string]string{"peer_id": peerID(name)})
	if err == nil {
		err = p.ask(ctx, subject, body)
	}
	if answer := new(server.ApiError); errors.As(err, &answer) && answer.ErrCode == uint16(server.JSClusterServerNotMemberErr) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("ask the nats servers about %s: %w", name, err)
	}
	return nil
}

// ask sends a request to the servers, with the rights of an administrator.
func (p *Peers) ask(ctx context.Context, subject string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	system, err := p.local.connect("system", userSystem)
	if err != nil {
		return err
	}
	defer system.Close()
	reply, err := system.RequestWithContext(ctx, subject, body)
	if err != nil {
		return err
	}
	var answer server.ApiResponse
	if err := json.Unmarshal(reply.Data, &answer); err != nil {
		return err
	}
	if answer.Error != nil {
		return answer.Error
	}
	return nil
}
