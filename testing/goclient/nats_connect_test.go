package goclient

import (
	"crypto/rand"
	"net"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
)

// The member that is down comes last, since nats.go reports only the last server that it has tried.
func TestAMemberThatIsDownDoesNotHideARefusal(t *testing.T) {
	setting.Long(t)
	n := startClosed(t, server.Options{})
	n.revoked.Store(true)

	frozen, err := net.Listen("tcp", "127.0.0.1:0") // the system accepts connections, and no process answers
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = frozen.Close() })

	members := map[string]string{"stopped": port.Free(t, 1)[0], "frozen": frozen.Addr().String()}
	tokens := map[string]string{"a revoked token": n.token, "a wrong token": api.NewToken("ada", rand.Text()), "no token": ""}
	for state, member := range members {
		for login, token := range tokens {
			t.Run(login+" and a "+state+" member", func(t *testing.T) {
				t.Parallel()
				options := []nats.Option{nats.DontRandomize(), nats.Timeout(3 * time.Second)}

				_, err := client.Connect(t.Context(), client.Config{URL: n.addr() + "," + member, Token: token, Options: options})

				if !api.Is(err, api.Unauthorized) {
					t.Errorf("got %v, want %s", err, api.Unauthorized)
				}
			})
		}
	}
}
