package jetstream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nuid"
)

const (
	// consumerBuffer is how many received messages may wait for deliver. The
	// server sends up to 32 MiB ahead, which is this many commits of 512 bytes.
	// The client drops what does not fit, and Follow reads it again.
	consumerBuffer = 1 << 16
	// heartbeatMin is the shortest interval that a server accepts for heartbeats.
	heartbeatMin = 100 * time.Millisecond
	// consumerIdle is when the server deletes a consumer that has no subscriber.
	consumerIdle = 5 * time.Second
)

// errConsumer ends a round of following: the server has ended the consumer.
var errConsumer = errors.New("the server ended the consumer")

// consumerRequest asks for a consumer. The client library cannot: it knows no direct ones.
type consumerRequest struct {
	Stream string         `json:"stream_name"`
	Config consumerConfig `json:"config"`
}

type consumerConfig struct {
	Name              string `json:"name"`
	DeliverSubject    string `json:"deliver_subject"`
	DeliverPolicy     string `json:"deliver_policy"`
	OptStartSeq       uint64 `json:"opt_start_seq"`
	AckPolicy         string `json:"ack_policy"`
	ReplayPolicy      string `json:"replay_policy"`
	FlowControl       bool   `json:"flow_control"`
	Heartbeat         int64  `json:"idle_heartbeat"`
	InactiveThreshold int64  `json:"inactive_threshold"`
	Replicas          int    `json:"num_replicas"`
	MemoryStorage     bool   `json:"mem_storage"`
	Direct            bool   `json:"direct"`
}

// createConsumer has the server send all messages from the next one on to inbox.
//
// The consumer is a direct one, as servers use among themselves for mirrors: the
// stream's leader creates it alone, and it ends with that leader. The leader of
// JetStream places all others, and after a failover it cannot for seconds. The
// name makes a repeated request harmless.
func (f *follower) createConsumer(ctx context.Context, inbox string) error {
	l := f.log
	ctx, cancel := f.limit(ctx)
	defer cancel()
	name := nuid.Next()
	err := l.ask(ctx, "$JS.API.CONSUMER.CREATE."+l.stream+"."+name, consumerRequest{l.stream, consumerConfig{
		Name: name, DeliverSubject: inbox, DeliverPolicy: "by_start_sequence", OptStartSeq: f.next,
		AckPolicy: "none", ReplayPolicy: "instant", FlowControl: true, Heartbeat: int64(l.cfg.Heartbeat),
		InactiveThreshold: int64(consumerIdle), Replicas: 1, MemoryStorage: true, Direct: true,
	}}, new(answer))
	if err != nil {
		return fmt.Errorf("create a consumer: %w", err)
	}
	return nil
}

// isStatus tells a heartbeat or flow control from a message of the stream.
func isStatus(m *nats.Msg) bool { return len(m.Data) == 0 && m.Header.Get("Status") != "" }

// status answers flow control. The server asks whether its messages were handled, and
// sends no more while its window is full. If the answer is lost, it asks again in a heartbeat.
func (l *Log) status(m *nats.Msg) error {
	if code := m.Header.Get("Status"); code != "100" {
		return fmt.Errorf("%w: %s %s", errConsumer, code, m.Header.Get("Description"))
	}
	answer := m.Reply
	if answer == "" {
		answer = m.Header.Get("Nats-Consumer-Stalled")
	}
	if answer == "" {
		return nil
	}
	return l.nc.Publish(answer, nil)
}
