package command

import (
	"bytes"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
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

// Person is somebody for whom a provider of OpenID Connect vouches. The first login creates their user.
type Person struct {
	Name      string        `json:"name"`
	Email     string        `json:"email"`
	Verified  bool          `json:"verified"` // the provider has checked Email
	FirstName string        `json:"first_name"`
	LastName  string        `json:"last_name"`
	Role      eventlog.Role `json:"role"`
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
		session.Expires = eventlog.TimeOf(c.Now.Std().Add(api.OIDCSessionLifetime))
		if u == nil {
			return c.createPerson(state, session)
		}
		return c.add(u, session)
	}
	session.Expires = eventlog.TimeOf(c.Now.Std().Add(api.SessionLifetime))
	switch proof, valid := u.Token(c.Session.Proof, c.Now); {
	case !valid || proof.Kind == eventlog.TokenSession:
		return nil, api.Errorf(api.Unauthorized, "", "the token or link is wrong, expired, used or deleted: ask a superuser for a new link")
	case proof.Kind == eventlog.TokenLink:
		return c.add(u, session, &eventlog.TokenDeleted{Token: proof.ID()})
	default:
		if session.From = proof.ID(); proof.Expires != 0 {
			session.Expires = min(session.Expires, proof.Expires)
		}
		return c.add(u, session)
	}
}

// add makes the events of a new session. If the user has too many, they end the oldest.
func (c BeginSession) add(u *projection.User, payloads ...eventlog.Payload) ([]eventlog.Event, error) {
	if err := c.checkPace(u); err != nil {
		return nil, err
	}
	if sessions := validTokens(u, eventlog.TokenSession, c.Now); len(sessions) >= api.TokensMax {
		payloads = append(payloads, &eventlog.TokenDeleted{Token: sessions[0].ID()})
	}
	return c.ofUser(u.ID, u.Revision, payloads...), nil
}

// createPerson makes the events of a first login with OpenID Connect. An e-mail address never leads to an existing user, since
// many providers let people choose theirs. Functions may trust the address, so a second user does not get it either.
func (c BeginSession) createPerson(state *projection.State, session *eventlog.TokenCreated) ([]eventlog.Event, error) {
	person := c.Session.Person
	fields := eventlog.UserFields{}
	for name, text := range map[string]string{"email": person.Email, "first_name": person.FirstName, "last_name": person.LastName} {
		if text != "" {
			fields[name], _ = json.Marshal(api.Cut(text, api.NameLengthMax)) // Cut makes it valid
		}
	}
	for _, r := range state.Records(eventlog.EntityUser) {
		if email := fields["email"]; email != nil && bytes.EqualFold(r.(*projection.User).Fields["email"], email) {
			return nil, api.Errorf(api.AlreadyExists, "email", "the user %s has this e-mail address: log in with a token or a link of that user, or let a superuser change its address", r.Header().ID)
		}
	}
	if !person.Verified {
		delete(fields, "email")
	}
	name := person.Name
	if name == "" || checkName(name) != nil || freeName(state, eventlog.EntityUser, name) != nil {
		name = c.User
	}
	former := state.Deletion(eventlog.EntityUser, c.User)
	events := c.ofUser(c.User, former.Revision, &eventlog.UserCreated{Name: name, Fields: fields}, &eventlog.RoleSet{Role: person.Role}, session)
	events[0].Former = former.Seq
	return events, freeName(state, eventlog.EntityUser, name)
}
