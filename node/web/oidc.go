package web

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/projection"
)

// CallbackPath is where a provider of OpenID Connect sends people back.
const CallbackPath = "/oidc/callback"

const (
	// refusedSeconds is how long a browser remembers a refused login.
	refusedSeconds = 10 * 60
	// failureLengthMax is how many characters of a failure are logged. It may quote a provider, or a browser's address bar.
	failureLengthMax = 1000
)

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

	begin := s.cfg.OIDC.Begin
	used := s.promptCookie(-1)
	if len(r.CookiesNamed(used.Name)) > 0 {
		begin = s.cfg.OIDC.BeginWithPrompt
		s.setCookie(w, r, used)
	}

	to, err := begin(r.Context(), a)
	if err != nil {
		s.failOIDC(w, r, reasonOf(err), next, err)
		return
	}
	s.keepAttempt(w, r, a, next)
	http.Redirect(w, r, to, http.StatusSeeOther)
}

// finishOIDC takes a browser that comes back from the provider.
func (s *Server) finishOIDC(w http.ResponseWriter, r *http.Request, opened *session) {
	a, next, found := s.takeAttempt(w, r, r.FormValue("state"))
	if !found {
		s.failOIDC(w, r, "invalid", next, errors.New("this browser has not begun the login, or has begun it at another address than --url"))
		return
	}

	if code := r.FormValue("error"); code != "" {
		s.failOIDC(w, r, reasonOfCode(code), next, fmt.Errorf("the provider says %q: %q", code, r.FormValue("error_description")))
		return
	}

	person, err := s.cfg.OIDC.Finish(r.Context(), a, r.FormValue("code"))
	if err == nil {
		err = s.admitPerson(w, r, opened, person)
	}
	if errors.Is(err, login.ErrNotAllowed) {
		s.setCookie(w, r, s.promptCookie(refusedSeconds))
	}
	if err != nil {
		s.failOIDC(w, r, reasonOf(err), next, err)
		return
	}

	if person.UserinfoErr != nil {
		s.cfg.Logger.Warn("a single sign-on has used only the ID token, so name or address may be missing: check that this node reaches the provider's userinfo endpoint",
			"error", api.Cut(person.UserinfoErr.Error(), failureLengthMax))
	}
	w.Header().Set("Location", next) // http.Redirect would clean the path, which may give it two slashes
	w.WriteHeader(http.StatusSeeOther)
}

// admitPerson begins a session of a person's user, and creates that at the first login.
func (s *Server) admitPerson(w http.ResponseWriter, r *http.Request, opened *session, person login.Identity) error {
	id := strings.TrimPrefix(person.Suffix, "-")
	user := person.Slug + person.Suffix

	err := s.cfg.Logins.Read(r.Context(), func(st *projection.State) {
		known, linked := access.UserOfIdentity(st, id)
		if known != nil {
			user = known.ID
		}
		if linked {
			person.Linked = id
		}
	})
	if err != nil {
		return err
	}

	err = s.beginSession(w, r, opened, user, command.NewSession{Person: &person.Person})
	if api.Is(err, api.AlreadyExists) {
		s.setCookie(w, r, s.refusedCookie(id))
	}
	if err != nil {
		return fmt.Errorf("identity %s: %w", id, err)
	}
	return nil
}

// promptCookie lets a person choose another account at the next login. The provider would use the refused one again.
func (s *Server) promptCookie(seconds int) http.Cookie {
	return http.Cookie{Name: s.cookieName() + "_prompt", Value: "1", Path: "/oidc/", MaxAge: seconds, SameSite: http.SameSiteLaxMode}
}

// refusedCookie takes the identity of a refused person to the login page. In the page's URL, a stranger could send the person
// another identity, which a superuser would then link to the person's user.
func (s *Server) refusedCookie(id string) http.Cookie {
	return http.Cookie{Name: s.cookieName() + "_refused", Value: id, Path: "/api/session", MaxAge: refusedSeconds, SameSite: http.SameSiteStrictMode}
}

// refusedIdentity returns the value of refusedCookie, or "".
func (s *Server) refusedIdentity(r *http.Request) string {
	cookie, err := r.Cookie(s.refusedCookie("").Name)
	if err != nil || !access.IsIdentity(cookie.Value) {
		return ""
	}
	return cookie.Value
}

// reasonOf returns the word for which the login page has an explanation.
func reasonOf(err error) string {
	switch {
	case errors.Is(err, login.ErrAnswer), api.Is(err, api.Unauthorized):
		return "invalid"
	case errors.Is(err, login.ErrNotAllowed):
		return "restricted"
	case errors.Is(err, login.ErrIssuer), errors.Is(err, login.ErrSetup):
		return "setup"
	case api.Is(err, api.Forbidden):
		return "deleted"
	case api.Is(err, api.AlreadyExists):
		return "taken"
	}
	return "provider"
}

// reasonOfCode is reasonOf for an error code of OAuth.
func reasonOfCode(code string) string {
	switch code {
	case "server_error", "temporarily_unavailable":
		return "provider"
	case "invalid_request", "invalid_scope", "invalid_client", "unauthorized_client", "unsupported_response_type":
		return "setup"
	}
	return "denied"
}

// failOIDC sends a browser to the login, which explains the reason. The details are for the operator.
func (s *Server) failOIDC(w http.ResponseWriter, r *http.Request, reason, next string, err error) {
	details := api.Cut(err.Error(), failureLengthMax)
	refusal := &api.Error{Code: api.Unauthorized, Message: "the login with OpenID Connect has failed: " + details} // Errorf would cut the advice

	// The log folds refusals into one line. With a fingerprint, it folds only those with the same details.
	s.logRefusal(r, refusal, "route", r.Pattern, "fingerprint", api.HashToken(details)[:8])
	http.Redirect(w, r, "/login?"+url.Values{"failed": {reason}, "next": {next}}.Encode(), http.StatusSeeOther)
}
