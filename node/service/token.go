package service

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// tokens carries out the verbs of users' tokens, roles and identities.
type tokens struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
	site      string
	issuer    string
	prefix    api.SubjectPrefix
}

func (h *tokens) verbs() map[string]verb {
	return map[string]verb{
		"token_create": decoded(h.reader, h.create), "token_list": decoded(h.reader, h.list),
		"token_delete": refusing(emptyOwnerOfAllTokens, decoded(h.reader, h.delete)),
		"link":         decoded(h.reader, h.link), "set_role": decoded(h.reader, h.setRole), "roles": decoded(h.reader, h.roles),
		"me": decoded(h.reader, h.me),

		"identity_link":   decoded(h.reader, h.linkIdentity),
		"identity_list":   decoded(h.reader, h.listIdentities),
		"identity_unlink": decoded(h.reader, h.unlinkIdentity),
	}
}

func (h *tokens) me(ctx context.Context, r *request, _ api.ReadInput) (any, error) {
	return h.reader.Find(ctx, r.caller(), eventlog.EntityUser, api.Get{ID: r.user})
}

// anew returns the author of a command that ignores the request's id. Belfry does not keep a secret, so it cannot answer a
// repeated request with the first one. The repetition makes another. The first is harmless, as its answer was lost.
func (h *tokens) anew(r *request) command.By {
	by := h.changer.by(r)
	by.Cause, by.Digest = h.scheduler.NewCause(), ""
	return by
}

// storeAnew decides a command, also for a repeated request.
func (h *tokens) storeAnew(ctx context.Context, r *request, c command.Command) error {
	answer, err := h.changer.decide(ctx, r, scheduler.Request{Commands: []command.Command{c}})
	if err != nil {
		return err
	}
	return answer.Results[0].Err
}

func (h *tokens) create(ctx context.Context, r *request, in api.TokenCreate) (any, error) {
	if r.body.Kind("only") == jsontext.KindNull { // an unset variable must not give all rights
		in.Only = &[]string{}
	}
	if r.body.Kind("functions") == jsontext.KindNull {
		in.Functions = &[]string{}
	}
	if r.body.Has("project") && strings.TrimSpace(in.Project) == "" {
		return nil, api.Errorf(api.Invalid, "project", "project is empty: give the name of a project, or leave it out for all projects")
	}

	in.ID = cmp.Or(in.ID, r.user)
	token := api.NewToken(in.ID, rand.Text())
	if in.IsScoped() {
		token = api.NewScopedToken(in.ID, rand.Text())
	}

	pending := h.scheduler.CheckLevel(eventlog.LevelSafeDefaults)
	c, err := command.NewCreateToken(h.anew(r), in, api.HashToken(token), !api.Is(pending, api.UpgradePending))
	if err != nil {
		return nil, err
	}

	c.Machine = r.machine
	stored := projection.Token{TokenCreated: c.Token, Created: c.Now, CreatedBy: cmp.Or(c.Machine, c.User), Only: c.Only}
	if c.Scope != nil {
		stored.SetScope(c.Scope)
	}

	return api.NewTokenInfo{
		Token: token, TokenInfo: query.TokenInfo(stored), Note: cmp.Or(h.beyondRole(c), c.Note, h.unknownProject(in.Project)),
		SubjectPrefix: h.prefix.OfToken(token), InboxPrefix: api.TokenInboxPrefix(token),
	}, h.storeAnew(ctx, r, c)
}

// unknownProject warns of a mistyped project. It is no error, since a token may be created before the first apply.
func (h *tokens) unknownProject(project string) (note string) {
	if project == "" {
		return ""
	}

	isOfProject := func(r projection.Record) bool { return access.ProjectOf(r) == project }
	_ = h.scheduler.Look(func(st *projection.State) { // after a defect, the response has no note
		if !slices.ContainsFunc(st.Records(eventlog.EntityFunction), isOfProject) {
			note = fmt.Sprintf("no function is in the project %q yet: check the name, or apply the project", project)
		}
	})
	return note
}

// beyondRole warns of the operations of a narrowed token that its user's role refuses. They are no error, since roles change.
func (h *tokens) beyondRole(c command.CreateToken) string {
	if c.Only == nil {
		return ""
	}

	role := h.reader.RoleOf(c.ID)
	refused := slices.DeleteFunc(slices.Clone(*c.Only), role.May)
	if len(refused) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has the role %s, which does not allow %s: a token never has more rights than its user", c.ID, role, strings.Join(refused, ", "))
}

