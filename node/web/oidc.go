package web

import (
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/login"
	"github.com/belfryhq/belfry/projection"
)

// CallbackPath is where a provider of OpenID Connect sends people back.
const CallbackPath = "/oidc/callback"

const (
	// attemptSeconds is how long a person may take to log in at the provider.
	attemptSeconds = 30 * 60
	// nextBytesMax keeps the cookie of an attempt below the 4 KB that browsers store.
	nextBytesMax = 1000
)

// attemptCookie holds a login that is under way. It is Lax, because the way back begins at the provider's site.
func (s *Server) attemptCookie(value string, seconds int) http.Cookie {
	return http.Cookie{Name: s.cookieName() + "_oidc", Value: value, Path: CallbackPath, MaxAge: seconds, SameSite: http.SameSiteLaxMode}
}

// withProvider refuses requests unless the node has a provider, and serves.
func (s *Server) withProvider(next func(http.ResponseWriter, *http.Request, *session)) http.HandlerFunc {
	if s.cfg.OIDC != nil {
		return s.serving(next)
	}
	return func(w http.ResponseWriter, _ *http.Request) {
		refuse(w, api.Errorf(api.NotFound, "", "this node has no provider of OpenID Connect: log in with a token, or start it with --oidc-issuer"))
	}
}

// beginOIDC sends a browser to the provider.
func (s *Server) beginOIDC(w http.ResponseWriter, r *http.Request, _ *session) {
	a := login.Attempt{State: rand.Text(), Nonce: rand.Text(), Verifier: rand.Text() + rand.Text()} // a verifier has at least 43 characters
	next := ownPath(r.FormValue("next"))
	to, err := s.cfg.OIDC.Begin(r.Context(), a)
	if err != nil {
		s.failOIDC(w, r, "provider", next, err)
		return
	}
	kept := url.Values{"state": {a.State}, "nonce": {a.Nonce}, "verifier": {a.Verifier}, "next": {next}}
	s.setCookie(w, r, s.attemptCookie(kept.Encode(), attemptSeconds))
	http.Redirect(w, r, to, http.StatusSeeOther)
}

// ownPath returns a path of the page, or "/" in place of one that could lead to another site.
func ownPath(path string) string {
	_, err := url.Parse(path) // it refuses control characters, which browsers leave out
	if err != nil || !strings.HasPrefix(path, "/") || strings.HasPrefix(path, "//") || strings.Contains(path, `\`) || len(path) > nextBytesMax {
		return "/"
	}
	return path
}

// finishOIDC takes a browser that comes back from the provider.
func (s *Server) finishOIDC(w http.ResponseWriter, r *http.Request, opened *session) {
	var kept url.Values
	gone := s.attemptCookie("", -1)
	if cookie, err := r.Cookie(gone.Name); err == nil {
		kept, _ = url.ParseQuery(cookie.Value) // a damaged one fails below
	}
	s.setCookie(w, r, gone)
	a, next := login.Attempt{State: kept.Get("state"), Nonce: kept.Get("nonce"), Verifier: kept.Get("verifier")}, ownPath(kept.Get("next"))
	switch {
	case a.State == "" || a.Nonce == "" || a.State != r.FormValue("state"):
		s.failOIDC(w, r, "invalid", next, errors.New("this browser has not begun the login, or has begun it at another address than --url"))
		return
	case r.FormValue("error") != "":
		s.failOIDC(w, r, "denied", next, errors.New("the provider says "+r.FormValue("error")))
		return
	}
	person, err := s.cfg.OIDC.Finish(r.Context(), a, r.FormValue("code"))
	if err == nil {
		err = s.admitPerson(w, r, opened, person)
	}
	switch {
	case err == nil:
		w.Header().Set("Location", next) // http.Redirect would clean the path, which may give it two slashes
		w.WriteHeader(http.StatusSeeOther)
	case errors.Is(err, login.ErrAnswer):
		s.failOIDC(w, r, "invalid", next, err)
	case api.Is(err, api.AlreadyExists):
		s.failOIDC(w, r, "taken", next, err)
	default:
		s.failOIDC(w, r, "provider", next, err)
	}
}

// admitPerson begins a session of a person's user, and creates that at the first login.
func (s *Server) admitPerson(w http.ResponseWriter, r *http.Request, opened *session, person login.Identity) error {
	user := person.Slug + person.Suffix
	err := s.cfg.Logins.Read(r.Context(), func(st *projection.State) { // they may have had another name at their first login
		for _, known := range st.Records(eventlog.EntityUser) {
			if strings.HasSuffix(known.Header().ID, person.Suffix) {
				user = known.Header().ID
			}
		}
	})
	if err != nil {
		return err
	}
	return s.beginSession(w, r, opened, user, command.NewSession{Person: &person.Person})
}

// failOIDC sends a browser to the login, which explains the reason. The details are for the operator.
func (s *Server) failOIDC(w http.ResponseWriter, r *http.Request, reason, next string, err error) {
	s.cfg.Logins.Refused(api.Errorf(api.Unauthorized, "", "the login with OpenID Connect has failed: %v", err), "from", r.RemoteAddr, "route", r.Pattern)
	http.Redirect(w, r, "/login?"+url.Values{"failed": {reason}, "next": {next}}.Encode(), http.StatusSeeOther)
}
