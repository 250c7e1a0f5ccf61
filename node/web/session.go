package web

import (
	"cmp"
	"crypto/rand"
	"encoding/json/v2"
	"net/http"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const (
	// loginBytesMax bounds the body of a login, which anybody may send.
	loginBytesMax = 4096
	// sessionNameMax is how many characters of a browser's name describe its session.
	sessionNameMax = 150
	// askMax is how many superusers a session names.
	askMax = 5
)

// cookieName is named after the Belfry, since all ports of a host share their cookies. It is "" while the node does not serve.
func (s *Server) cookieName() string {
	if opened := s.session.Load(); opened != nil {
		return "belfry_" + api.HashToken(opened.Stream)[:8]
	}
	return ""
}

// setCookie sets a cookie that scripts cannot read. With a negative MaxAge, it deletes one.
func (s *Server) setCookie(w http.ResponseWriter, r *http.Request, cookie http.Cookie) {
	origin := cmp.Or(r.Header.Get("Origin"), s.cfg.URL) // tells of a proxy that speaks TLS
	cookie.HttpOnly, cookie.Secure = true, r.TLS != nil || strings.HasPrefix(origin, "https:")
	http.SetCookie(w, &cookie)
}

// serving refuses requests while the node starts or stops.
func (s *Server) serving(next func(http.ResponseWriter, *http.Request, *session)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if opened := s.session.Load(); opened != nil {
			next(w, r, opened)
		} else {
			refuse(w, errNotServing())
		}
	}
}

func errNotServing() *api.Error {
	return api.Errorf(api.Unavailable, "", "this node starts or stops: try again")
}

// showSession tells the web UI and the Go client who is logged in.
func (s *Server) showSession(w http.ResponseWriter, r *http.Request, opened *session) {
	w.Header().Set(protocol.HeaderPrefix, opened.prefix())

	switch caller, err := s.caller(r); {
	case api.Is(err, api.Unauthorized):
		s.describe(w, r, "", projection.Token{})
	case err != nil:
		s.deny(w, r, err)
	case caller.User == nil: // an open Belfry, where a proxy may name the user
		s.describe(w, r, r.Header.Get(HeaderUser), projection.Token{})
	default:
		s.describe(w, r, caller.User.ID, caller.Token)
	}
}

// describe answers with the session of a user. user is "" for a visitor. shown is empty without a login.
func (s *Server) describe(w http.ResponseWriter, r *http.Request, user string, shown projection.Token) {
	answer := api.Session{LoggedIn: shown.Hash != "", Closed: s.cfg.Logins.Closed(), OIDC: s.cfg.OIDC != nil, Identity: s.refusedIdentity(r)}
	if !answer.LoggedIn {
		answer.Refusal = peerRefusal(r)
	}

	_ = s.cfg.Logins.Look(func(st *projection.State) { // after a defect the answer names no user
		u := st.UserByRef(user, true)
		if u == nil {
			return
		}
		answer.User, answer.Name, answer.Role, answer.May = u.ID, u.Name, access.RoleOf(u).String(), access.Verbs(u)
		answer.May = slices.DeleteFunc(answer.May, func(verb string) bool { return access.CheckToken(shown, verb) != nil })
		if shown.Only == nil { // a program needs no addresses of people
			answer.Ask = superusers(st)
		}
	})
	raw, _ := json.Marshal(answer) // its strings were JSON before
	reply(w, http.StatusOK, raw)
}

// superusers returns the names and e-mail addresses of the oldest superusers.
func superusers(st *projection.State) (names []string) {
	for _, r := range slices.Backward(st.Records(eventlog.EntityUser)) {
		if u := r.(*projection.User); u.Superuser() && len(names) < askMax {
			name, email := u.Name, ""
			if json.Unmarshal(u.Fields["email"], &email) == nil && email != "" {
				name += " <" + email + ">"
			}
			names = append(names, name)
		}
	}
	return names
}

// logIn gives a session for a token or a link.
func (s *Server) logIn(w http.ResponseWriter, r *http.Request, opened *session) {
	var in api.Login
	limitReadTime(w)
	body, _, err := s.readBody(w, r, loginBytesMax, 0) // too small for a lease
	if err != nil || !isJSON(r) || json.Unmarshal(body, &in, json.RejectUnknownMembers(true)) != nil || (in.Token == "") == (in.Link == "") {
		refuse(w, api.Errorf(api.Invalid, "", `the login cannot be read: send {"user","token"} or {"link"} as application/json`))
		return
	}
	proof, name := strings.TrimSpace(in.Token+in.Link), strings.TrimSpace(in.User)
	caller, err := s.cfg.Logins.Find(r.Context(), "", proof) // here, so that strangers give the leader no work
	switch {
	case api.Is(err, api.Unauthorized) && in.Link != "":
		err = api.Errorf(api.Unauthorized, "link", "the link is used, incomplete, or older than 24 hours: ask a superuser for a new one")
	case err != nil:
	case name != "" && !strings.EqualFold(name, caller.User.ID) && !strings.EqualFold(name, caller.User.Name):
		err = api.Errorf(api.Unauthorized, "user", "the token belongs to another user than the one that is named: name %s, or give another token", caller.User.ID)
	default:
		err = s.beginSession(w, r, opened, caller.User.ID, command.NewSession{Proof: caller.Token.Hash})
	}
	if err != nil {
		s.deny(w, r, err)
		return
	}
	s.describe(w, r, caller.User.ID, caller.Token)
}

// beginSession stores a session and sets its cookie. When it returns, this node knows the session.
func (s *Server) beginSession(w http.ResponseWriter, r *http.Request, opened *session, user string, session command.NewSession) error {
	token := api.NewToken(user, rand.Text())
	session.Hash, session.Name = api.HashToken(token), api.Cut(r.UserAgent(), sessionNameMax)
	body, _ := json.Marshal(session) // api.Cut has made the name valid
	if _, _, err := opened.Ask(r.Context(), "session.begin", user, "", body); err != nil {
		return err
	}
	s.setCookie(w, r, http.Cookie{Name: s.cookieName(), Value: token, Path: "/", MaxAge: int(api.SessionLifetime.Seconds()), SameSite: http.SameSiteStrictMode})
	_, _ = s.cfg.Logins.Admit(r.Context(), "", token) // it catches up with the leader
	return nil
}

// logOut ends the session of the cookie.
func (s *Server) logOut(w http.ResponseWriter, r *http.Request, opened *session) {
	caller, err := s.caller(r)
	if err == nil && caller.Token.Kind == eventlog.TokenSession {
		body, _ := json.Marshal(api.TokenDelete{Token: caller.Token.ID()})
		_, _, err = opened.Ask(r.Context(), "user.token_delete", caller.User.ID, "", body)
	}
	if err != nil && !api.Is(err, api.Unauthorized) && !api.Is(err, api.NotFound) {
		s.deny(w, r, err)
		return
	}
	s.setCookie(w, r, http.Cookie{Name: s.cookieName(), Path: "/", MaxAge: -1, SameSite: http.SameSiteStrictMode})
	s.describe(w, r, "", projection.Token{})
}
