package command

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// SetRole gives a user a role. A superuser takes one, too, so that they need not be an editor for a moment when they step down.
type SetRole struct {
	By
	Request api.SetRole
}

// Target implements Command.
func (c SetRole) Target() (eventlog.Entity, string) { return eventlog.EntityUser, c.Request.ID }

func (c SetRole) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityUser, "set_role")
}

func (c SetRole) decide(state *projection.State) ([]eventlog.Event, error) {
	u, role := state.UserByRef(c.Request.ID, true), c.Request.Role
	if err := CheckRole("role", role); err != nil {
		return nil, err
	}
	switch {
	case u == nil:
		return nil, notFound(eventlog.EntityUser, c.Request.ID)
	case u.Role == role:
		return nil, nil
	}
	return c.ofUser(u.ID, u.Revision, &eventlog.RoleSet{Role: role}), nil
}

// CheckRole returns an error for an unknown role.
func CheckRole(field string, role eventlog.Role) error {
	var names []string
	for _, known := range access.Assignable() {
		names = append(names, known.String())
	}

	return must(slices.Contains(names, string(role)), api.Invalid, field,
		"%s is no role: use one of %s; a superuser is a user with is_superuser", show(string(role)), strings.Join(names, ", "))
}

// ofUser makes events of a user, after a revision.
func (by By) ofUser(user string, revision uint64, payloads ...eventlog.Payload) (events []eventlog.Event) {
	for _, data := range payloads {
		revision++
		events = append(events, by.event(eventlog.EntityUser, user, revision, data))
	}
	return events
}

// Login is a command that makes a token, a link or a session.
type Login interface {
	Command
	// OfSuperuser says whether a superuser asks for it.
	OfSuperuser(*projection.State) bool
}

// OfSuperuser implements Login.
func (c CreateToken) OfSuperuser(state *projection.State) bool {
	return access.RoleOf(c.caller(state)) == access.Superuser
}

// checkPace refuses a further token of a user who makes very many. Otherwise even the role none could fill the log.
func (by By) checkPace(u *projection.User) error {
	return must(u.Superuser() || u.TokensInHourOf(by.Now) < api.TokensPerHourMax, api.TooLarge, "",
		"%s has got %d tokens, links and sessions in this hour: keep a token instead of making new ones, or try again in the next hour", u.ID, api.TokensPerHourMax)
}

// CreateToken gives a user a token or a link.
type CreateToken struct {
	By
	ID    string // of the user
	Token eventlog.TokenCreated
	Only  *[]string             // the operations of a narrowed token
	Scope *eventlog.TokenScoped // nil unless the token is scoped
	// Note tells the caller of a default operation that the token does not get.
	Note string
	// Machine is the actor of the event if the request came with local access. The user of By then only stands for its rights.
	Machine string
}

// NewCreateToken makes the command of user.token_create, for the token with this hash. isUpgraded says that no member
// runs release 0.7.0.
func NewCreateToken(by By, in api.TokenCreate, hash string, isUpgraded bool) (c CreateToken, err error) {
	c = CreateToken{By: by, ID: in.ID, Token: eventlog.TokenCreated{Hash: hash, Kind: eventlog.TokenPlain, Name: in.Name}}
	if in.Only != nil {
		only, err := parseOnly(*in.Only)
		if err != nil {
			return c, err
		}
		c.Only = &only
	}

	if err := c.scopeTo(in, isUpgraded); err != nil {
		return c, err
	}

	if err := checkText("name", in.Name, 0, api.NameLengthMax); err != nil || in.Expires == "" {
		return c, err
	}
	if lifetime, failed := eventlog.ParseDuration(in.Expires); failed == nil {
		c.Token.Expires = eventlog.TimeOf(by.Now.Std().Add(time.Duration(lifetime)))
	} else if c.Token.Expires, failed = ParseTime("expires", in.Expires); failed != nil {
		return c, api.Errorf(api.InvalidTime, "expires", "expires is %s: give a duration such as 90d, or a time such as 2027-01-31T12:00:00Z", show(in.Expires))
	}
	return c, must(c.Token.Expires > by.Now, api.InvalidTime, "expires", "expires is not in the future: give a later time, or leave it out")
}

// Target implements Command.
func (c CreateToken) Target() (eventlog.Entity, string) { return eventlog.EntityUser, c.ID }

func (c CreateToken) asks(*projection.State) access.Request {
	if c.Token.Kind == eventlog.TokenLink {
		return c.wants(eventlog.EntityUser, "link", c.ID)
	}
	return c.wants(eventlog.EntityUser, "token_create", c.ID)
}

func (c CreateToken) decide(state *projection.State) ([]eventlog.Event, error) {
	u := state.UserByRef(c.ID, true)
	if u == nil {
		return nil, notFound(eventlog.EntityUser, c.ID)
	}
	if err := checkNotLeaving("id", u); err != nil {
		return nil, err
	}
	if len(validTokens(u, c.Token.Kind, c.Now)) >= api.TokensMax {
		return nil, api.Errorf(api.TooLarge, "", "%s has %d %ss, the most that a user may have: delete some with user.token_delete", u.ID, api.TokensMax, c.Token.Kind)
	}
	if err := c.checkPace(u); err != nil && !c.OfSuperuser(state) {
		return nil, err
	}

	payloads := []eventlog.Payload{&c.Token}
	if c.Only != nil {
		payloads = append(payloads, &eventlog.TokenNarrowed{Token: c.Token.ID(), Only: *c.Only})
	}
	if c.Scope != nil {
		payloads = append(payloads, c.Scope)
	}

	author := c.By
	author.User = cmp.Or(c.Machine, c.User)
	return author.ofUser(u.ID, u.Revision, payloads...), nil
}

// validTokens returns a user's tokens of a kind, oldest first.
func validTokens(u *projection.User, kind eventlog.TokenKind, now eventlog.Time) []projection.Token {
	return slices.DeleteFunc(slices.Clone(u.Tokens), func(t projection.Token) bool { return t.Kind != kind || !t.ValidAt(now) })
}

// DeleteToken ends a token, a session or a link.
type DeleteToken struct {
	By
	ID     string // of the user
	Tokens eventlog.TokenDeleted
}

// Target implements Command.
func (c DeleteToken) Target() (eventlog.Entity, string) { return eventlog.EntityUser, c.ID }

func (c DeleteToken) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityUser, "token_delete", c.ID)
}

func (c DeleteToken) decide(state *projection.State) ([]eventlog.Event, error) {
	u := state.UserByRef(c.ID, true)
	switch {
	case u == nil:
		return nil, notFound(eventlog.EntityUser, c.ID)
	case c.Tokens.All == (c.Tokens.Token != ""):
		return nil, api.Errorf(api.Invalid, "token", "give either the id of a token as token, or all")
	case c.Tokens.All && len(u.Tokens) == 0:
		return nil, nil
	case !c.Tokens.All && !slices.ContainsFunc(u.Tokens, func(t projection.Token) bool { return t.ID() == c.Tokens.Token }):
		return nil, api.Errorf(api.NotFound, "token", "%s has no such token: give an id from user.token_list", u.ID) // the text may be a mistyped token
	}
	return c.ofUser(u.ID, u.Revision, &c.Tokens), nil
}
