package server

import (
	"context"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

// waitFounderSecret waits until the member that brings the event stream has offered its secret of executors. So all
// members use that secret, and admit the executors that the founder had. It returns the stream as the leader knows it.
func (s natsMember) waitFounderSecret(ctx context.Context) (membership.Stream, error) {
	// This asks the leader, because this node's own state may not have the founder yet.
	stream, err := s.members.IntendStream(ctx, ulid.Make().String())
	if err != nil || stream.From == "" || stream.From == s.cfg.name() || stream.Phase == membership.PhaseCreated {
		return stream, err
	}
	return stream, s.waits.founder(stream, func() error { return waitState(ctx, s.members, s.hasExecutorSecret) })
}

// waitFounder returns the event stream when the founder has moved all of it into the cluster.
func waitFounder(ctx context.Context, members *membership.Cluster, stream membership.Stream, waits waits) (membership.Stream, error) {
	err := waits.founder(stream, func() error { return waitState(ctx, members, hasStream) })
	return members.State().Stream, err
}

// founder runs a step that waits for the member that brings the event stream.
func (w waits) founder(stream membership.Stream, run func() error) error {
	return w.during("get the events", "node "+stream.From+" brings the events: it must run, with --restore, --adopt or as belfry cluster init, and its log tells how far it is", run)
}
