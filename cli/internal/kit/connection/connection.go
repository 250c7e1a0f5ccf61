// Package connection connects to Belfry with the global flags and the kept login.
package connection

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// TokenVariable gives a token. There is no flag for it, since other processes can see arguments.
const TokenVariable = "BELFRY_TOKEN"

// Options are the global flags about the connection. An absent flag has its default here.
type Options struct {
	URL              string
	Creds            string
	Prefix           string
	User             string
	Fingerprint      string
	AllowUnencrypted *bool // nil if the flag is absent
	RequestID        string
	// Project limits the requests, unless it is "". With ProjectIsDefault, operations that take no project are sent without it.
	Project          string
	ProjectIsDefault bool

	// A given flag or variable comes before the kept login, and a default after it.
	URLGiven, PrefixGiven, UserGiven bool
}

// Connection sends the requests of a command. It connects before the first one, so that wrong usage is reported first.
type Connection struct {
	Options   Options
	connected *client.Client // nil until the first request
	Prefix    string         // of connected
}

// New returns a connection that has not connected yet.
func New(options Options) *Connection {
	return &Connection{Options: options}
}

// Config says where to connect, and as whom.
func (c *Connection) Config() (client.Config, error) {
	cfg := client.Config{URL: c.Options.URL, Prefix: c.Options.Prefix, Name: "belfry-cli"}
	if c.Options.UserGiven {
		cfg.User = c.Options.User
	}
	if creds := c.Options.Creds; creds != "" {
		cfg.Options = append(cfg.Options, nats.UserCredentials(creds))
	}
	if c.OwnCredentials() {
		return cfg, nil
	}

	kept, err := ReadLogin()
	if err != nil {
		return cfg, err
	}
	cfg.URL, err = c.address(kept)
	if err != nil {
		return cfg, err
	}

	if !kept.covers(cfg.URL) {
		kept = KeptLogin{}
	}
	switch {
	case c.Options.PrefixGiven:
	case cfg.UsesHTTP():
		cfg.Prefix = "" // the node tells it
	default:
		cfg.Prefix = cmp.Or(kept.Prefix, cfg.Prefix)
	}
	return c.withLogin(cfg, kept), nil
}

// OwnCredentials reports whether the command line has credentials for a NATS that is not Belfry's own.
func (c *Connection) OwnCredentials() bool {
	if IsHTTP(c.Options.URL) {
		return false
	}
	return c.Options.Creds != "" || strings.Contains(c.Options.URL, "@")
}

// withLogin adds the token and its protection to cfg.
func (c *Connection) withLogin(cfg client.Config, kept KeptLogin) client.Config {
	cfg.Token = cmp.Or(strings.TrimSpace(os.Getenv(TokenVariable)), kept.Token)
	cfg.Fingerprint = cmp.Or(c.Options.Fingerprint, kept.Fingerprint)
	cfg.AllowUnencrypted = kept.AllowUnencrypted
	if c.Options.AllowUnencrypted != nil {
		cfg.AllowUnencrypted = *c.Options.AllowUnencrypted
	}
	return cfg
}

// Close disconnects, if a request was sent.
func (c *Connection) Close() {
	if c.connected != nil {
		c.connected.Close()
	}
}

// slowConnectMax is how long a server on a busy machine may take to accept a connection.
const slowConnectMax = 10 * time.Second

// Client returns the client that is connected.
func (c *Connection) Client(ctx context.Context) (*client.Client, error) {
	if c.connected != nil {
		return c.inProject(), nil
	}
	cfg, err := c.Config()
	if err != nil {
		return nil, err
	}

	c.connected, err = Connect(ctx, cfg)
	if err != nil {
		return nil, err
	}
	c.Prefix = c.connected.Prefix()
	return c.inProject(), nil
}

func (c *Connection) inProject() *client.Client {
	switch {
	case c.Options.Project == "":
		return c.connected
	case c.Options.ProjectIsDefault:
		return c.connected.WithProjectWhereTaken(c.Options.Project)
	}
	return c.connected.WithProject(c.Options.Project)
}

// Connect connects, and gives a slow NATS server a second, longer try.
func Connect(ctx context.Context, cfg client.Config) (*client.Client, error) {
	begun := time.Now()
	connected, err := client.Connect(ctx, cfg)
	if err != nil && !cfg.UsesHTTP() && time.Since(begun) >= nats.DefaultTimeout { // a server may accept connections, but slowly
		cfg.Options = append(cfg.Options, nats.Timeout(slowConnectMax))
		return client.Connect(ctx, cfg)
	}
	return connected, err
}

// Ask sends a request and returns the answer as Belfry sent it.
func (c *Connection) Ask(ctx context.Context, entity, verb string, req any) (jsontext.Value, error) {
	connected, err := c.Client(ctx)
	if err != nil {
		return nil, err
	}
	return connected.Ask(client.WithRequestID(ctx, c.Options.RequestID), entity, verb, req)
}

// ID returns the id of a record. It sends a request if idOrName is a name.
func (c *Connection) ID(ctx context.Context, entity, idOrName string) (string, error) {
	get := api.GetOf(entity, idOrName)
	if get.ID != "" {
		return get.ID, nil
	}
	raw, err := c.Ask(ctx, entity, "get", get)
	if err != nil {
		return "", err
	}
	record, err := render.Decode[api.Meta](raw)
	return record.ID, err
}

// Target is ID for the record of a change. A narrowed token may be allowed only the change, which then looks the name up itself.
func (c *Connection) Target(ctx context.Context, entity, idOrName string) (string, error) {
	if entity == "run" && api.GetOf("item", idOrName).ID != "" { // run.get finds no run before the item starts, but run.cancel works
		return idOrName, nil
	}

	id, err := c.ID(ctx, entity, idOrName)
	if api.Is(err, api.Forbidden) {
		return idOrName, nil
	}
	return id, err
}
