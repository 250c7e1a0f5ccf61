package broker

import (
	"fmt"

	"github.com/nats-io/nats-server/v2/server"
)

// Replica is the state of a running server's replica of a stream.
type Replica struct {
	// Exists says that the server has a replica. In a cluster of five, some servers have none.
	Exists bool
	// Whole says that no message is missing between the first and the last one.
	Whole bool
	// Current says that the replica has everything that its leader has, and that the server has caught
	// up with JetStream's leader.
	Current bool
	LastSeq uint64
	// Group is the Raft group of the stream, and Entry the last entry that is committed on this server.
	Group string
	Entry uint64
	// Held is the last entry that this server has, committed or not.
	Held uint64
}

// Replica returns the state of this server's replica of a stream. Messages of that stream must never be
// deleted. It asks no other server.
func (s *Streams) Replica(name string) (Replica, error) {
	r := Replica{Whole: true, Current: serverOf(s.server).JetStreamIsCurrent()}
	stream, exists, err := findStream(s, name)
	if err != nil || !exists {
		return r, err
	}
	state := stream.State
	r.Exists, r.LastSeq, r.Group = true, state.LastSeq, stream.RaftGroup
	r.Whole = state.Msgs == 0 || state.NumDeleted == 0 && state.Msgs == state.LastSeq+1-state.FirstSeq
	r.Current = r.Current && r.Whole && serverOf(s.server).JetStreamIsStreamCurrent(accountNode, name)
	if status := serverOf(s.server).Raftz(&server.RaftzOptions{AccountFilter: accountNode, GroupFilter: r.Group}); status != nil && r.Group != "" {
		for _, groups := range *status {
			r.Entry, r.Held = groups[r.Group].Committed, groups[r.Group].PIndex
		}
	}
	return r, nil
}

// findStream returns what this server knows about a stream.
func findStream(s *Streams, name string) (found server.StreamDetail, exists bool, err error) {
	info, err := serverOf(s.server).Jsz(&server.JSzOptions{Account: accountNode, Streams: true, RaftGroups: true})
	if err != nil {
		return found, false, fmt.Errorf("read the state of this server's copy of %s: %w", name, err)
	}
	for _, account := range info.AccountDetails {
		for _, stream := range account.Streams {
			if account.Name == accountNode && stream.Name == name {
				if stream.Cluster == nil {
					stream.Cluster = new(server.ClusterInfo) // a single server's
				}
				return stream, true, nil
			}
		}
	}
	return found, false, nil
}
