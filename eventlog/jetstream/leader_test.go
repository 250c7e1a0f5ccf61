package jetstream

import (
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/testing/natstest"
)

// Info accepts the answer of a leader, also if the leader does not know its own name. It rejects that of a replica
// without a leader.
func TestInfoNeedsALeader(t *testing.T) {
	nc := natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true}))
	l := &Log{nc: nc, stream: "LED", cfg: Config{}.WithDefaults(), createdAs: identityOf(time.Time{}, nil)}
	const replicas = `"replicas":[{"name":"n2","active":1000},{"name":"n3","active":1000}]`
	for name, test := range map[string]struct {
		cluster string
		want    error
	}{
		"a leader":                {`"leader":"n1","leader_since":"2026-12-22T01:00:00Z",`, nil},
		"a leader without a name": {`"leader_since":"2026-12-22T01:00:00Z",`, nil},
		"no leader":               {"", ErrNoLeader},
	} {
		answer := []byte(`{"config":{"num_replicas":3},"state":{"messages":7,"first_seq":1,"last_seq":7},"cluster":{` + test.cluster + replicas + `}}`)
		sub, err := nc.Subscribe("$JS.API.STREAM.INFO.LED", func(m *nats.Msg) { _ = m.Respond(answer) })
		if err != nil {
			t.Fatal(err)
		}
		if info, err := l.Info(t.Context()); !errors.Is(err, test.want) || err == nil && info.LastSeq != 7 {
			t.Errorf("%s: got %+v and error %v, want error %v", name, info, err, test.want)
		}
		if err := sub.Unsubscribe(); err != nil {
			t.Fatal(err)
		}
	}
}

// A follower may answer in place of the leader, and lack acknowledged messages. Info then has the leader's last sequence.
func TestInfoOfAFollowerHasTheEndOfTheLeader(t *testing.T) {
	nc := natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true}))
	l := &Log{nc: nc, stream: "LED", cfg: Config{}.WithDefaults(), createdAs: identityOf(time.Time{}, nil)}
	for request, answer := range map[string]string{
		"INFO": `{"config":{"num_replicas":3},"state":{"messages":7,"first_seq":1,"last_seq":7},
			"cluster":{"leader":"n2","replicas":[{"name":"n2","active":1000},{"name":"n3"}]}}`,
		"MSG.GET": `{"message":{"seq":9}}`,
	} {
		if _, err := nc.Subscribe("$JS.API.STREAM."+request+".LED", func(m *nats.Msg) { _ = m.Respond([]byte(answer)) }); err != nil {
			t.Fatal(err)
		}
	}
	if info, err := l.Info(t.Context()); err != nil || info.LastSeq != 9 || info.Messages != 9 {
		t.Errorf("got %+v and error %v, want 9 messages up to sequence 9", info, err)
	}
}
