package web

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command/webhook"
)

// withHooks answers at the URLs of hooks, and passes all other requests on. A hook needs neither a login nor the guard: its
// token is in the URL, which a page of another site does not know. Never log or repeat that URL.
func (s *Server) withHooks(others http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token, below := strings.CutPrefix(r.URL.Path, api.HookPath)
		id, random, isToken := api.SplitHookToken(strings.TrimSuffix(token, "/"))
		switch {
		case !below, !isToken && r.Method != http.MethodPost: // the page of a hook has its id in place of the token
			others.ServeHTTP(w, r)
		case !isToken:
			refuse(w, api.NoSuchHook())
		default:
			s.deliver(w, r, api.HookPost{ID: id, TokenHash: api.HashToken(random), Header: r.Header.Clone()})
		}
	})
}

var errNotPost = errors.New("a webhook takes events only by POST: choose that method at the vendor")

// deliver responds to a request for the URL of a hook.
func (s *Server) deliver(w http.ResponseWriter, r *http.Request, post api.HookPost) {
	contentType, body, err := s.takeDelivery(w, r, post)
	switch {
	case errors.Is(err, errNotPost):
		w.Header().Set("Allow", http.MethodPost)
		say(w, http.StatusMethodNotAllowed, err.Error())
	case err != nil:
		s.logRefusal(r, err, "hook", post.ID) // it logs only what follows a right token, so the id is that of a hook
		refuse(w, api.AsError(err))
	default:
		w.Header().Set("Content-Type", contentType)
		w.Header().Set("X-Content-Type-Options", "nosniff") // the caller chooses a challenge
		w.Header().Set("Cache-Control", "no-store")
		_, _ = io.WriteString(w, body) // the reader went away
	}
}

// takeDelivery returns the response to a probe, or passes a vendor's POST on to the service.
func (s *Server) takeDelivery(w http.ResponseWriter, r *http.Request, post api.HookPost) (contentType, body string, err error) {
	opened := s.session.Load()
	if opened == nil {
		return "", "", api.Errorf(api.Unavailable, "", "this node does not serve now: try again")
	}
	if err := s.cfg.Logins.CheckHook(r.Context(), post); err != nil { // before the body, so that strangers cannot fill the memory
		return "", "", err
	}

	limitReadTime(w)
	raw, bodyMemory, err := s.readBody(w, r, api.HookBatchBytesMax+1, api.HookWait) // the leader refuses and lists a longer one
	if err != nil {
		return "", "", err
	}
	defer bodyMemory.Release()
	post.Body = raw

	// This node responds itself, because a probe is no delivery.
	if text, isProbe := webhook.Probe(r.Method, r.URL.Query(), post.Body); isProbe {
		return webhook.PlainText, text, nil
	}
	if r.Method != http.MethodPost {
		return "", "", errNotPost
	}

	decodingMemory, err := s.cfg.Budget.Delivery(r.Context(), len(post.Body))
	if err != nil {
		askToRetry(w)
		return "", "", err
	}
	defer decodingMemory.Release()

	for _, login := range api.HookBlindHeaders() {
		delete(post.Header, login)
	}
	request, _ := json.Marshal(post, jsontext.AllowInvalidUTF8(true)) // strings and bytes only
	ctx := protocol.WithTrace(r.Context(), protocol.ReadTrace(r.Header))
	answer, _, err := opened.Ask(ctx, "hook.deliver", "", "", request)
	if err != nil {
		return "", "", err
	}

	var accepted webhook.Accepted
	_ = json.Unmarshal(answer, &accepted) // the delivery is stored, whatever the leader says about it
	contentType, body = accepted.Response(r.Header)
	return contentType, body, nil
}
