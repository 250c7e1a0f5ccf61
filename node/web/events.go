package web

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/web/feed"
)

const (
	// defaultHeartbeat keeps proxies from closing a quiet stream, and finds readers that are gone.
	defaultHeartbeat = 15 * time.Second
	// writeTimeout is how long a reader may take nothing before it is disconnected.
	writeTimeout = 10 * time.Second
	// infoTimeout bounds the question for the beginning and the end of the log.
	infoTimeout = 2 * time.Second
	// reconnectMS is how long a browser waits before it connects again, in milliseconds.
	reconnectMS = 1000
)

// events serves the event log. The id of an event is its sequence. Only the last event of a commit has one, so a
// reader that is cut off within a commit gets all of it again, and loses none. With places=true each event has its
// place as id, so the reader gets exactly the next one.
func (s *Server) events(w http.ResponseWriter, r *http.Request) {
	want, err := newFilter(r)
	if err != nil {
		refuse(w, err)
		return
	}
	after, resumes, err := resumeAfter(r)
	if err != nil {
		refuse(w, err)
		return
	}
	opened := s.streaming()
	if opened != nil {
		if err := want.addDelivery(r, opened); api.Is(err, api.Unavailable) {
			opened = nil // the reader connects again
		} else if err != nil {
			refuse(w, api.AsError(err))
			return
		}
	}
	if opened != nil && resumes {
		if first, _ := opened.Feed.Beginning(); after.Seq == 0 && first > 1 { // 0 is wherever history begins
			after = eventlog.Place{Seq: first - 1, Index: eventlog.WholeCommit}
		}
		if err := checkPlace(r.Context(), opened.Feed, after); err != nil {
			refuse(w, err)
			return
		}
	}
	out, end := startStream(w, r, opened)
	defer end()
	if opened == nil {
		return
	}
	s.follow(out, opened, want, after, resumes)
}

// follow writes events until the stream ends. Unless it resumes, it begins with the next commit.
func (s *Server) follow(out *stream, opened *session, want filter, after eventlog.Place, resumes bool) {
	var reader *feed.Reader
	switch {
	case !resumes:
		reader = opened.Feed.ReadNew()
		after = eventlog.Place{Seq: reader.Seq(), Index: eventlog.WholeCommit}
	case after.Index == eventlog.WholeCommit:
		reader = opened.Feed.ReadAfter(after.Seq)
	default:
		reader = opened.Feed.ReadAfter(max(after.Seq, 1) - 1) // the rest of the commit
		want.after = after
	}
	defer reader.Close()
	out.place(after, want.places) // so that a reader that is cut off before the first event resumes here
	for out.flush() {
		commits, err := within(out.ctx, time.Until(out.wrote.Add(s.cfg.Heartbeat)), reader.Read)
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return // the reader connects again
		}
		for _, c := range commits {
			events, err := within(out.ctx, s.cfg.Heartbeat, func(ctx context.Context) ([]query.Event, error) { return want.of(ctx, c) })
			if err != nil {
				return // the reader connects again, and gets this commit then
			}
			out.commit(c.Seq, events, want.places)
			after = eventlog.Place{Seq: c.Seq, Index: eventlog.WholeCommit}
		}
		if time.Since(out.wrote) >= s.cfg.Heartbeat { // nothing happened, or only events that the reader does not want
			out.place(after, want.places)
		}
	}
}

// changes tells pages which records have changed. All pages get the same messages, at most five a
// second.
func (s *Server) changes(w http.ResponseWriter, r *http.Request) {
	if err := checkQuery(r); err != nil {
		refuse(w, err)
		return
	}
	opened := s.streaming()
	out, end := startStream(w, r, opened)
	defer end()
	if opened == nil {
		return
	}
	watcher := opened.Feed.Watch()
	defer watcher.Close()
	for out.flush() {
		changes, err := within(out.ctx, s.cfg.Heartbeat, watcher.Read)
		switch {
		case errors.Is(err, context.DeadlineExceeded):
			out.heartbeat()
		case err != nil:
			return // the page connects again
		}
		for _, c := range changes {
			out.message(c.Seq, c.JSON)
		}
	}
}

