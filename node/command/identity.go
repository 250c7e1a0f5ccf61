package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// LinkIdentity lets an identity log in as an existing user.
type LinkIdentity struct {
	By
	Request api.IdentityLink
}

// Target implements Command.
func (c LinkIdentity) Target() (eventlog.Entity, string) { return eventlog.EntityUser, c.Request.ID }

func (c LinkIdentity) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityUser, "identity_link")
}

// Identity returns the identity that the request names.
func (c LinkIdentity) Identity(state *projection.State) (string, error) {
	in := c.Request
	switch {
	case in.Identity == "" && in.Issuer != "" && in.Subject != "":
		return access.IdentityOf(in.Issuer, in.Subject), nil
	case in.Identity == "" || in.Issuer != "" || in.Subject != "":
		return "", api.Errorf(api.Invalid, "identity", "the request must name one identity: give either identity, or issuer and subject")
	}

	named := state.UserByRef(in.Identity, true)
	if creator := access.IdentityThatCreated(named); creator != "" {
		return creator, nil
	}
	return in.Identity, must(named == nil && access.IsIdentity(in.Identity), api.Invalid, "identity",
		"%s is not an identity: give the 16 characters that the person's refused login shows, or the id of the user that their first login has created", show(in.Identity))
}

func (c LinkIdentity) decide(state *projection.State) ([]eventlog.Event, error) {
	u := state.UserByRef(c.Request.ID, true)
	if u == nil {
		return nil, notFound(eventlog.EntityUser, c.Request.ID)
	}

	id, err := c.Identity(state)
	if err != nil {
		return nil, err
	}

	former, linked := access.UserOfIdentity(state, id)
	switch {
	case former != nil && former.ID == u.ID:
		return nil, nil
	case linked:
		return nil, api.Errorf(api.AlreadyExists, "identity", "the identity is linked to %s: first run belfry user identity unlink %[1]s %s", former.ID, id)
	case len(u.Identities) >= api.IdentitiesMax:
		return nil, api.Errorf(api.TooLarge, "", "%s has %d linked identities, the most that a user may have: unlink one first", u.ID, api.IdentitiesMax)
	}

	events := c.ofUser(u.ID, u.Revision, &eventlog.IdentityLinked{Identity: id})
	if former != nil { // else the person would stay logged in as that user for hours
		events = append(events, c.ofUser(former.ID, former.Revision, &eventlog.TokenDeleted{Sessions: true})...)
	}
	return events, nil
}

// UnlinkIdentity undoes LinkIdentity.
type UnlinkIdentity struct {
	By
	Request api.IdentityUnlink
}

// Target implements Command.
func (c UnlinkIdentity) Target() (eventlog.Entity, string) { return eventlog.EntityUser, c.Request.ID }

func (c UnlinkIdentity) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityUser, "identity_unlink")
}

func (c UnlinkIdentity) decide(state *projection.State) ([]eventlog.Event, error) {
	u := state.UserByRef(c.Request.ID, true)
	id := c.Request.Identity

	switch {
	case u == nil:
		return nil, notFound(eventlog.EntityUser, c.Request.ID)
	case slices.Contains(u.Identities, id):
		return c.ofUser(u.ID, u.Revision, &eventlog.IdentityUnlinked{Identity: id}), nil
	case id != "" && id == access.IdentityThatCreated(u):
		return nil, api.Errorf(api.IllegalTransition, "identity", "the identity has created %s, so it has no link to undo: link it to another user, or delete this user", u.ID)
	}
	return nil, api.Errorf(api.NotFound, "identity", "the identity %s is not linked to %s: see belfry user identity list", show(id), u.ID)
}
