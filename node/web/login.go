package web

import (
	"cmp"
	"context"
	"crypto/subtle"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/projection"
)

// callerKey is the key of the calling user's id in the context of a request that has passed admit.
type callerKey struct{}

func userOf(r *http.Request) string { return r.Context().Value(callerKey{}).(string) }

// scopedRoutes are open to a token for some functions. They get all that they show from the API, as the caller.
var scopedRoutes = []string{"POST /api/{entity}/{verb}", "GET /api/files/{id}", "POST /api/result.csv", "GET /api/events"}

// admit lets a request through if its caller may ask for a verb; "" needs no role. The request ends with the token.
func (s *Server) admit(verb string, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		named := r.Header.Get(HeaderUser)
		if s.isLocalAccess(r) {
			next(w, r.WithContext(context.WithValue(r.Context(), callerKey{}, named)))
			return
		}
		caller, err := s.caller(r)
		switch {
		case err != nil:
		case caller.User == nil: // an open Belfry
			s.cfg.Logins.NoteTokenless(api.DoorHTTP, s.shownCaller(r), r.UserAgent(), nil)
			next(w, r.WithContext(context.WithValue(r.Context(), callerKey{}, namedOrAdmin(r))))
			return
		case named != "" && named != caller.User.ID:
			err = api.Errorf(api.Forbidden, HeaderUser, "%s names another user than the token, which is that of %s: leave the header out", HeaderUser, caller.User.ID)
		case verb != "" && !access.May(caller.User, verb):
			err = api.Errorf(api.Forbidden, "", "%s needs the right to %s, which the role %s does not have: ask a superuser for another role", r.URL.Path, verb, access.RoleOf(caller.User))
		case caller.Token.IsScoped() && !slices.Contains(scopedRoutes, r.Pattern):
			err = api.Errorf(api.Forbidden, "", "%s is not limited to the scope of this token: use another token", r.URL.Path)
		default:
			err = checkToken(caller.Token, verb, r)
		}
		if err != nil {
			s.deny(w, r, err)
			return
		}
		ctx, cancel := context.WithCancelCause(context.WithValue(r.Context(), callerKey{}, caller.User.ID))
		defer cancel(nil)
		if caller.Token.Only != nil {
			ctx = protocol.WithToken(ctx, caller.Token.ID())
		}
		defer s.cfg.Logins.Watch(caller, verb, func() {
			cancel(api.Errorf(api.Unauthorized, "", "the token has expired or was deleted during the request: give another one; a change may have been stored"))
		})()
		next(w, r.WithContext(ctx))
	}
}

// checkToken leaves a batch of items to the service, which reads its body.
func checkToken(token projection.Token, verb string, r *http.Request) error {
	operation := cmp.Or(verb, operationOf(r))
	if verb == "" && operation == "item.create_many" {
		return access.CheckBatch(token, true)
	}
	return access.CheckToken(token, operation)
}

// operationOf returns the operation that a narrowed token needs for a route without a role. /status and /metrics show the
// status of the cluster.
func operationOf(r *http.Request) string {
	if entity := r.PathValue("entity"); entity != "" {
		return entity + "." + r.PathValue("verb")
	}
	return "cluster.status"
}

func namedOrAdmin(r *http.Request) string {
	if named := r.Header.Get(HeaderUser); named != "" {
		return named
	}
	return api.Admin
}

// caller returns who has sent a request. On an open Belfry, the User is nil for a request that needs no token and has none.
func (s *Server) caller(r *http.Request) (login.Caller, error) {
	logins := s.cfg.Logins
	named, token := credentials(r)
	cookie, _ := r.Cookie(s.cookieName())
	switch {
	case api.UserOfToken(token) != "": // other credentials may be meant for a proxy
	case s.cookieName() == "" && logins.Closed() && len(r.Cookies()) > 0: // the page must not take that for a logout
		return login.Caller{}, errNotServing()
	case cookie != nil && fromOtherSite(r):
		return login.Caller{}, errOtherSite()
	case cookie != nil:
		caller, err := logins.Admit(r.Context(), "", cookie.Value)
		if err != nil && !logins.Closed() {
			err = admitPeer(r) // an old cookie must not lock a person out
		}
		return caller, err
	case !logins.Closed() && !strings.HasPrefix(token, "belfry_"):
		return login.Caller{}, admitPeer(r)
	}
	return logins.Admit(r.Context(), named, token)
}

// credentials returns the user and the token in the header Authorization. A bearer names no user.
func credentials(r *http.Request) (user, token string) {
	if user, token, ok := r.BasicAuth(); ok {
		return user, token
	}
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return "", strings.TrimSpace(token)
	}
	return "", ""
}

// fromOtherSite says that a page of another origin has caused a request. SameSite does not keep the cookie from those of
// another port or a sibling domain.
func fromOtherSite(r *http.Request) bool {
	if site := r.Header.Get("Sec-Fetch-Site"); site != "" {
		return site != "same-origin" && site != "none"
	}
	origin, err := url.Parse(r.Header.Get("Origin"))
	return err != nil || origin.String() != "" && origin.Host != r.Host
}

func errOtherSite() *api.Error {
	return api.Errorf(api.Forbidden, "", "this request comes from a page of another site: use Belfry's web UI, or a program")
}

// isLocalAccess says that a request shows the secret in the data directory, and asks for what that allows.
func (s *Server) isLocalAccess(r *http.Request) bool {
	if !slices.Contains([]string{"/api/user/token_create", "/api/user/link", "/status"}, r.URL.Path) {
		return false
	}
	_, token := credentials(r)
	return token != "" && subtle.ConstantTimeCompare([]byte(token), []byte(s.cfg.LocalSecret)) == 1
}

// deny answers with an error, and notes it if it is a refusal of access.
func (s *Server) deny(w http.ResponseWriter, r *http.Request, err error) {
	_, token := credentials(r)
	s.logRefusal(r, err, "user", api.UserOfToken(token), "route", r.Pattern)
	refusal := api.AsError(err)
	switch {
	case refusal.Code == api.Unauthorized:
		w.Header().Set("WWW-Authenticate", `Bearer realm="belfry"`) // Basic would make browsers show their own dialog
	case refusal.Code == api.Unavailable && r.Header.Get("Accept") == "text/event-stream":
		_, end := startStream(w, r, nil) // a browser connects again after the end of a stream, but never after an error
		end()
		return
	}
	refuse(w, refusal)
}
