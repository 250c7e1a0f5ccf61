package client

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// Connect connects to Belfry. It tries until the deadline of ctx, also while no server runs yet. Without a
// deadline, it tries each server once, for up to 2 s, and waits 10 s for a node that is starting. The error wraps an
// *api.Error, or is the cause of ctx if ctx is canceled. Later, the client reconnects by itself until Close, whatever
// happens to ctx. Once its token is deleted or has expired, all requests fail with api.Unauthorized.
//
// With an http:// or https:// URL, it tries each server for up to Config.Timeout, or 5 s if there are several. It
// retries as a request does, since a load balancer may choose a node that is down.
func Connect(ctx context.Context, cfg Config) (*Client, error) {
	cfg = cfg.WithDefaults()
	if err := checkUser(cfg.User); err != nil {
		return nil, err
	}
	if p := api.SubjectPrefix(cfg.Prefix); !p.Valid() {
		return nil, api.Errorf(api.Invalid, "prefix", "%q is not a prefix: use 1 to 32 of a-z, 0-9 and -, beginning with a letter or digit", cfg.Prefix)
	}
	if err := cfg.checkToken(); err != nil {
		return nil, err
	}

	if cfg.UsesHTTP() {
		return connectHTTP(ctx, cfg)
	}
	return connectNATS(ctx, cfg)
}

// newOwner returns a Client whose Close closes the transport.
func newOwner(cfg Config, t transport) *Client {
	return &Client{
		transport: t, user: cfg.User, prefix: api.SubjectPrefix(cfg.Prefix), timeout: cfg.Timeout, owned: true,
		hasStandby: strings.Contains(cfg.URL, ","),
	}
}
