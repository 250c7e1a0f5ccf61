package web_test

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/client"
)

func (p *testServer) client() *client.Client {
	p.t.Helper()
	c, err := client.Connect(p.t.Context(), client.Config{URL: p.URL()})
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(c.Close)
	return c
}

func unavailableReply() *nats.Msg {
	return &nats.Msg{Header: nats.Header{api.HeaderErrorCode: {"503"}}, Data: []byte(`{"error":{"code":"unavailable","message":"no leader"}}`)}
}

func TestTheServerLeavesRetriesToTheGoClient(t *testing.T) {
	p := start(t)
	var attempts atomic.Int32
	p.reply = func(m *nats.Msg) {
		attempts.Add(1)
		m.RespondMsg(unavailableReply())
	}

	_, err := p.client().Ask(protocol.WithNoRetry(t.Context()), "item", "create", struct{}{})

	if !api.Is(err, api.Unavailable) || attempts.Load() != 1 {
		t.Errorf("got %v after %d attempts, want unavailable after one", err, attempts.Load())
	}
}

func TestALongWaitHasHeartbeats(t *testing.T) {
	for want, reply := range map[protocol.Kind]*nats.Msg{protocol.Result: {Data: []byte(`{"id":"run_1"}`)}, protocol.Failure: unavailableReply()} {
		p := startWith(t, time.Millisecond)
		waiting := make(chan *nats.Msg, 1)
		p.reply = func(m *nats.Msg) { waiting <- m }

		response := p.request(http.MethodPost, "/api/run/get", `{"wait":"30s"}`,
			"Content-Type", "application/json", "Accept", protocol.ContentType, protocol.HeaderNoRetry, "true")
		frame, err := protocol.ReadFrame(response.Body)
		if err != nil || frame.Kind != protocol.Data || response.Header.Get("X-Accel-Buffering") != "no" {
			t.Fatalf("got %q, %v and %v, want an unbuffered heartbeat", frame, err, response.Header)
		}

		(<-waiting).RespondMsg(reply)
		for err == nil && frame.Kind == protocol.Data {
			frame, err = protocol.ReadFrame(response.Body)
		}
		if err != nil || frame.Kind != want || string(frame.Payload) != string(reply.Data) {
			t.Errorf("got %q and %v, want %s", frame, err, reply.Data)
		}
	}
}

func TestARequestForAnotherPrefixIsRefused(t *testing.T) {
	_, err := start(t).client().WithPrefix("staging").Ask(t.Context(), "item", "create", struct{}{})

	if !api.Is(err, api.Invalid) || !strings.Contains(err.Error(), "staging") {
		t.Errorf("got %v, want an error that names the prefix", err)
	}
}

func TestABackupEndsWhenTheNodeStops(t *testing.T) {
	p := start(t)
	p.reply = func(m *nats.Msg) {
		// A node with an embedded server insists on an inbox. The client then waits there for chunks.
		if !strings.Contains(string(m.Data), "INBOX") {
			m.RespondMsg(&nats.Msg{Header: nats.Header{api.HeaderErrorCode: {"400"}}, Data: []byte(`{"error":{"code":"invalid","message":"no inbox"}}`)})
			return
		}

		m.Respond(m.Data)
		p.Close()
	}

	_, err := p.client().SaveStream(protocol.WithNoRetry(t.Context()), api.BackupEvents, io.Discard)

	if !api.Is(err, api.Unavailable) || !strings.Contains(err.Error(), "stops") {
		t.Errorf("got %v, want that the node stops", err)
	}
}
