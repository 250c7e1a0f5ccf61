package client

import (
	"crypto/rand"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

// A server on loopback may announce servers on other machines. The test asks the dialer's check, and dials nothing.
func TestAnUnencryptedTokenDoesNotFollowAnnouncedServers(t *testing.T) {
	options, err := Config{Token: api.NewToken("ada", rand.Text())}.WithDefaults().loginOptions(loginToken)
	if err != nil {
		t.Fatal(err)
	}
	var o nats.Options
	for _, option := range options {
		if err := option(&o); err != nil {
			t.Fatal(err)
		}
	}
	for addr, allowed := range map[string]bool{"127.0.0.2:4222": true, "[::1]:4222": true, "192.0.2.1:4222": false} {
		if got := o.Dialer == nil || o.Dialer.Control("tcp", addr, nil) == nil; got != allowed {
			t.Errorf("the client may dial %s: %v, want %v", addr, got, allowed)
		}
	}
}
