package node

import (
	"context"

	"github.com/nats-io/nats.go"

	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/broker"
	"github.com/belfryhq/belfry/node/membership"
)

// Founder is the first member of a new cluster, while a program moves an event stream into it. It does not answer callers.
// The other members wait until the program calls Members.StreamCreated.
//
// Deprecated: use InitCluster and Config.Restore.
type Founder struct {
	node *Node
	// NewFounder sets Members. StartNATS sets Conn, Broker and Stream.
	Members *membership.Cluster
	Conn    *nats.Conn
	Broker  *broker.Peers
	Stream  eventstream.Config
}

// NewFounder starts Raft and returns when the cluster has formed. stream is the id of the event stream that the
// member brings, and secret the content of the file with the secret of its executors. The returned context
// ends when the cluster removes the member. The caller stops the Founder, also after an error.
//
// Deprecated: use InitCluster and Config.Restore.
func NewFounder(ctx context.Context, cfg Config, stream string, secret []byte) (*Founder, context.Context, error) {
	n, err := New(cfg)
	f := &Founder{node: n}
	if err != nil {
		return f, ctx, err
	}

	if err := n.openDirectory(ctx); err != nil {
		return f, ctx, err
	}
	if err := n.prepareLogins(); err != nil {
		return f, ctx, err
	}
	if err := n.dir.Replace(credential.File, secret); err != nil {
		return f, ctx, err
	}

	n.foundersStream = stream
	ctx, err = n.startMembership(ctx)
	f.Members = n.members
	return f, ctx, err
}

// StartNATS starts the member's NATS server, and connects it with those of the other members.
func (f *Founder) StartNATS(ctx context.Context) error {
	n := f.node
	if err := n.startNATS(ctx); err != nil {
		return err
	}
	n.onStop(f.stepDownStreams)

	f.Conn = n.conn
	f.Broker = n.broker.Peers
	f.Stream = n.newEventStream().cfg
	return nil
}

func (f *Founder) stepDownStreams() {
	streams := f.node.broker.Streams
	if f.Members.Expulsion() != nil || !streams.Stores() {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), streamStepDownTimeout)
	defer cancel()
	stepDown(ctx, streams, f.node.cfg)
}

// Retry retries a step that needs a majority of the NATS servers, until it succeeds.
func (f *Founder) Retry(ctx context.Context, step string, try func() error) error {
	return f.node.waits.retry(ctx, step, try)
}

// Stop stops the member.
func (f *Founder) Stop(ctx context.Context) error { return f.node.Stop(ctx) }
