package api

import "github.com/belfryhq/belfry/eventlog"

// Session is the response of /api/session: who is logged in, and what they may do.
type Session struct {
	Closed bool `json:"closed"` // authentication is on
	OIDC   bool `json:"oidc"`   // people can log in with OpenID Connect
	// Identity is that of this browser's refused single sign-on, for a few minutes. A superuser can link it to a user.
	Identity string `json:"identity,omitzero"`
	// Refusal says why this client must log in although authentication is off: it runs as another system user than the node.
	Refusal string `json:"refusal,omitzero"`
	// The other fields are absent unless a user is logged in.
	User string `json:"user,omitzero"` // the id of the user
	// LoggedIn says that the user has shown a token or a session. With authentication off, User may be only a name.
	LoggedIn bool     `json:"logged_in,omitzero"`
	Name     string   `json:"name,omitzero"` // the name of the user
	Role     string   `json:"role,omitzero"` // a role, or "superuser"
	May      []string `json:"may,omitzero"`  // operations, such as item.create
	Ask      []string `json:"ask,omitzero"`  // the superusers, with their e-mail addresses
}

// Login is the request that begins a session: a token, or the secret of a link.
type Login struct {
	User  string `json:"user,omitzero"`
	Token string `json:"token,omitzero"`
	Link  string `json:"link,omitzero"`
}

// LocalAccessFile is the name of the file with a LocalAccess, in the data directory of a running node.
const LocalAccessFile = "local-access.json"

// LocalAccess lets a person who can read a node's data directory make a token or a link for any user, and see the status.
// The secret ends with the node's process.
type LocalAccess struct {
	URL         string `json:"url"` // of the node's HTTP port
	Secret      string `json:"secret"`
	Fingerprint string `json:"fingerprint,omitzero"` // of the node's certificate for callers
}

// The listeners of a node.
const (
	DoorNATS = "nats"
	DoorHTTP = "http"
)

// Tokenless is a client that has connected to a node without a token.
type Tokenless struct {
	Node      string        `json:"node"`               // the node to which it connected
	Door      string        `json:"door"`               // the listener: nats or http
	Host      string        `json:"host"`               // the address from which it connected
	Name      string        `json:"name,omitzero"`      // the name of the NATS connection, or the User-Agent
	Last      eventlog.Time `json:"last"`               // when it last connected
	Connected bool          `json:"connected,omitzero"` // its last NATS connection is still open
}
