package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func (h *tokens) linkIdentity(ctx context.Context, r *request, in api.IdentityLink) (any, error) {
	c := command.LinkIdentity{By: h.changer.by(r), Request: in}
	if err := h.changer.store(ctx, r, c); err != nil {
		return nil, err
	}

	answer := api.IdentityChange{ID: in.ID}
	_ = h.scheduler.Look(func(st *projection.State) { // after a defect the node stops
		answer.Identity, _ = c.Identity(st) // the command has checked it

		for _, record := range st.Records(eventlog.EntityUser) {
			if u := record.(*projection.User); u.ID != in.ID && access.IdentityThatCreated(u) == answer.Identity {
				answer.Note = fmt.Sprintf("the person's first login created %s, which keeps its role, tokens and address: remove it with belfry user delete %[1]s", u.ID)
			}
		}
	})

	if in.Issuer != "" && h.issuer != "" && in.Issuer != h.issuer { // not an error: links may precede a change of the provider
		answer.Note = fmt.Sprintf("the link has no effect while --oidc-issuer is %q: if you meant that issuer, link again with it, and run belfry user identity unlink %s %s",
			h.issuer, in.ID, answer.Identity)
	}
	return answer, nil
}

func (h *tokens) unlinkIdentity(ctx context.Context, r *request, in api.IdentityUnlink) (any, error) {
	if err := h.changer.store(ctx, r, command.UnlinkIdentity{By: h.changer.by(r), Request: in}); err != nil {
		return nil, err
	}

	answer := api.IdentityChange{ID: in.ID, Identity: in.Identity}
	_ = h.scheduler.Look(func(st *projection.State) { // after a defect, the answer has no note
		if u := st.UserByRef(in.ID, true); u != nil && len(u.Tokens) > 0 {
			answer.Note = fmt.Sprintf("tokens that the person has made as %s still work: if the link was a mistake, run belfry user token delete %[1]s --all", u.ID)
		}
	})
	return answer, nil
}

func (h *tokens) listIdentities(ctx context.Context, r *request, in api.IdentityList) (any, error) {
	var users []projection.Record
	err := h.reader.Read(ctx, r.caller(), func(st *projection.State) { users = st.Records(eventlog.EntityUser) })
	if err != nil {
		return nil, err
	}

	all := identitiesOf(users)
	if in.ID == "" {
		return api.Identities{Identities: all}, nil
	}

	if !slices.ContainsFunc(users, func(u projection.Record) bool { return u.Header().ID == in.ID }) {
		return nil, api.Errorf(api.NotFound, "", "there is no user with the id %q: see user.list", in.ID)
	}
	return api.Identities{Identities: slices.DeleteFunc(all, func(i api.Identity) bool { return i.User != in.ID })}, nil
}

// identitiesOf returns each identity once, with the user that it logs in as.
func identitiesOf(users []projection.Record) (all []api.Identity) {
	linked := map[string]bool{}
	for _, record := range users {
		u := record.(*projection.User)
		for _, id := range u.Identities {
			linked[id] = true
			all = append(all, api.Identity{Identity: id, User: u.ID, Linked: true})
		}
	}

	for _, record := range users {
		u := record.(*projection.User)
		if id := access.IdentityThatCreated(u); id != "" && !linked[id] {
			all = append(all, api.Identity{Identity: id, User: u.ID})
		}
	}

	slices.SortStableFunc(all, func(a, b api.Identity) int { return cmp.Compare(a.User, b.User) })
	return all
}
