package jetstream

import (
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// A request to several replicas is sent again if no response comes. Either of the two may then get the response.
func TestARequestIsSentAgain(t *testing.T) {
	for name, answered := range map[string]int{"the first response is slow": 0, "the first request is lost": 1} {
		t.Run(name, func(t *testing.T) {
			nc := natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true}))
			l := &Log{nc: nc, replicas: 3}

			var requests []*nats.Msg
			_, err := nc.Subscribe("read", func(request *nats.Msg) {
				requests = append(requests, request)
				if len(requests) == 2 {
					_ = requests[answered].Respond([]byte("found"))
				}
			})
			if err != nil {
				t.Fatal(err)
			}

			response, err := l.request(wait.Context(t), "read", nil)
			if err != nil || string(response.Data) != "found" {
				t.Errorf("got %v, %v, want the response", response, err)
			}
		})
	}
}
