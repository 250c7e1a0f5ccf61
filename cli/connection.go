package cli

import (
	"cmp"
	"context"
	"os"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nats.go"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// tokenVariable gives a token. There is no flag for it, since other processes can see arguments.
const tokenVariable = "BELFRY_TOKEN"

// connection sends the requests of a command. It connects before the first one, so that wrong usage is reported first.
type connection struct {
	flags     *cli.Context
	requestID string         // of --request-id, "" if the caller gave none
	connected *client.Client // nil until the first request
	prefix    string         // of connected
}

func newConnection(flags *cli.Context) *connection {
	return &connection{flags: flags, requestID: flags.String("request-id")}
}

// config says where to connect, and as whom. Flags and variables come before the kept login.
func (c *connection) config() (client.Config, error) {
	cfg := client.Config{URL: c.flags.String("nats"), Prefix: c.flags.String("prefix"), Name: "belfry-cli"}
	if c.flags.IsSet("user") {
		cfg.User = c.flags.String("user")
	}
	if creds := c.flags.String("nats-creds"); creds != "" {
		cfg.Options = append(cfg.Options, nats.UserCredentials(creds))
	}
	if c.ownCredentials() {
		return cfg, nil
	}
	kept, err := readLogin()
	if !c.flags.IsSet("nats") {
		cfg.URL = cmp.Or(kept.URL, cfg.URL)
	}
	if !kept.covers(cfg.URL) {
		kept = keptLogin{}
	}
	if !c.flags.IsSet("prefix") {
		cfg.Prefix = cmp.Or(kept.Prefix, cfg.Prefix)
	}
	return c.withLogin(cfg, kept), err
}

// ownCredentials reports whether the command line has credentials for a NATS that is not Belfry's own.
func (c *connection) ownCredentials() bool {
	return c.flags.String("nats-creds") != "" || strings.Contains(c.flags.String("nats"), "@")
}

// withLogin adds the token and its protection to cfg.
func (c *connection) withLogin(cfg client.Config, kept keptLogin) client.Config {
	cfg.Token = cmp.Or(strings.TrimSpace(os.Getenv(tokenVariable)), kept.Token)
	cfg.Fingerprint = cmp.Or(c.flags.String("fingerprint"), kept.Fingerprint)
	cfg.AllowUnencrypted = kept.AllowUnencrypted
	if c.flags.IsSet("allow-unencrypted") {
		cfg.AllowUnencrypted = c.flags.Bool("allow-unencrypted")
	}
	return cfg
}

func (c *connection) close() {
	if c.connected != nil {
		c.connected.Close()
	}
}

// slowConnectMax is how long a server on a busy machine may take to accept a connection.
const slowConnectMax = 10 * time.Second

// client returns the client that is connected.
func (c *connection) client(ctx context.Context) (*client.Client, error) {
	if c.connected != nil {
		return c.connected, nil
	}
	cfg, err := c.config()
	if err != nil {
		return nil, err
	}
	c.prefix = cfg.Prefix
	c.connected, err = connect(ctx, cfg)
	return c.connected, err
}

func connect(ctx context.Context, cfg client.Config) (*client.Client, error) {
	begun := time.Now()
	connected, err := client.Connect(ctx, cfg)
	if err != nil && time.Since(begun) >= nats.DefaultTimeout { // a server may accept connections, but slowly
		cfg.Options = append(cfg.Options, nats.Timeout(slowConnectMax))
		return client.Connect(ctx, cfg)
	}
	return connected, err
}

// ask sends a request and returns the answer as Belfry sent it.
func (c *connection) ask(ctx context.Context, entity, verb string, req any) (jsontext.Value, error) {
	connected, err := c.client(ctx)
	if err != nil {
		return nil, err
	}
	return connected.Ask(client.WithRequestID(ctx, c.requestID), entity, verb, req)
}

// id returns the id of a record. It sends a request if idOrName is a name.
func (c *connection) id(ctx context.Context, entity, idOrName string) (string, error) {
	get := api.GetOf(entity, idOrName)
	if get.ID != "" {
		return get.ID, nil
	}
	raw, err := c.ask(ctx, entity, "get", get)
	if err != nil {
		return "", err
	}
	record, err := decode[api.Meta](raw)
	return record.ID, err
}
