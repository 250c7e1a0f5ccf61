package web

import (
	"net/http"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
)

// withHooks answers at the URLs of hooks, and passes all other requests on. A hook needs neither a login nor the guard: its
// token is in the URL, which a page of another site does not know. Never log or repeat that URL.
func (s *Server) withHooks(others http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token, below := strings.CutPrefix(r.URL.Path, api.HookPath)
		id, random, isToken := api.SplitHookToken(strings.TrimSuffix(token, "/"))
		switch post := r.Method == http.MethodPost; {
		case !below, !isToken && !post: // the page of a hook has its id in place of the token
			others.ServeHTTP(w, r)
		case !isToken:
			refuse(w, api.NoSuchHook())
		case !post:
			w.Header().Set("Allow", http.MethodPost)
			say(w, http.StatusMethodNotAllowed, "a hook takes only POST: give this URL to the vendor")
		default:
			s.deliver(w, r, api.HookPost{ID: id, TokenHash: api.HashToken(random), Header: r.Header.Clone()})
		}
	})
}

// deliver passes a vendor's POST on to the service.
func (s *Server) deliver(w http.ResponseWriter, r *http.Request, post api.HookPost) {
	opened := s.session.Load()
	if opened == nil {
		refuse(w, api.Errorf(api.Unavailable, "", "this node does not serve now: try again"))
		return
	}
	err := s.cfg.Logins.CheckHook(r.Context(), post) // before the body, so that strangers cannot fill the memory
	if err != nil {
		refuse(w, api.AsError(err))
		return
	}
	if post.Body, err = readOfStranger(w, r, api.HookBodyBytesMax+1); err != nil { // the leader refuses and lists a longer one
		refuse(w, api.Errorf(api.Unavailable, "", "the body did not arrive whole: send it again"))
		return
	}
	for _, login := range api.HookBlindHeaders() {
		delete(post.Header, login)
	}
	request, _ := json.Marshal(post, jsontext.AllowInvalidUTF8(true)) // strings and bytes only
	answer, _, err := opened.Ask(r.Context(), "hook.deliver", "", "", request)
	if err != nil {
		s.cfg.Logins.Refused(err, "from", r.RemoteAddr, "hook", post.ID) // only after a right token, so the id is that of a hook
		refuse(w, api.AsError(err))
		return
	}
	reply(w, http.StatusOK, answer)
}