// checkQuery returns an error if the query has other parameters than these, or one of them twice.
func checkQuery(r *http.Request, known ...string) *api.Error {
	given, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return api.Errorf(api.Invalid, "", "the query cannot be read: %v", err)
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		switch {
		case !slices.Contains(known, name):
			return api.Errorf(api.Invalid, name, "there is no parameter %q here: take it out", name)
		case len(given[name]) > 1:
			return api.Errorf(api.Invalid, name, "%s is given %d times: keep one", name, len(given[name]))
		}
	}
	return nil
}

// within calls read with a timeout.
func within[T any](ctx context.Context, timeout time.Duration, read func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return read(ctx)
}

// resumeAfter returns the place after which a reader goes on, if it names one.
func resumeAfter(r *http.Request) (after eventlog.Place, resumes bool, _ *api.Error) {
	field, text := "Last-Event-ID", r.Header.Get("Last-Event-ID")
	if text == "" { // a browser that connects again sends both
		field, text = "after", r.FormValue("after")
	}
	if text == "" {
		return after, false, nil
	}
	after, err := eventlog.ParsePlace(text)
	if err != nil {
		return after, false, api.Errorf(api.Invalid, field, "%.40q is not a position in the log: use the place of an event, or 0 for all", text)
	}
	return after, true, nil
}

// checkPlace returns an error if the log does not hold everything after a place. If the log does not answer, the stream waits for it.
func checkPlace(ctx context.Context, f *feed.Feed, place eventlog.Place) *api.Error {
	next := place.Seq
	if place.Index == eventlog.WholeCommit {
		next++
	}
	if first, since := f.Beginning(); max(next, 1) < first {
		return api.BeforeFirst(place.Seq, first, since)
	}
	after := place.Seq
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()
	first, last, err := f.Span(ctx)
	switch {
	case err != nil:
		return nil
	case after+1 < first:
		return api.Errorf(api.NotFound, "after", "the events after %d are gone: the history begins at %d, so read the records again", after, first)
	case after > last:
		return api.AfterEnd(after, last)
	}
	return nil
}

// filter selects events: those that fit every field that is set.
type filter struct {
	entity, id string
	verbs      []string
	after      eventlog.Place // an event that the reader has, if it goes on within a commit
	places     bool           // each event has its place as id
	deliver    query.Delivery // applies the function, the key and the caller's scope
}

// newFilter reads the query of a request for events.
func newFilter(r *http.Request) (filter, *api.Error) {
	f := filter{entity: r.FormValue("entity"), id: r.FormValue("id")}
	if err := checkQuery(r, "entity", "id", "verbs", "function", "key", "project", "after", "places"); err != nil {
		return f, err
	}
	if f.entity != "" && !eventlog.Entity(f.entity).Known() {
		return f, api.Errorf(api.Invalid, "entity", "there are no events of %q: use item, run, trigger, rule, message, function, automation or user", f.entity)
	}
	if err := api.CheckID("id", f.id); err != nil {
		return f, err
	}
	if verbs := r.FormValue("verbs"); verbs != "" {
		f.verbs = strings.Split(verbs, ",")
	}
	for _, verb := range f.verbs {
		if !eventlog.KnownVerb(verb) {
			return f, api.Errorf(api.Invalid, "verbs", "there are no events of the kind %q: use the last words of types, such as completed,failed", verb)
		}
	}
	places := r.FormValue("places")
	if f.places = places == "true"; !f.places && places != "" && places != "false" {
		return f, api.Errorf(api.Invalid, "places", "places is %.40q: use true or false", places)
	}
	return f, nil
}

