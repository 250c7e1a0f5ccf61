package server

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// post sends a request of the API over HTTP, as a proxy does that passes the host on that people type.
func post(t *testing.T, n *Node, path, body string) (status int, answer string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+n.web.Addr()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Host = n.cfg.Advertise
	r.Header.Set("Content-Type", "application/json")
	reply, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	raw, err := io.ReadAll(reply.Body)
	if err != nil {
		t.Fatal(err)
	}
	return reply.StatusCode, string(raw)
}

// readEvents returns the events of an HTTP stream until it ends.
func readEvents(t *testing.T, n *Node, path string) <-chan string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+n.web.Addr()+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	reply, err := http.DefaultClient.Do(r) //nolint:bodyclose // the goroutine closes it
	if err != nil {
		t.Fatal(err)
	}
	events := make(chan string, 100)
	go func() {
		defer close(events)
		defer reply.Body.Close()
		for lines := bufio.NewScanner(reply.Body); lines.Scan(); {
			if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
				events <- data
			}
		}
	}()
	return events
}

// A change over HTTP is reported to listeners on HTTP and NATS, also after the NATS server has reopened its
// streams. When the node stops, the HTTP streams end.
func TestHTTPServesTheAPIAndLiveEvents(t *testing.T) {
	setting.Long(t)
	n, err := New(Config{
		DataDir: t.TempDir(), NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true, Logger: slog.New(slog.DiscardHandler),
		Advertise: "belfry.example.com",
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Stop(context.Background()) }()
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	conn, err := n.CallerConn("listener")
	if err != nil {
		t.Fatal(err)
	}
	ada, err := conn.SubscribeSync("belfry.feed.user.ada.*")
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.Flush(); err != nil {
		t.Fatal(err)
	}
	events, changes := readEvents(t, n, "/api/events?entity=user"), readEvents(t, n, "/api/changes")
	<-changes // the current sequence
	wantEvent := func(verb string) {
		t.Helper()
		if m, err := ada.NextMsg(wait.Timeout); err != nil || m.Subject != "belfry.feed.user.ada."+verb || !strings.Contains(string(m.Data), `"belfry.user.`+verb) {
			t.Errorf("NATS: got message %v and error %v, want belfry.user.%s", m, err, verb)
		}
		if e := <-events; !strings.Contains(e, `"belfry.user.`+verb) {
			t.Errorf("/api/events: got %s, want belfry.user.%s", e, verb)
		}
		for change := range changes {
			if strings.Contains(change, `"user":{"count":1,"ids":["ada"]}`) {
				return
			}
		}
		t.Error("/api/changes ended, want a change of the user ada")
	}

	if status, answer := post(t, n, "/api/user/create", `{"id":"ada"}`); status != 200 {
		t.Fatalf("got %d %s, want 200", status, answer)
	}
	wantEvent("created")
	if status, answer := post(t, n, "/api/user/create", `{"id":"ada","name":"Other"}`); status != 409 || !strings.Contains(answer, `"already_exists"`) {
		t.Errorf("second create: got %d %s, want 409 already_exists", status, answer)
	}

	if err := n.broker.Streams.Reopen(func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the listener has subscribed again", func() bool { return conn.IsConnected() && conn.Flush() == nil })
	if status, answer := post(t, n, "/api/user/update", `{"id":"ada","name":"Ada"}`); status != 200 {
		t.Fatalf("got %d %s, want 200", status, answer)
	}
	wantEvent("updated")

	if err := n.Stop(context.Background()); err != nil {
		t.Error(err)
	}
	for range events { // the stream has ended
	}
}
