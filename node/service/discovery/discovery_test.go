package discovery_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/belfryhq/belfry/node/service/discovery"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// ask decodes a response as the tools of NATS do.
func ask[T any](t *testing.T, conn *nats.Conn, subject string) (response T) {
	t.Helper()
	m, err := conn.Request(subject, nil, wait.Timeout)
	if err == nil {
		err = json.Unmarshal(m.Data, &response)
	}
	if err != nil {
		t.Fatalf("%s: %v", subject, err)
	}
	return response
}

func TestARequestCountsUntilItsResponse(t *testing.T) {
	conn := natstest.Connect(t, natstest.Start(t, server.Options{}))
	pending := make(chan func(string), 2)
	service, err := discovery.Start(discovery.Config{Conn: conn, Name: "shop", Version: "1.0.0"}, []discovery.Endpoint{
		{Name: "pay", Subject: "shop.pay", QueueGroup: "q", Handle: func(_ *nats.Msg, done func(string)) { pending <- done }},
	})
	if err != nil {
		t.Fatal(err)
	}

	id := ask[micro.Ping](t, conn, "$SRV.PING").ID
	if info := ask[micro.Info](t, conn, "$SRV.INFO.shop"); info.ID != id || len(info.Endpoints) != 1 || info.Endpoints[0].Subject != "shop.pay" {
		t.Errorf("got %+v, want the endpoint of instance %s", info, id)
	}

	var least time.Duration
	for _, failure := range []string{"404", ""} {
		if err := conn.Publish("shop.pay", nil); err != nil {
			t.Fatal(err)
		}

		done := <-pending
		begun := time.Now()
		ask[micro.Ping](t, conn, "$SRV.PING.shop") // takes some time after the handler has returned
		least += time.Since(begun)
		done(failure)
	}

	got := ask[micro.Stats](t, conn, "$SRV.STATS.shop."+id).Endpoints[0]
	if got.NumRequests != 2 || got.NumErrors != 1 || got.LastError != "404" || got.ProcessingTime < least || got.AverageProcessingTime != got.ProcessingTime/2 {
		t.Errorf("got %+v, want two requests, one error, and at least %v", got, least)
	}

	if err := service.Stop(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the subscriptions have ended", func() bool { return conn.NumSubscriptions() == 1 }) // the inbox
}
