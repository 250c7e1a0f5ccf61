package login

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/cluster/broker"
)

// The operations whose rights also open subjects outside the API: see broker.Grant.
const (
	opensFeed   = "audit.events"
	opensServer = "function.update"
)

// GrantConnection returns the rights of a NATS connection with a token. A connection gets its rights once, so the Gate calls
// end when they change, until stop. The errors are those of Admit.
func (g *Gate) GrantConnection(named, token string, end func()) (rights broker.Grant, stop func(), err error) {
	c, err := g.Admit(context.Background(), named, token)
	if err != nil {
		return rights, nil, err
	}

	rights = broker.Grant{
		User:   c.User.ID,
		Suffix: api.SubjectSuffix(token),
		Inbox:  api.InboxPrefix(c.User.ID),
		Only:   c.Token.Only,
		Feed:   access.May(c.User, opensFeed) && access.CheckToken(c.Token, opensFeed) == nil && !c.Token.IsScoped(), // the feed has the work of all
		Server: access.May(c.User, opensServer) && c.Token.Only == nil,
	}
	if c.Token.Only != nil {
		rights.Inbox = api.TokenInboxPrefix(token)
	}
	if c.Token.Only != nil && access.CheckToken(c.Token, "item.upload") == nil { // its list need not name that
		rights.Only = new(slices.Concat(*c.Token.Only, []string{"item.upload"}))
	}
	if c.Token.IsScoped() && rights.Suffix == "" { // of 0.7.0; on the subjects of its user, the service would not know its scope
		rights.Only = &[]string{}
	}
	return rights, g.watch(c, end, opensFeed, opensServer), nil
}

// AdmitConnection implements broker.Logins. It refuses a narrowed token, since its results cannot describe one.
func (g *Gate) AdmitConnection(named, token string, end func()) (user string, readsEvents bool, stop func(), err error) {
	rights, stop, err := g.GrantConnection(named, token, end)
	if rights.Only != nil {
		stop()
		return "", false, nil, api.Errorf(api.Unauthorized, "", "this server takes no narrowed token: use HTTP")
	}
	return rights.User, rights.Server, stop, err
}
