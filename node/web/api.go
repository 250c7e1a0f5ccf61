package web

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/cluster/isolation"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/node/web/feed"
)

// HeaderUser names the calling user of a request. Without it, the user of the token calls, or admin on an open Belfry.
const HeaderUser = protocol.HeaderUser

// API is what the paths below /api need of a node.
type API struct {
	// Callers is a connection of a caller.
	Callers *nats.Conn
	// Prefix is the first word of the API's subjects. Defaults to belfry.
	Prefix string
	Feed   *feed.Feed
	// Stream is the id of the event stream. It tells this Belfry from others.
	Stream string
	// Node is the name of this node.
	Node string
	// Shortcut spares a request its way through NATS. Defaults to none.
	Shortcut protocol.Shortcut
	// Ask carries out a request in this process, also one that only doors may send: see service.Service.Ask.
	Ask func(ctx context.Context, verb, user, id string, body []byte) (answer []byte, cause string, err error)
	// Delivery returns what a stream of events shows to a caller: see service.Service.Delivery.
	Delivery func(ctx context.Context, user string, body []byte) (query.Delivery, error)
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

// call passes a request on to the API, and its response back.
func (s *Server) call(w http.ResponseWriter, r *http.Request) {
	if !tokenPattern.MatchString(r.PathValue("entity")) || !tokenPattern.MatchString(r.PathValue("verb")) {
		unknown(w, r)
		return
	}

	opened := s.session.Load()
	body, memory, refused := s.readRequest(w, r, opened)
	if refused != nil {
		refuse(w, refused)
		return
	}
	defer memory.Release()

	r, done := s.leaveIfIsolated(r, body)
	defer done()

	out := &frameWriter{w: w}
	stopHeartbeat := func() {}
	if strings.Contains(r.Header.Get("Accept"), protocol.ContentType) {
		stopHeartbeat = out.startHeartbeat(s.cfg.Heartbeat)
	}
	response, err := s.respond(r, opened, body)
	stopHeartbeat()
	memory.Release() // the caller may be slow to read

	out.finish(response, cmp.Or(interruption(r), err))
}

// readRequest checks a request of the API, and returns its body as readBody does.
func (s *Server) readRequest(w http.ResponseWriter, r *http.Request, opened *session) ([]byte, *budget.Lease, *api.Error) {
	id := r.Header[api.HeaderRequestID]
	prefix := r.Header.Get(protocol.HeaderPrefix)
	switch {
	case !isJSON(r):
		return nil, nil, api.Errorf(api.Invalid, "Content-Type", "the request has the wrong type: send Content-Type: application/json")
	case r.URL.RawQuery != "":
		return nil, nil, misplaced(r.URL.RawQuery)
	case len(id) > 0 && id[0] == "":
		return nil, nil, api.Errorf(api.Invalid, api.HeaderRequestID, "the request id is empty: give one, or leave the header out; nothing was stored")
	case opened == nil:
		return nil, nil, s.notOpen()
	case prefix != "" && prefix != opened.prefix():
		return nil, nil, api.Errorf(api.Invalid, "prefix", "this Belfry has the prefix %q, not %q: check the address, or leave out the prefix", opened.prefix(), prefix)
	}

	body, memory, err := s.readBody(w, r, api.RequestBytesMax+1, budget.Wait)
	if len(body) > api.RequestBytesMax {
		memory.Release()
		return nil, nil, api.Errorf(api.TooLarge, "", "the request has more than %d bytes: send less at once", api.RequestBytesMax)
	}
	return body, memory, api.AsError(err)
}

func (s *session) prefix() string { return api.SubjectPrefix(s.Prefix).Service() }

// clientOf returns a client of the calling user, and the context for its request.
func (s *session) clientOf(r *http.Request) (context.Context, *client.Client) {
	ctx := client.WithRequestID(r.Context(), r.Header.Get(api.HeaderRequestID))
	ctx = protocol.WithTrace(ctx, protocol.ReadTrace(r.Header))
	if r.Header.Get(protocol.HeaderNoRetry) == "true" { // retries here would multiply the caller's, and delay its failover
		ctx = protocol.WithNoRetry(ctx)
	}
	return ctx, client.New(s.Callers, userOf(r)).WithPrefix(s.Prefix)
}

// forward returns the response of the API. A read of the web UI may share it with others: see HeaderSeq.
func (s *session) forward(r *http.Request, body []byte) (jsontext.Value, error) {
	entity := r.PathValue("entity")
	verb := r.PathValue("verb")
	ctx, caller := s.clientOf(r)
	from, _ := ctx.Value(connection{}).(string)
	ask := func(ctx context.Context) (jsontext.Value, error) {
		return caller.Forward(protocol.WithShortcut(ctx, s.Shortcut), from, entity, verb, body)
	}

	known := r.Header.Get(HeaderSeq)
	if known == "" || len(body) >= budget.LargeBody || !api.OperationOf(entity+"."+verb).Has(api.TraitRead) {
		return ask(ctx)
	}

	after, err := knownSeq(known)
	if err != nil {
		return nil, err
	}
	question := fmt.Sprintf("%s %s %s.%s %s", caller.User(), protocol.Token(ctx), entity, verb, body)
	return s.answers.get(ctx, question, after, s.Feed.LastSeq(), ask)
}

// interruption returns an error if the token or the connection of a request has ended.
func interruption(r *http.Request) error {
	cause := context.Cause(r.Context())
	id := r.Header.Get(api.HeaderRequestID)
	switch {
	case cause == nil:
		return nil
	case errors.Is(cause, isolation.ErrIsolated):
		return errIsolated(r)
	case !api.Is(cause, api.Unauthorized): // a caller that has closed only its sending side still reads this
		return api.Errorf(api.Timeout, "", "the connection was closed, so the outcome is unknown: repeat the request with the same request id")
	case id != "":
		return api.Errorf(api.Unauthorized, api.HeaderRequestID, "%s, with the request id %s", api.AsError(cause).Message, id)
	}
	return cause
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
	refuse(w, api.Errorf(api.NotFound, "", "there is no %s %s: use POST /api/<entity>/<operation>, GET /api/events or GET /api/changes", r.Method, r.URL.Path))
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
