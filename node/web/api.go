package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/feed"
)

// HeaderUser names the calling user of a request. Without it, the user of the token calls, or admin on an open Belfry.
const HeaderUser = "Belfry-User"

// API is what the paths below /api need of a node.
type API struct {
	// Callers is a connection of a caller.
	Callers *nats.Conn
	// Prefix is the first word of the API's subjects. Defaults to belfry.
	Prefix string
	Feed   *feed.Feed
	// Stream is the id of the event stream. It tells this Belfry from others.
	Stream string
	// Ask carries out a request in this process, also one that only doors may send: see service.Service.Ask.
	Ask func(ctx context.Context, verb, user, id string, body []byte) (answer []byte, cause string, err error)
}

// session is an API from Open to Close.
type session struct {
	API
	life    *lifecycle.Life // ends with Close
	answers answers
}

// Open makes the paths below /api answer.
func (s *Server) Open(a API) {
	s.session.Store(&session{API: a, life: lifecycle.New()})
}

// Close ends all streams of events, and refuses further requests below /api. Requests that are
// under way still get their answers. It does nothing before Open.
func (s *Server) Close() {
	if opened := s.session.Swap(nil); opened != nil {
		opened.life.Stop()
	}
}

// tokenPattern matches words that are safe in a subject: without it, a path could reach other
// subjects.
var tokenPattern = regexp.MustCompile(`^[a-z0-9_-]+$`)

// call passes a request on to the API on NATS, and its answer back.
func (s *Server) call(w http.ResponseWriter, r *http.Request) {
	entity, verb := r.PathValue("entity"), r.PathValue("verb")
	opened, id := s.session.Load(), r.Header[api.HeaderRequestID]
	switch {
	case !tokenPattern.MatchString(entity) || !tokenPattern.MatchString(verb):
		unknown(w, r)
		return
	case !isJSON(r):
		refuse(w, api.Errorf(api.Invalid, "Content-Type", "the request has the wrong type: send Content-Type: application/json"))
		return
	case r.URL.RawQuery != "":
		refuse(w, misplaced(r.URL.RawQuery))
		return
	case len(id) > 0 && id[0] == "":
		refuse(w, api.Errorf(api.Invalid, api.HeaderRequestID, "the request id is empty: give one, or leave the header out; nothing was stored"))
		return
	case opened == nil:
		refuse(w, s.notOpen())
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, api.RequestBytesMax))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		refuse(w, api.Errorf(api.TooLarge, "", "the request has more than %d bytes: send less at once", api.RequestBytesMax))
		return
	} else if err != nil {
		return // the caller went away
	}
	ctx, user := r.Context(), userOf(r)
	if len(id) > 0 {
		ctx = client.WithRequestID(ctx, id[0])
	}
	from, _ := ctx.Value(connection{}).(string)
	ask := func(ctx context.Context) (jsontext.Value, error) {
		return client.New(opened.Callers, user).WithPrefix(opened.Prefix).Forward(ctx, from, entity, verb, body)
	}
	var answer jsontext.Value
	if known := r.Header.Get(HeaderSeq); known != "" && client.IsRead(verb) {
		after, apiErr := knownSeq(known)
		if apiErr != nil {
			refuse(w, apiErr)
			return
		}
		question := fmt.Sprintf("%s %s.%s %s", user, entity, verb, body)
		answer, err = opened.answers.get(ctx, question, after, opened.Feed.LastSeq(), ask)
	} else {
		answer, err = ask(ctx)
	}
	if ended := context.Cause(r.Context()); api.Is(ended, api.Unauthorized) {
		err = ended
	} else if ended != nil {
		return // the caller went away
	}
	if err != nil {
		apiErr, ok := errors.AsType[*api.Error](err)
		if !ok {
			apiErr = api.Errorf(api.Internal, "", "%v", err)
		}
		refuse(w, apiErr)
		return
	}
	reply(w, http.StatusOK, answer)
}

// misplaced is the error for a request with parameters in its URL. Without it, ?dry_run=true would be ignored, and the
// request carried out.
func misplaced(query string) *api.Error {
	name, _, _ := strings.Cut(query, "&")
	name, _, _ = strings.Cut(name, "=")
	if plain, err := url.QueryUnescape(name); err == nil {
		name = plain
	}
	return api.Errorf(api.Invalid, name, "%q is in the URL, where it has no effect: put it into the JSON body; nothing was done", name)
}

// notOpen is the error while the node starts or stops.
func (s *Server) notOpen() *api.Error {
	if err := s.cfg.Ready(); err != nil {
		return api.Errorf(api.Unavailable, "", "this node does not serve now: %v", err)
	}
	return api.Errorf(api.Unavailable, "", "this node does not serve yet: try again")
}

// unknown answers for paths below /api that do not exist.
func unknown(w http.ResponseWriter, r *http.Request) {
	refuse(w, api.Errorf(api.NotFound, "", "there is no %s %s: use POST /api/<entity>/<verb>, GET /api/events or GET /api/changes", r.Method, r.URL.Path))
}

// refuse answers with an error as the API does.
func refuse(w http.ResponseWriter, err *api.Error) {
	raw, _ := json.Marshal(api.ErrorBody{Error: err}) // strings only, and api.Errorf makes them valid
	reply(w, err.Code.Status(), raw)
}

func reply(w http.ResponseWriter, status int, body []byte) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write(body) // the reader went away
}
