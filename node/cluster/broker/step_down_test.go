package broker

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// After StepDown, other servers lead the stream and the JetStream cluster, so the server may stop.
func TestStepDownHandsLeadershipOver(t *testing.T) {
	brokers := threeBrokers(t, credential.Secret{})
	createReplicatedStream(t, must(brokers[0].NodeConn("node"))(t))
	const stream = "BELFRY_EVENTS"
	var leader *Broker
	// In turn, the leader of the stream steps down, and the leader of the JetStream cluster. One server may lead both.
	for range 3 {
		for _, leads := range []func(*Broker) bool{
			func(b *Broker) bool { return serverOf(b.server).JetStreamIsStreamLeader(accountNode, stream) },
			func(b *Broker) bool { return serverOf(b.server).JetStreamIsLeader() },
		} {
			wait.Until(t, "there is a leader", func() bool {
				n := slices.IndexFunc(brokers, leads)
				if n >= 0 {
					leader = brokers[n]
				}
				return n >= 0
			})
			ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
			err := leader.Streams.StepDown(ctx, stream, "NO_SUCH_STREAM")
			cancel()
			if err != nil {
				t.Fatal(err)
			}
			if serverOf(leader.server).JetStreamIsStreamLeader(accountNode, stream) || serverOf(leader.server).JetStreamIsLeader() {
				t.Errorf("%s still leads after StepDown", leader.cfg.Name)
			}
			if info, _, err := findStream(leader.Streams, stream); err != nil || info.Cluster.Leader == "" || info.Cluster.Leader == leader.cfg.Name {
				t.Errorf("got stream leader %q and error %v, want another leader than %s", info.Cluster.Leader, err, leader.cfg.Name)
			}
			if to := leader.Peers.Leader(); to == "" || to == leader.cfg.Name {
				t.Errorf("got JetStream leader %q, want another than %s", to, leader.cfg.Name)
			}
		}
	}
	// After StepDown the server may stop, and the others answer without an election.
	rest := slices.DeleteFunc(slices.Clone(brokers), func(b *Broker) bool { return b == leader })
	node := must(rest[0].NodeConn("node"))(t)
	before := leaderSince(t, node, stream)
	leader.Stop()
	if after := leaderSince(t, node, stream); !after.Equal(before) {
		t.Errorf("after the stop the stream has a leader since %s, want the one since %s", after, before)
	}
}

// leaderSince returns when the leader of a stream was elected.
func leaderSince(t *testing.T, node *nats.Conn, stream string) time.Time {
	t.Helper()
	var info server.StreamInfo
	wait.Until(t, "the leader of the stream answers", func() bool { // for a new stream, a follower may answer first
		if err := json.Unmarshal(requestUntilAnswered(t, node, "$JS.API.STREAM.INFO."+stream).Data, &info); err != nil {
			t.Fatal(err)
		}
		return info.Cluster != nil && info.Cluster.LeaderSince != nil
	})
	return *info.Cluster.LeaderSince
}

func TestStepDownOfASingleServerDoesNothing(t *testing.T) {
	b := start(t, nil)
	createStream(t, must(b.NodeConn("node"))(t))
	if err := b.Streams.StepDown(t.Context(), "BELFRY_EVENTS"); err != nil {
		t.Error(err)
	}
}

// StepDown waits for another server to take over. If all others have stopped, it returns when its context ends.
func TestStepDownEndsWithItsContext(t *testing.T) {
	setting.Long(t)
	brokers := threeBrokers(t, credential.Secret{})
	last := -1
	wait.Until(t, "there is a leader", func() bool {
		last = slices.IndexFunc(brokers, func(b *Broker) bool { return serverOf(b.server).JetStreamIsLeader() })
		return last >= 0
	})
	for n, b := range brokers {
		if n != last {
			b.Stop()
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := brokers[last].Streams.StepDown(ctx, "BELFRY_EVENTS"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("StepDown of the last server: got %v, want DeadlineExceeded", err)
	}
}
