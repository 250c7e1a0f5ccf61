package web_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/node/web"
	"github.com/belfryhq/belfry/node/web/feed"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/natstest"
)

// testServer is the HTTP server of a node, with an event log, and an API that the test answers.
type testServer struct {
	*web.Server
	t     *testing.T
	log   *memlog.Log
	last  atomic.Uint64
	first atomic.Uint64 // where history begins
	nats  *server.Server
	reply func(*nats.Msg) // answers a request to the API
}

func (p *testServer) beginning() (uint64, eventlog.Time) { return p.first.Load(), 0 }

// start starts a server for the time of the test. Its API answers with the subject, the id and the body of the
// request.
func start(t *testing.T) *testServer { return startWith(t, 0) }

// startWith starts a server with another heartbeat than the default.
func startWith(t *testing.T, heartbeat time.Duration) *testServer {
	t.Helper()
	p := &testServer{t: t, log: memlog.New(memlog.Faults{}), nats: natstest.Start(t, server.Options{DontListen: true})}
	p.reply = func(m *nats.Msg) {
		_ = m.Respond(fmt.Appendf(nil, `{"subject":%q,"id":%q,"body":%q}`, m.Subject, m.Header.Get(api.HeaderRequestID), m.Data))
	}
	service := natstest.Connect(t, p.nats)
	if _, err := service.Subscribe("belfry.api.>", func(m *nats.Msg) { p.reply(m) }); err != nil {
		t.Fatal(err)
	}
	if err := service.Flush(); err != nil {
		t.Fatal(err)
	}
	var err error
	p.Server, err = web.Start(web.Config{
		Addr: "127.0.0.1:0", Hosts: []string{"node1.example"}, Heartbeat: heartbeat, Logger: slog.New(slog.DiscardHandler), Metrics: prometheus.NewRegistry(),
		Logins: login.New(login.Config{Count: func(api.Code) {}, Logger: slog.New(slog.DiscardHandler)}),
		Ready:  func() error { return errors.New("the node is starting") }, Degraded: func() string { return "" },
		Status: func(context.Context) api.ClusterStatus { return api.ClusterStatus{} },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Stop)
	p.Open(web.API{
		Callers: natstest.Connect(t, p.nats),
		Delivery: func(context.Context, string, []byte) (query.Delivery, error) {
			return func(_ context.Context, _ uint64, events []query.Event) ([]query.Event, error) { return events, nil }, nil
		},
		Feed: feed.New(feed.Config{Log: p.log, LastSeq: p.last.Load, Beginning: p.beginning, Logger: slog.New(slog.DiscardHandler)}),
	})
	return p
}

// store appends a commit to the log, with an event for each record.
func (p *testServer) store(records ...string) {
	p.t.Helper()
	events := make([]string, len(records))
	for n, id := range records {
		entity := map[string]string{"sci": "item", "run": "run"}[id[:3]]
		events[n] = fmt.Sprintf(`{"type":"belfry.%s.completed","subject":%q,"entity":%q}`, entity, id, entity)
	}
	last := p.last.Load()
	if err := p.log.Append(p.t.Context(), "n1", last, fmt.Sprint(last), []byte("["+strings.Join(events, ",")+"]")); err != nil {
		p.t.Fatal(err)
	}
	p.last.Store(last + 1)
}

// answer is a response whose body is closed when the test ends.
type answer struct{ *http.Response }

// request sends a request and returns the answer, which is closed when the test ends. headers are pairs of name and
// value.
func (p *testServer) request(method, path, body string, headers ...string) answer {
	p.t.Helper()
	r, err := http.NewRequestWithContext(p.t.Context(), method, "http://"+p.Addr()+path, strings.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	for n := 0; n < len(headers); n += 2 {
		if headers[n] == "Host" {
			r.Host = headers[n+1]
		}
		r.Header[headers[n]] = []string{headers[n+1]}
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = response.Body.Close() })
	return answer{response}
}

// call sends a request to the API and returns the status and the body of the answer.
func (p *testServer) call(path, body string, headers ...string) (int, string) {
	p.t.Helper()
	answer := p.request(http.MethodPost, path, body, append([]string{"Content-Type", "application/json"}, headers...)...)
	return answer.StatusCode, text(p.t, answer)
}

// text returns the body of an answer.
func text(t *testing.T, answer answer) string {
	t.Helper()
	raw, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// message is a server-sent event. A browser that reconnects sends the id of the last one.
type message struct{ id, data string }

// events reads a stream of server-sent events as a browser does.
type events struct {
	answer
	t     *testing.T
	lines *bufio.Scanner
	id    string
}

// listen opens a stream of server-sent events.
func (p *testServer) listen(path string, headers ...string) *events {
	p.t.Helper()
	answer := p.request(http.MethodGet, path, "", headers...)
	if answer.StatusCode != http.StatusOK || answer.Header.Get("Content-Type") != "text/event-stream" {
		p.t.Fatalf("%s: %s %s", path, answer.Status, text(p.t, answer))
	}
	return &events{answer: answer, t: p.t, lines: bufio.NewScanner(answer.Body)}
}

// next returns the next message, or false at the end of the stream.
func (e *events) next() (message, bool) {
	var data string
	for e.lines.Scan() {
		switch field, value, _ := strings.Cut(e.lines.Text(), ": "); field {
		case "id":
			e.id = value
		case "data":
			data = value
		case "":
			if data != "" {
				return message{e.id, data}, true
			}
		}
	}
	return message{id: e.id}, false
}
