package admin

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/cluster/generation"
	"github.com/belfryhq/belfry/node/storage/filestream"
)

// isReplaced tells whether a new node waits for the removal of the named one: see membership/replacement.go.
func (r *removals) isReplaced(name string) bool {
	for other := range r.cfg.Members.State().Members {
		if generation.Replaces(other, name) && !r.cfg.Members.HasVote(other) {
			return true
		}
	}
	return false
}

// awaitsReplacement tells whether the vote of a lost member is missing only until its replacement is ready. Five nodes
// would otherwise drop to three copies of each stream meanwhile.
func (a *Admin) awaitsReplacement() bool {
	for name := range a.cfg.Members.State().Members {
		if !generation.IsFirst(name) && !a.cfg.Members.HasVote(name) {
			return true
		}
	}
	return false
}

// dropServer removes the NATS server of a replaced node. Its copies are lost, so there is nothing to move. The servers
// make new ones when the replacement joins them. It returns what the removal waits for, or "".
func (r *removals) dropServer(ctx context.Context, name string) (waitsFor string, err error) {
	js, err := jetstream.New(r.cfg.Conn)
	if err != nil {
		return "", err
	}

	// A leader among the others has everything that was acknowledged.
	for _, streamName := range r.cfg.Streams {
		stream, err := js.Stream(ctx, streamName)
		if filestream.IsAbsent(streamName, err) {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("look where stream %s is: %w", streamName, err)
		}
		if on := stream.CachedInfo().Cluster; on == nil || on.Leader == "" || on.Leader == name {
			return "another node to lead stream " + streamName, nil
		}
	}

	return "", r.cfg.Broker.RemovePeer(ctx, name)
}
