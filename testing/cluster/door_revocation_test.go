package cluster_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// opened opens a connection and a stream of events with a token. Each sends its name when it ends.
func (d doors) opened(token string, ended chan<- string) {
	d.t.Helper()
	d.ConnWith(token, nats.NoReconnect(), nats.ClosedHandler(func(*nats.Conn) { ended <- "the connection" }))
	stream, err := d.open(wait.Context(d.t), "GET /api/events", "", bearer(token)...) //nolint:bodyclose // the goroutine closes it
	if err != nil || stream.StatusCode != 200 {
		d.t.Fatalf("got %v, %v, want a stream", stream, err)
	}
	go func() {
		defer stream.Body.Close()
		_, _ = io.Copy(io.Discard, stream.Body)
		ended <- "the stream"
	}()
}

// The test does not run beside others, since it has a limit of time.
func TestARevokedTokenEndsOnAllNodes(t *testing.T) {
	setting.Long(t)
	m, key := cluster.NewMembers(t, 3), clusterkey.New()
	for _, p := range m.Nodes {
		if err := errors.Join(os.MkdirAll(p.Dir, 0o700), key.Create(filepath.Join(p.Dir, clusterkey.File))); err != nil {
			t.Fatal(err)
		}
	}
	m.Start()
	d := doorsOf(t, m.Nodes[0])
	token, other := d.user("ada", "editor"), d.do("user.token_create", `{"id":"ada"}`)["token"]
	d.do("function.create", `{"name":"f","code":"def execute(current_user, **kwargs):\n    pass\n"}`)
	item := d.do("item.create", `{"name":"later","function":"f","run_date_time":"2100-01-01T00:00:00Z"}`)["id"]

	ended, kept := make(chan string, 9), make(chan string, 6)
	for _, p := range m.Nodes {
		node := doors{Process: p, t: t}
		ctx := wait.Context(t)
		go func() {
			answer := []byte("no answer")
			if reply, err := node.open(ctx, "POST /api/item/get", `{"id":"`+item+`","wait":"1m"}`, bearer(token)...); err == nil {
				answer, _ = io.ReadAll(reply.Body)
				_ = reply.Body.Close()
			}
			ended <- string(answer)
		}()
		node.opened(token, ended)
		node.opened(other, kept)
	}
	if len(ended) > 0 {
		t.Fatalf("ended before the revocation: %s", <-ended)
	}
	d.do("user.token_delete", `{"token":"`+token+`"}`)
	revoked := time.Now()
	wait.Until(t, "the token's connections, streams and waits end", func() bool { return len(ended) == cap(ended) })
	for range cap(ended) {
		if what := <-ended; !strings.HasPrefix(what, "the ") && !strings.Contains(what, `"unauthorized"`) {
			t.Errorf("a wait has ended with %s, want unauthorized", what)
		}
	}
	took := time.Since(revoked)
	t.Logf("all have ended after %s", took)
	if took > time.Second {
		t.Errorf("the last one has ended after %s, want at most 1 s", took)
	}
	if len(kept) > 0 {
		t.Errorf("%s of ada's other token has ended, too", <-kept)
	}

	d.do("user.set_role", `{"id":"ada","role":"viewer"}`) // a viewer may read no events
	wait.Until(t, "the other token's connections and streams end", func() bool { return len(kept) == cap(kept) })

	expiring := make(chan string, 2)
	d.opened(d.do("user.token_create", `{"expires":"3s"}`)["token"], expiring)
	wait.Until(t, "the connection and the stream of a token end with its expiry", func() bool { return len(expiring) == cap(expiring) })
}
