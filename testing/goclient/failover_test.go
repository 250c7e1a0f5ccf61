package goclient

import (
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func TestOnlyAClientWithSeveralAddressesWaitsForAFailover(t *testing.T) {
	const one, two = "nats://n1:4222", "nats://n1:4222,nats://n2:4222"

	for name, c := range map[string]struct {
		url      string
		outage   time.Duration
		succeeds bool
	}{
		"several addresses outlast a slow failover": {two, 14 * time.Second, true},
		"several addresses give up in an outage":    {two, 20 * time.Second, false},
		"one address gives up soon":                 {one, 5 * time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			var began time.Time
			answer := func(n int, _ *nats.Msg) *nats.Msg {
				if n == 0 {
					began = time.Now()
				}
				if time.Since(began) < c.outage {
					return failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader yet"}}`)
				}
				return success(`{"id":"sci_1"}`)
			}

			inBubble(t, answer, func(t *testing.T, b *belfry) {
				caller, err := client.Connect(t.Context(), client.Config{URL: c.url, Options: []nats.Option{nats.InProcessServer(b.nats)}})
				if err != nil {
					t.Fatal(err)
				}
				defer caller.Close()

				_, err = caller.Items().Create(t.Context(), api.ItemInput{})

				if (err == nil) != c.succeeds {
					t.Errorf("the error is %v, want success: %t", err, c.succeeds)
				}
				if ids := slices.Compact(b.ids()); len(ids) != 1 {
					t.Errorf("the attempts have the request ids %q, want one", ids)
				}
			})
		})
	}
}