func (h *tokens) link(ctx context.Context, r *request, in api.LinkCreate) (any, error) {
	if h.site == "" {
		return nil, api.Errorf(api.IllegalTransition, "", "this Belfry has no web UI, so a link leads nowhere: use user.token_create")
	}
	c := command.CreateToken{By: h.anew(r), ID: cmp.Or(in.ID, r.user), Machine: r.machine}
	secret := api.NewToken(c.ID, rand.Text())
	c.Token = eventlog.TokenCreated{Hash: api.HashToken(secret), Kind: eventlog.TokenLink, Expires: eventlog.TimeOf(c.Now.Std().Add(api.LinkLifetime))}
	// Browsers do not send a fragment, so no proxy logs the secret, and no preview of a chat uses it up.
	return api.Link{URL: h.site + "/login#" + secret, Expires: c.Token.Expires}, h.storeAnew(ctx, r, c)
}

// beginSession is a verb of the HTTP door.
func (h *tokens) beginSession(ctx context.Context, r *request, in command.NewSession) (any, error) {
	return struct{}{}, h.storeAnew(ctx, r, command.BeginSession{By: h.anew(r), Session: in})
}

func (h *tokens) delete(ctx context.Context, r *request, in api.TokenDelete) (any, error) {
	owner := api.UserOfToken(in.Token)
	if owner != "" { // a token that has leaked can be deleted as it was found
		in.Token = eventlog.TokenCreated{Hash: api.HashToken(in.Token)}.ID()
	}
	c := command.DeleteToken{By: h.changer.by(r), ID: cmp.Or(in.ID, owner, r.user), Tokens: eventlog.TokenDeleted{Token: in.Token, All: in.All}}
	return api.Deleted{ID: cmp.Or(in.Token, "all"), Deleted: true}, h.changer.store(ctx, r, c)
}

func (h *tokens) list(ctx context.Context, r *request, in api.TokenList) (any, error) {
	id := cmp.Or(in.ID, r.user)
	var u *projection.User
	var refusal error
	err := h.reader.Read(ctx, r.caller(), func(st *projection.State) {
		u = st.UserByRef(id, true)
		_, refusal = access.Check(st, access.Request{User: r.user, Entity: eventlog.EntityUser, Verb: "token_list", For: []string{id}})
	})
	if err = cmp.Or(err, refusal); err != nil {
		return nil, err
	}
	if u == nil {
		return nil, api.Errorf(api.NotFound, "", "there is no user with the id %q: see user.list", id)
	}
	var answer api.Tokens
	now := eventlog.TimeOf(time.Now())
	for _, t := range slices.Backward(u.Tokens) {
		if t.ValidAt(now) {
			answer.Tokens = append(answer.Tokens, query.TokenInfo(t))
		}
	}
	return answer, nil
}

func (h *tokens) setRole(ctx context.Context, r *request, in api.SetRole) (any, error) {
	if err := h.changer.store(ctx, r, command.SetRole{By: h.changer.by(r), Request: in}); err != nil {
		return nil, err
	}
	answer := api.SetRole{ID: in.ID, Role: in.Role}
	_ = h.scheduler.Look(func(st *projection.State) { // after a defect, the answer has no note
		switch u, hook := st.UserByRef(in.ID, true), st.HookOf(in.ID); {
		case access.RoleOf(u) == access.Superuser:
			answer.Note = fmt.Sprintf("%s is a superuser and may still do everything: the role counts after belfry user update %[1]s --superuser=false", in.ID)
		case hook != nil && !access.May(u, "message.send"):
			answer.Note = fmt.Sprintf("webhooks that send as %s, such as %q, now refuse deliveries: renew them, and give the vendors the new URLs", in.ID, hook.Name)
		}
	})
	return answer, nil
}

func (h *tokens) roles(ctx context.Context, r *request, _ api.RoleList) (any, error) {
	var users []projection.Record
	err := h.reader.Read(ctx, r.caller(), func(st *projection.State) { users = st.Records(eventlog.EntityUser) })
	roles := map[string]string{}
	for _, u := range users {
		roles[u.Header().ID] = access.RoleOf(u.(*projection.User)).String()
	}
	return api.Roles{Roles: roles}, err
}
