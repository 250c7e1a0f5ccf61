package goclient

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/natstest"
)

// belfry is a NATS server on which the test answers the requests of clients.
type belfry struct {
	t        *testing.T
	nats     *server.Server
	mu       sync.Mutex
	received []*nats.Msg
	answer   func(n int, msg *nats.Msg) *nats.Msg
}

// inBubble runs a test in a synctest bubble, with a belfry. answer returns the reply to request n, which counts from
// 0, or nil for no reply. If answer itself is nil, the server has no node that could answer.
func inBubble(t *testing.T, answer func(n int, msg *nats.Msg) *nats.Msg, test func(*testing.T, *belfry)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, start(t, answer)) })
}

// start starts a belfry. See inBubble for answer.
func start(t *testing.T, answer func(n int, msg *nats.Msg) *nats.Msg) *belfry {
	t.Helper()
	b := &belfry{t: t, answer: answer}
	b.nats = natstest.Start(t, server.Options{DontListen: true})
	if answer == nil {
		return b
	}
	nc := b.connect()
	t.Cleanup(nc.Close)
	if _, err := nc.Subscribe("belfry.api.>", b.serve); err != nil {
		t.Fatal(err)
	}
	// Flush would take its timer from a pool that outlives the bubble.
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if err := nc.FlushWithContext(ctx); err != nil {
		t.Fatal(err)
	}
	return b
}

func (b *belfry) connect() *nats.Conn {
	b.t.Helper()
	nc, err := nats.Connect("", nats.InProcessServer(b.nats))
	if err != nil {
		b.t.Fatal(err)
	}
	return nc
}

func (b *belfry) serve(msg *nats.Msg) {
	b.mu.Lock()
	n := len(b.received)
	b.received = append(b.received, msg)
	b.mu.Unlock()
	if reply := b.answer(n, msg); reply != nil {
		_ = msg.RespondMsg(reply) // if this fails, the test sees that the answer is missing
	}
}

// client returns a new client of the user ann.
func (b *belfry) client(options ...nats.Option) *client.Client {
	b.t.Helper()
	c, err := client.Connect(b.t.Context(), client.Config{
		User: "ann", Options: append([]nats.Option{nats.InProcessServer(b.nats)}, options...),
	})
	if err != nil {
		b.t.Fatal(err)
	}
	return c
}

// requests returns the received requests, in order.
func (b *belfry) requests() []*nats.Msg {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.received)
}

// ids returns the request ids of the received requests, in order.
func (b *belfry) ids() []string {
	var ids []string
	for _, msg := range b.requests() {
		ids = append(ids, msg.Header.Get(api.HeaderRequestID))
	}
	return ids
}

// success is the reply to a request that has succeeded.
func success(body string) *nats.Msg {
	return &nats.Msg{Data: []byte(body)}
}

// failure is the reply to a request that has failed.
func failure(code, status, body string) *nats.Msg {
	return &nats.Msg{
		Header: nats.Header{api.HeaderError: {code}, api.HeaderErrorCode: {status}},
		Data:   []byte(body),
	}
}
