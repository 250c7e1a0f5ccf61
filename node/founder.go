package node

import (
	"context"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/node/membership"
)

// waitFounderSecret waits until the member that brings the event stream has offered its secret of executors. So all
// members use that secret, and admit the executors that the founder had.
func waitFounderSecret(ctx context.Context, members *membership.Cluster, cfg Config) error {
	// This asks the leader, because this node's own state may not have the founder yet.
	stream, err := members.IntendStream(ctx, ulid.Make().String())
	if err != nil || stream.From == "" || stream.From == cfg.name() || stream.Phase == membership.PhaseCreated {
		return err
	}
	logFounder(stream, cfg)
	return waitState(ctx, members, hasExecutorSecret)
}

// waitFounder returns the event stream when the founder has moved all of it into the cluster.
func waitFounder(ctx context.Context, members *membership.Cluster, stream membership.Stream, cfg Config) (membership.Stream, error) {
	logFounder(stream, cfg)
	err := waitState(ctx, members, hasStream)
	return members.State().Stream, err
}

func logFounder(stream membership.Stream, cfg Config) {
	cfg.Logger.Info("waiting for the node that brings the event log: check that it runs, with --restore, --adopt or as belfry cluster init", "node", stream.From)
}
