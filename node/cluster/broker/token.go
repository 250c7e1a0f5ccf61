package broker

import (
	"cmp"
	"slices"
	"sync"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/api"
)

// Logins knows the tokens of callers: a *login.Gate.
type Logins interface {
	// Closed says that every caller needs a token.
	Closed() bool
	// AdmitConnection returns the user of a token, and whether they may read events. Until stop, it calls end if that changes.
	// Only the error unauthorized is a refusal.
	AdmitConnection(named, token string, end func()) (user string, readsEvents bool, stop func(), err error)
	NoteTokenless(door, addr, name string, connected func() bool)
	// Refused counts and logs a refusal, and Count only counts one.
	Refused(err error, attrs ...any)
	Count(api.Code)
}

// granter is a Logins that describes the rights of a connection in full, as a *login.Gate does.
type granter interface {
	GrantConnection(named, token string, end func()) (rights Grant, stop func(), err error)
}

// noLogins are those of a server without a node, as during a restore. It is open, and knows no tokens.
type noLogins struct{}

func (noLogins) Closed() bool                                { return false }
func (noLogins) NoteTokenless(_, _, _ string, _ func() bool) {}
func (noLogins) Refused(error, ...any)                       {}
func (noLogins) Count(api.Code)                              {}
func (noLogins) AdmitConnection(_, _ string, _ func()) (string, bool, func(), error) {
	return "", false, nil, api.Errorf(api.Unauthorized, "", "this server knows no tokens: connect without one")
}

// watchesSpare is how many watches of closed connections may be kept besides one for each open connection.
const watchesSpare = 256

// tokens admits callers by their tokens, and closes their connections when the tokens end.
type tokens struct {
	prefix string
	logins Logins

	mu    sync.Mutex
	stops map[uint64]func() // of the watches, by connection
}

// admit returns the identity of a caller who has given a token, alone or as the password of its user.
func (t *tokens) admit(srv *server.Server, c server.ClientAuthentication, from string) (identity, bool) {
	client, id := c.GetOpts(), c.GetID()
	disconnect := func() { _ = srv.DisconnectClientByID(id) } // the connection may be closed already
	token := cmp.Or(client.Password, client.Token)
	rights, stop, err := t.rightsOf(client.Username, token, disconnect)
	if err == nil && rights.Only != nil && client.Token == "" {
		// Earlier releases send only a password, and listen in the user's inbox. Their requests would work, but time out.
		stop()
		err = api.Errorf(api.Unauthorized, "", "a narrowed token came only as a password: upgrade the client, or send it as the NATS token with the inbox prefix %s", rights.Inbox)
	}

	if err != nil {
		if api.UserOfToken(client.Username) != "" {
			client.Username = "" // the server would log it
		}
		if api.Is(err, api.Unauthorized) {
			t.logins.Refused(err, "from", from, "user", api.UserOfToken(token))
		} else {
			disconnect() // before the server refuses the token: a client gives up for good after two refusals
		}
		return identity{}, false
	}
	t.keep(srv, id, stop)
	return identity{account: accountCallers, permissions: userPermissions(t.prefix, rights)}, true
}

func (t *tokens) rightsOf(named, token string, end func()) (Grant, func(), error) {
	if logins, ok := t.logins.(granter); ok {
		return logins.GrantConnection(named, token, end)
	}

	user, readsEvents, stop, err := t.logins.AdmitConnection(named, token, end)
	return Grant{User: user, Inbox: api.InboxPrefix(user), Feed: readsEvents, Server: readsEvents}, stop, err
}

// keep keeps the watch of a connection. The server does not tell when a connection ends, so keep looks now and then.
func (t *tokens) keep(srv *server.Server, id uint64, stop func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stops[id] != nil { // a client may send CONNECT again
		t.stops[id]()
	}
	t.stops[id] = stop
	if len(t.stops) < 2*srv.NumClients()+watchesSpare {
		return
	}
	for id, stop := range t.stops {
		if srv.GetClient(id) == nil {
			stop()
			delete(t.stops, id)
		}
	}
}

// userPermissions are those of a caller with a token.
func userPermissions(p string, rights Grant) *server.Permissions {
	publish := &server.SubjectPermission{Allow: requestSubjects(p, rights)}
	if rights.Server {
		publish.Allow = append(publish.Allow, answeredByNATS(p)...)
	}
	if len(publish.Allow) == 0 { // NATS would allow everything
		publish.Deny = []string{">"}
	}

	subscribe := &server.SubjectPermission{Allow: []string{rights.Inbox + ".>"}}
	if rights.Feed {
		subscribe.Allow = append(subscribe.Allow, p+".feed.>")
	}
	return &server.Permissions{Publish: publish, Subscribe: subscribe}
}

// requestSubjects returns the subjects of the API on which a caller may publish.
func requestSubjects(p string, rights Grant) (subjects []string) {
	own := p + ".api." + rights.User + rights.Suffix + "."
	if rights.Only == nil {
		return []string{own + ">"}
	}

	for _, operation := range *rights.Only {
		// A member appends its name before NATS checks the permission: see api.LocalSubject.
		subjects = append(subjects, own+operation, own+operation+".*")
	}
	if slices.Contains(*rights.Only, "cluster.backup") {
		subjects = append(subjects, own+"*") // acknowledges chunks; operations have two words
	}
	return subjects
}
