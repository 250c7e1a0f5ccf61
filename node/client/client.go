package client

import (
	"cmp"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

// Defaults of a Config.
const (
	DefaultURL     = "nats://127.0.0.1:4222"
	DefaultName    = "belfry-client"
	DefaultTimeout = 15 * time.Second
)

// Config configures a Client.
type Config struct {
	// URL is the address of NATS, or an http:// or https:// URL, which may have a path. Several of one kind are
	// separated by commas. Defaults to DefaultURL.
	URL string
	// User is the id of the calling user. Defaults to the user of Token, and else to admin.
	User string
	// Token logs the user in. A closed Belfry needs one. If URL or Options have credentials for a NATS of your own, the
	// token only names the user.
	Token string
	// Fingerprint names Belfry's own certificate. With it, the client speaks TLS and accepts only that certificate.
	// Defaults to the certificates that this machine trusts.
	Fingerprint string
	// AllowUnencrypted lets the token go to another machine without TLS, where others can read it on the network.
	AllowUnencrypted bool
	// Prefix is the first word of Belfry's subjects. Defaults to belfry, and over HTTP to that of the node.
	Prefix string
	// Timeout bounds one attempt of a request; the context bounds them all.
	// Defaults to 15 s.
	Timeout time.Duration
	// Name is the name of the connection in NATS, or the User-Agent. Defaults to belfry-client.
	Name string
	// Options are more options of the NATS connection, such as credentials. HTTP does not use them.
	Options []nats.Option
}

// WithDefaults sets empty fields to their defaults.
func (c Config) WithDefaults() Config {
	if c.URL == "" {
		c.URL = DefaultURL
	}
	c.User = cmp.Or(c.User, api.UserOfToken(c.Token), api.Admin)
	if c.Timeout == 0 {
		c.Timeout = DefaultTimeout
	}
	if c.Name == "" {
		c.Name = DefaultName
	}
	return c
}

// UsesHTTP reports whether URL has an http:// or https:// address.
func (c Config) UsesHTTP() bool {
	for server := range strings.SplitSeq(strings.ToLower(c.URL), ",") {
		server = strings.TrimSpace(server)
		if strings.HasPrefix(server, "http://") || strings.HasPrefix(server, "https://") {
			return true
		}
	}
	return false
}

// Client sends requests to Belfry as one user.
type Client struct {
	transport transport
	user      string
	prefix    api.SubjectPrefix
	timeout   time.Duration
	owned     bool // Close closes the transport
	// hasStandby says that Config.URL has several addresses.
	hasStandby bool
	fence      *fence // nil unless its requests have a project
}

// New returns a Client on a connection that the caller owns and closes. If the connection is lost, a
// request is retried only after DefaultTimeout.
func New(nc *nats.Conn, user string) *Client {
	t := &natsTransport{nc: nc, suffix: subjectSuffix(nc), attempts: &attempts{pending: map[*attempt]struct{}{}}}
	return &Client{transport: t, user: user, timeout: DefaultTimeout}
}

// WithPrefix returns a client for a Belfry with another prefix, on the same connection. Close the
// original client only.
func (c *Client) WithPrefix(prefix string) *Client {
	other := *c
	other.prefix, other.owned = api.SubjectPrefix(prefix), false
	return &other
}

// Close closes the connection if Connect opened it.
func (c *Client) Close() {
	if c.owned {
		c.transport.close()
	}
}

func checkUser(id string) error {
	if api.ValidUserID(id) {
		return nil
	}
	return api.Errorf(api.Invalid, "user", "%q is not a user id: use lower-case letters, digits, - and _, at most 63", id)
}

// Prefix is the first word of Belfry's subjects.
func (c *Client) Prefix() string { return c.prefix.Service() }

// User is the id of the calling user.
func (c *Client) User() string { return c.user }
