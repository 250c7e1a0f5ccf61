package broker

import (
	"cmp"
	"context"
	"sync"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/login"
)

// readsEvents is the verb whose right also opens the feed and the messages of the event stream.
const readsEvents = "audit.events"

// watchesSpare is how many watches of closed connections may be kept besides one for each open connection.
const watchesSpare = 256

// tokens admits callers by their tokens, and closes their connections when the tokens end.
type tokens struct {
	prefix string
	logins *login.Gate

	mu    sync.Mutex
	stops map[uint64]func() // of the watches, by connection
}

// admit returns the identity of a caller who has given a token, alone or as the password of its user.
func (t *tokens) admit(srv *server.Server, c server.ClientAuthentication, from string) (identity, bool) {
	client, id := c.GetOpts(), c.GetID()
	disconnect := func() { _ = srv.DisconnectClientByID(id) } // the connection may be closed already
	token := cmp.Or(client.Password, client.Token)
	caller, err := t.logins.Admit(context.Background(), client.Username, token)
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
	t.keep(srv, id, t.logins.Watch(caller, readsEvents, disconnect))
	return identity{account: accountCallers, permissions: userPermissions(t.prefix, caller.User.ID, access.May(caller.User, readsEvents))}, true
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

// userPermissions are those of a caller with a token. The subjects that NATS itself answers are only for those who may read the
// events, because it sends its answer to any reply subject.
func userPermissions(p, user string, mayReadEvents bool) *server.Permissions {
	publish := []string{p + ".api." + user + ".>"}
	subscribe := []string{api.InboxPrefix(user) + ".>"}
	if mayReadEvents {
		publish, subscribe = append(publish, answeredByNATS(p)...), append(subscribe, p+".feed.>")
	}
	return &server.Permissions{Publish: &server.SubjectPermission{Allow: publish}, Subscribe: &server.SubjectPermission{Allow: subscribe}}
}
