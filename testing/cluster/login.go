package cluster

import (
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

// Token makes a token for a user, as an operator does on the machine of a running node.
func (p *Process) Token(user string) string {
	p.t.Helper()
	token, stderr, status := p.Belfry("user", "token", "create", user, "--data", p.Dir)
	if status != 0 {
		p.t.Fatalf("make a token for %s: %s", user, stderr)
	}
	return strings.TrimSpace(token)
}

// ConnWith connects to NATS with a token.
func (p *Process) ConnWith(token string, options ...nats.Option) *nats.Conn {
	p.t.Helper()
	user := api.UserOfToken(token)
	nc, err := nats.Connect(p.URL, append([]nats.Option{
		nats.UserInfo(user, token), nats.Token(token), nats.CustomInboxPrefix(api.InboxPrefix(user)),
		nats.MaxReconnects(-1), nats.ReconnectWait(50 * time.Millisecond), nats.Timeout(time.Minute),
	}, options...)...)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(nc.Close)
	return nc
}
