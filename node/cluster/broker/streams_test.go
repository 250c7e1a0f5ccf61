package broker

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A joining server uses the streams of the others, but counts for their majority only after Keep. So the others
// still tolerate the loss of one if it fails before.
func TestAJoiningServerCountsOnlyAfterKeep(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	brokers := threeBrokers(t, credential.Secret{})
	createReplicatedStream(t, must(brokers[0].NodeConn("node"))(t))
	addr := port.Free(t, 1)[0]
	fourth := start(t, func(c *Config) {
		c.Name = "n4"
		c.Cluster = &Cluster{Addr: addr, Members: append([]string{addr}, brokers[0].cfg.Cluster.Members...), Password: t.Name(), Joining: true}
	})
	js := must(jetstream.New(must(fourth.NodeConn("node"))(t)))(t)
	wait.Until(t, "n4 reads the stream of the others", func() bool {
		stream, err := js.Stream(t.Context(), "BELFRY_EVENTS")
		if err != nil {
			return false
		}
		consumer, err := stream.OrderedConsumer(t.Context(), jetstream.OrderedConsumerConfig{})
		if err != nil {
			return false
		}
		m, err := consumer.Next()
		return err == nil && string(m.Data()) == `["first"]`
	})
	wait.Until(t, "n4 stores a message", func() bool {
		_, err := js.Publish(t.Context(), "belfry.events.n4", []byte(`["second"]`), jetstream.WithMsgID("second"))
		return err == nil
	})
	if fourth.Streams.Stores() { // if so, the others would soon count it
		t.Error("n4 stores streams before Keep")
	}
	if err := fourth.Streams.Keep(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, b := range brokers {
		wait.Until(t, b.cfg.Name+" counts n4", func() bool { return b.Peers.HasPeer("n4") })
	}
	// n4 takes the place of n1, and gets the messages of the stream.
	wait.Until(t, "the copies of n1 move", func() bool { return brokers[2].Peers.Evacuate(t.Context(), "n1", nil) == nil })
	wait.Until(t, "n4 has a copy of the stream", func() bool {
		replica, err := fourth.Streams.Replica("BELFRY_EVENTS")
		return err == nil && replica.Whole && replica.LastSeq == 2
	})
}

// Nodes follow the output of runs with consumers that live on one server.
func TestAStreamLeavesADeadServerThatHadAConsumer(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	brokers := threeBrokers(t, credential.Secret{})
	conn := must(brokers[2].NodeConn("node"))(t)
	createReplicatedStream(t, conn)
	addr := port.Free(t, 1)[0]
	fourth := start(t, func(c *Config) {
		c.Name = "n4"
		c.Cluster = &Cluster{Addr: addr, Members: append([]string{addr}, brokers[0].cfg.Cluster.Members...), Password: t.Name(), Joining: true}
	})
	if err := fourth.Streams.Keep(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, b := range brokers {
		wait.Until(t, b.cfg.Name+" counts n4", func() bool { return b.Peers.HasPeer("n4") })
	}
	js := must(jetstream.New(conn))(t)
	wait.Until(t, "a consumer is on n1", func() bool {
		consumer, err := js.CreateConsumer(t.Context(), "BELFRY_EVENTS", jetstream.ConsumerConfig{Replicas: 1, MemoryStorage: true, InactiveThreshold: time.Hour})
		return err == nil && consumer.CachedInfo().Cluster.Leader == "n1"
	})
	brokers[0].Stop()
	wait.Until(t, "the stream has left n1", func() bool {
		if brokers[2].Peers.Evacuate(t.Context(), "n1", []string{"BELFRY_EVENTS"}) != nil {
			return false
		}
		ctx, cancel := context.WithTimeout(t.Context(), peerTimeout)
		defer cancel()
		stream, err := js.Stream(ctx, "BELFRY_EVENTS")
		if err != nil {
			return false
		}
		on := stream.CachedInfo().Cluster
		return on.Leader != "" && on.Leader != "n1" && !slices.ContainsFunc(on.Replicas, func(p *jetstream.PeerInfo) bool { return p.Name == "n1" })
	})
}
