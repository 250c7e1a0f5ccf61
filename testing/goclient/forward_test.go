package goclient

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// Forward sends the body unchanged. Each browser tab has a connection of its own, so that nodes can tell them apart.
func TestForwardUsesAConnectionForEachCaller(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success(`{"id":"sci_1"}`) }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		const body = `{ "name" : "x", "name" : 1, `
		for _, from := range []string{"tab1", "tab1", "tab2"} {
			answer, err := c.Forward(client.WithRequestID(t.Context(), "mine"), from, "item", "create", []byte(body))
			if err != nil || string(answer) != `{"id":"sci_1"}` {
				t.Fatalf("Forward returns %s, %v, want the answer unchanged", answer, err)
			}
		}
		var connections []string
		for _, m := range b.requests() {
			if string(m.Data) != body || m.Header.Get(api.HeaderRequestID) != "mine" || m.Subject != "belfry.api.ann.item.create" {
				t.Errorf("%s was sent to %s with %v, want the request unchanged", m.Data, m.Subject, m.Header)
			}
			connections = append(connections, m.Reply[:strings.LastIndexByte(m.Reply, '.')])
		}
		if connections[0] != connections[1] || connections[0] == connections[2] {
			t.Errorf("the replies go to the connections %v, want the same for tab1 and another for tab2", connections)
		}
	})
}

// Forward does not time out before the wait in the request is over. When the browser disconnects, Forward stops
// waiting, and the node can see that.
func TestForwardWaitsAsLongAsTheRequestSays(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return nil }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		started, disconnected := time.Now(), errors.New("the browser has disconnected")
		ctx, cancel := context.WithCancelCause(t.Context())
		time.AfterFunc(100*time.Second, func() { cancel(disconnected) })
		_, err := c.Forward(ctx, "tab", "run", "get", []byte(`{"id":"run_1","wait":"2m"}`))
		if took := time.Since(started); !errors.Is(err, disconnected) || took != 100*time.Second || len(b.requests()) != 1 {
			t.Errorf("%d requests were sent in %v, error %v, want one in 100s, ended by the browser", len(b.requests()), took, err)
		}
		synctest.Wait()
		if b.nats.GlobalAccount().SubscriptionInterest(b.requests()[0].Reply) {
			t.Error("the client still waits for the reply after the browser has disconnected")
		}
	})
}

func TestForwardWithoutANodeIsUnavailable(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		_, err := c.Forward(t.Context(), "tab", "item", "list", []byte(`{}`))
		if got := refusal(t, err); got.Code != api.Unavailable {
			t.Errorf("error %+v, want %s", got, api.Unavailable)
		}
	})
}

func TestForwardEndsWhenItsConnectionCloses(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return nil }, func(t *testing.T, b *belfry) {
		c := b.client()
		time.AfterFunc(time.Second, func() { c.Close() })

		started := time.Now()
		_, err := c.Forward(t.Context(), "tab", "run", "get", []byte(`{"id":"run_1","wait":"2m"}`))
		if took := time.Since(started); err == nil || took > time.Minute {
			t.Errorf("got the error %v after %v, want one before the wait is over", err, took)
		}
	})
}
