package command

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// BeginSession gives the author a session. Only a node's own door asks for it, so the table of roles has no say.
type BeginSession struct {
	By
	Session NewSession
}

// NewSession is what a door knows of a login. The door keeps the secrets, and passes their hashes on.
type NewSession struct {
	Hash string `json:"hash"` // of the session's token
	Name string `json:"name"`
	// Proof is the hash of the token or the link that the person has shown. Without it, Person is set.
	Proof  string  `json:"proof,omitzero"`
	Person *Person `json:"person,omitzero"`
}

// Target implements Command.
func (c BeginSession) Target() (eventlog.Entity, string) { return eventlog.EntityUser, c.User }

// OfSuperuser implements Login.
func (c BeginSession) OfSuperuser(state *projection.State) bool {
	return access.RoleOf(c.caller(state)) == access.Superuser
}

func (c BeginSession) decide(state *projection.State) ([]eventlog.Event, error) {
	u := c.caller(state)
	if _, repeated := u.Token(c.Session.Hash, c.Now); repeated {
		return nil, nil
	}
	session := &eventlog.TokenCreated{Hash: c.Session.Hash, Kind: eventlog.TokenSession, Name: c.Session.Name}
	if c.Session.Person != nil {
		return c.admitPerson(state, u, session)
	}
	session.Expires = eventlog.TimeOf(c.Now.Std().Add(api.SessionLifetime))
	switch proof, valid := u.Token(c.Session.Proof, c.Now); {
	case !valid || proof.Kind == eventlog.TokenSession:
		return nil, api.Errorf(api.Unauthorized, "", "the token or link is wrong, expired, used or deleted: ask a superuser for a new link")
	case proof.Kind == eventlog.TokenLink:
		return c.add(u, session, &eventlog.TokenDeleted{Token: proof.ID()})
	default:
		if err := access.CheckLogin(proof); err != nil {
			return nil, err
		}
		if session.From = proof.ID(); proof.Expires != 0 {
			session.Expires = min(session.Expires, proof.Expires)
		}
		return c.add(u, session)
	}
}

// add makes the events of a new session. If the user has too many, they end the oldest.
func (c BeginSession) add(u *projection.User, payloads ...eventlog.Payload) ([]eventlog.Event, error) {
	if err := cmp.Or(checkNotLeaving("", u), c.checkPace(u)); err != nil {
		return nil, err
	}
	if sessions := validTokens(u, eventlog.TokenSession, c.Now); len(sessions) >= api.TokensMax {
		payloads = append(payloads, &eventlog.TokenDeleted{Token: sessions[0].ID()})
	}
	return c.ofUser(u.ID, u.Revision, payloads...), nil
}
