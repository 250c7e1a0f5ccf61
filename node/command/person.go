package command

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Person is somebody for whom a provider of OpenID Connect vouches. The first login creates their user.
type Person struct {
	Name      string        `json:"name"`
	Email     string        `json:"email"`
	Verified  bool          `json:"verified"` // the provider has checked Email, or the operator trusts it
	FirstName string        `json:"first_name"`
	LastName  string        `json:"last_name"`
	Role      eventlog.Role `json:"role"`
	// Linked is the person's identity if a link leads it to the user. It must stay absent otherwise: a leader from before
	// links refuses a field that it does not know.
	Linked string `json:"linked,omitzero"`
}

// fields returns the fields of a user that the provider has sent.
func (p *Person) fields() eventlog.UserFields {
	fields := eventlog.UserFields{}
	for name, text := range map[string]string{"email": p.Email, "first_name": p.FirstName, "last_name": p.LastName} {
		if text != "" {
			fields[name], _ = json.Marshal(api.Cut(text, api.NameLengthMax)) // Cut makes it valid
		}
	}
	return fields
}

// addressInName matches a name with an e-mail address, which some providers send for a person without a name.
var addressInName = regexp.MustCompile(`\S@\S+\.\S`)

// hasUsableName says whether a user can take the person's name. People may choose it, so it must not pose as another user.
func (p *Person) hasUsableName(state *projection.State) bool {
	if addressInName.MatchString(p.Name) { // viewers see names, but no addresses
		return false
	}
	return checkName(p.Name) == nil && freeName(state, eventlog.EntityUser, p.Name) == nil && state.UserByRef(p.Name, true) == nil
}

// otherUserWith returns the id of a user besides the author that has an e-mail address, or "".
func (c BeginSession) otherUserWith(state *projection.State, email jsontext.Value) string {
	if email == nil {
		return ""
	}

	for _, r := range state.Records(eventlog.EntityUser) {
		if u := r.(*projection.User); u.ID != c.User && bytes.EqualFold(u.Fields["email"], email) {
			return u.ID
		}
	}
	return ""
}

// admitPerson makes the events of a login with OpenID Connect. u is nil at the first login.
func (c BeginSession) admitPerson(state *projection.State, u *projection.User, session *eventlog.TokenCreated) ([]eventlog.Event, error) {
	session.Expires = eventlog.TimeOf(c.Now.Std().Add(api.OIDCSessionLifetime))
	session.Identity = c.Session.Person.Linked

	if session.Identity != "" && (u == nil || !slices.Contains(u.Identities, session.Identity)) {
		return nil, api.Errorf(api.Unauthorized, "", "the identity was unlinked during the login: log in again")
	}
	if u == nil {
		return c.createPerson(state, session)
	}

	if update := c.refreshPerson(state, u); update != nil {
		return c.add(u, update, session)
	}
	return c.add(u, session)
}

// createPerson makes the events of a first login. An e-mail address never leads to an existing user, since many providers
// let people choose theirs. Functions may trust the address, so a second user does not get it either.
func (c BeginSession) createPerson(state *projection.State, session *eventlog.TokenCreated) ([]eventlog.Event, error) {
	person := c.Session.Person
	fields := person.fields()

	if account := c.User[strings.LastIndex(c.User, "-")+1:]; state.IsOffboarded(account) {
		return nil, api.Errorf(api.Forbidden, "", "the person's user was deleted with a hand-over: if they are back, create a user and run belfry user identity link USER %s", account)
	}
	if other := c.otherUserWith(state, fields["email"]); other != "" {
		return nil, api.Errorf(api.AlreadyExists, "email", "the user %s has this e-mail address: if that is the same person, link the identity with belfry user identity link; else change that user's address", other)
	}
	if !person.Verified {
		delete(fields, "email")
	}

	name := c.User
	if person.hasUsableName(state) {
		name = person.Name
	}

	former := state.Deletion(eventlog.EntityUser, c.User)
	events := c.ofUser(c.User, former.Revision, &eventlog.UserCreated{Name: name, Fields: fields}, &eventlog.RoleSet{Role: person.Role}, session)
	events[0].Former = former.Seq
	return events, freeName(state, eventlog.EntityUser, name)
}

// refreshPerson returns the event that gives a user the name and address that the provider has now, or nil. The user keeps
// a value if the provider sends none, or one that a new user would not get.
func (c BeginSession) refreshPerson(state *projection.State, u *projection.User) eventlog.Payload {
	person := c.Session.Person
	sent := person.fields()
	if !person.Verified || c.otherUserWith(state, sent["email"]) != "" {
		delete(sent, "email")
	}

	before := &userDraft{header: header{Name: u.Name}, Fields: u.Fields}
	after := &userDraft{header: header{Name: u.Name}, Fields: eventlog.UserFields{}}
	maps.Copy(after.Fields, u.Fields)
	maps.Copy(after.Fields, sent)

	if person.hasUsableName(state) {
		after.Name = person.Name
	}
	return before.changes(after)
}