// addDelivery lets the service check the rest of the query, as it does for audit.events.
func (f *filter) addDelivery(r *http.Request, opened *session) (err error) {
	request := map[string]any{"verbs": f.verbs}
	for _, name := range []string{"entity", "function", "key", "project"} {
		if value := r.FormValue(name); value != "" {
			request[name] = strings.ToValidUTF8(value, "\uFFFD")
		}
	}

	f.deliver, err = opened.Delivery(r.Context(), userOf(r), api.JSON(request))
	return err
}

// of returns the events of a commit that the reader gets.
func (f filter) of(ctx context.Context, c feed.Commit) ([]query.Event, error) {
	var fitting []query.Event
	for _, e := range c.Events {
		if f.fits(e, eventlog.Place{Seq: c.Seq, Index: e.Index}) {
			fitting = append(fitting, e)
		}
	}
	return f.deliver(ctx, c.Seq, fitting)
}

func (f filter) fits(e query.Event, at eventlog.Place) bool {
	if at.Seq == f.after.Seq && at.Index <= f.after.Index {
		return false
	}
	if f.entity != "" && f.entity != e.Entity || f.verbs != nil && !slices.Contains(f.verbs, e.Verb) {
		return false
	}
	// The events of an item's run are the item's.
	return f.id == "" || f.id == e.ID || e.Entity == string(eventlog.EntityItem) && f.id == eventlog.RunOfItem(e.ID)
}

// stream writes server-sent events. After an error it writes nothing more.
type stream struct {
	ctx  context.Context //nolint:containedctx // ends with the reader, or the node
	w    http.ResponseWriter
	conn *http.ResponseController
	// wrote is the time of the last write.
	wrote time.Time
	err   error
}

// startStream begins a stream. Call end when it is over. If opened is nil, end it at once, in place
// of an error: browsers connect again after the end of a stream, but never after an error.
func startStream(w http.ResponseWriter, r *http.Request, opened *session) (_ *stream, end func()) {
	ctx, cancel := context.WithCancel(r.Context())
	s := &stream{ctx: ctx, w: w, conn: http.NewResponseController(w)}
	setStreamHeaders(w, "text/event-stream")
	stop := func() bool { return true }
	if opened != nil {
		stop = context.AfterFunc(opened.life.Context(), cancel)
	}
	s.write("retry: %d\n\n", reconnectMS)
	return s, func() {
		stop()
		cancel()
	}
}

func (s *stream) write(format string, args ...any) {
	if s.err != nil {
		return
	}
	s.wrote = time.Now()
	if s.err = s.conn.SetWriteDeadline(s.wrote.Add(writeTimeout)); s.err == nil {
		_, s.err = fmt.Fprintf(s.w, format, args...)
	}
}

// flush sends what was written. It returns false when the stream has ended.
func (s *stream) flush() bool {
	if s.err == nil {
		s.err = s.conn.Flush()
	}
	return s.err == nil && s.ctx.Err() == nil
}

func (s *stream) heartbeat() { s.write(":\n\n") }

// place is a heartbeat that tells the reader where to resume. It is no event, as it has no data. Without places, it is
// a sequence.
func (s *stream) place(after eventlog.Place, places bool) {
	if !places && after.Index != eventlog.WholeCommit {
		after = eventlog.Place{Seq: max(after.Seq, 1) - 1, Index: eventlog.WholeCommit}
	}
	s.write(":\nid: %s\n\n", after)
}

func (s *stream) message(seq uint64, data []byte) { s.write("id: %d\ndata: %s\n\n", seq, data) }

// commit writes events of the commit at seq.
func (s *stream) commit(seq uint64, events []query.Event, places bool) {
	for n, e := range events {
		switch {
		case places:
			s.write("id: %s\ndata: %s\n\n", eventlog.Place{Seq: seq, Index: e.Index}, e.JSON)
		case n < len(events)-1:
			s.write("data: %s\n\n", e.JSON)
		default:
			s.message(seq, e.JSON)
		}
	}
}
