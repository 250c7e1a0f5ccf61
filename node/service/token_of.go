package service

import (
	"context"
	"regexp"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// tokenID matches the last word of an api.TokenInboxPrefix.
var tokenID = regexp.MustCompile(`^[0-9a-f]{12}$`)

// tokenOfMessage is tokenOf for a message. The subject of a scoped token overrules all else, since NATS lets the token
// publish nowhere else. So its scope also holds for a request without a reply subject.
func (s *Service) tokenOfMessage(ctx context.Context, r *request, m *nats.Msg) (projection.Token, error) {
	id, isNamed := api.TokenOf(m.Subject)
	if !isNamed {
		return s.tokenOf(ctx, r, m.Header.Get(protocol.HeaderToken))
	}
	if !tokenID.MatchString(id) {
		return projection.Token{}, api.Errorf(api.Unauthorized, "", "the subject has no id of a token after its ~: use the subject_prefix of user.token_create")
	}

	token, err := findToken(ctx, s.cfg.Scheduler, r.user, id)
	if err != nil {
		return token, err
	}
	return token, access.CheckToken(token, r.verb) // an external NATS does not know its operations
}

// tokenOf returns the token of a request, or the zero value if none limits it. named is the id that the web server has sent.
//
// Over NATS, the token is the one that will read the response. A narrowed token can forge a header or a reply subject, but it
// can read only its own inbox. So the inbox overrules the header.
func (s *Service) tokenOf(ctx context.Context, r *request, named string) (projection.Token, error) {
	rest, isOfUser := strings.CutPrefix(r.reply, api.InboxPrefix(r.user)+".")
	id, _, _ := strings.Cut(rest, ".")
	if !isOfUser || !tokenID.MatchString(id) || s.cfg.HasListener == nil { // an external NATS takes no tokens
		return findToken(ctx, s.cfg.Scheduler, r.user, named)
	}

	token := projection.Token{Only: &[]string{}}            // a token that was just revoked may read nothing
	_ = s.cfg.Scheduler.Look(viewToken(r.user, id, &token)) // the request meets the same defect
	return token, nil
}

// findToken returns the token with an id, and the zero value for "". It waits for the log only before a refusal.
func findToken(ctx context.Context, state *scheduler.Scheduler, user, id string) (token projection.Token, err error) {
	if id == "" {
		return token, nil
	}

	view := viewToken(user, id, &token)
	err = state.Look(view)
	if err == nil && token.Hash == "" {
		err = state.Read(ctx, view)
	}
	if err == nil && token.Hash == "" {
		err = api.Errorf(api.Unauthorized, "", "the token was deleted during the request: give another one; a change may have been stored")
	}
	return token, err
}

// viewToken leaves found as it is if the user has no such token.
func viewToken(user, id string, found *projection.Token) scheduler.View {
	return func(st *projection.State) {
		u := st.UserByRef(user, true)
		if u == nil {
			return
		}

		for _, token := range u.Tokens {
			if token.ID() == id {
				*found = token
			}
		}
	}
}
