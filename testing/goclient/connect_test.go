package goclient

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Without a server, the error has the address and the command to start a node, and no password.
func TestConnectSaysWhatToDoWithoutAServer(t *testing.T) {
	free := port.Free(t, 1)[0]
	for _, before := range []string{"nats://ann:secret@", "ann:secret@", "nats://" + free + ",ann:secret@"} {
		_, err := client.Connect(t.Context(), client.Config{URL: before + free})
		got := refusal(t, err)
		if got.Code != api.Unavailable || !strings.Contains(got.Message, free) || !strings.Contains(got.Message, `"belfry up"`) {
			t.Errorf("error %+v, want %s with the address and the command to start a node", got, api.Unavailable)
		}
		if strings.Contains(got.Message, "secret") {
			t.Errorf("the error has the password: %s", got.Message)
		}
	}
}

// The error comes at once: no server can have such an address.
func TestTheErrorForAnInvalidAddressHasNoPassword(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, url := range []string{"nats://ann:secret", "nats://ann:top%secret@host"} {
		_, err := client.Connect(ctx, client.Config{URL: url})
		if got := refusal(t, err); strings.Contains(got.Message, "secret") || strings.Contains(got.Message, "%se") {
			t.Errorf("the error has the password: %s", got.Message)
		}
	}
}

func TestConnectStopsAtItsDeadline(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0") // accepts connections and never answers
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = client.Connect(ctx, client.Config{URL: l.Addr().String()})
	if got := refusal(t, err); got.Code != api.Unavailable {
		t.Errorf("error %+v, want %s", got, api.Unavailable)
	}
}

// A server hangs, with its connections open. The client switches to the next server, well before the request times
// out.
func TestTheClientLeavesAServerThatHangs(t *testing.T) {
	setting.Long(t)
	hanging, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer hanging.Close()
	go func() { // accepts one connection, and then never answers
		conn, err := hanging.Accept()
		if err != nil {
			return
		}
		_ = hanging.Close()
		_, _ = conn.Write([]byte(`INFO {"server_id":"S","version":"2.15.2","proto":1,"headers":true,"max_payload":1048576}` + "\r\nPONG\r\n"))
		_, _ = io.Copy(io.Discard, conn)
	}()
	next := natstest.Start(t, server.Options{}).Addr().String()
	nc, err := nats.Connect(next, nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if _, err := nc.Subscribe("belfry.api.>", func(m *nats.Msg) { _ = m.Respond([]byte("{}")) }); err != nil {
		t.Fatal(err)
	}
	if err := nc.Flush(); err != nil {
		t.Fatal(err)
	}
	c, err := client.Connect(wait.Context(t), client.Config{
		URL: hanging.Addr().String() + "," + next, Options: []nats.Option{nats.DontRandomize()},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	started := time.Now()
	if _, err := c.ClusterStatus(t.Context()); err != nil {
		t.Error(err)
	}
	if took := time.Since(started); took >= client.DefaultTimeout {
		t.Errorf("the request took %v, want less than its timeout of %v", took, client.DefaultTimeout)
	}
}

// The user becomes a part of NATS subjects, so Connect refuses one with other characters.
func TestConnectRefusesAnInvalidUser(t *testing.T) {
	for _, user := range []string{"ann.item", "*", "a b", "Ann"} {
		_, err := client.Connect(t.Context(), client.Config{User: user})
		if got := refusal(t, err); got.Code != api.Invalid || got.Field != "user" {
			t.Errorf("the user %q: error %+v, want %s in the field user", user, got, api.Invalid)
		}
	}
}

// startSecured starts a NATS server where ann can send requests only as ann. It returns the end of a URL, after the
// credentials. Like a server of a cluster, it sends all requests to its own node.
func startSecured(t *testing.T) string {
	t.Helper()
	s := natstest.Start(t, server.Options{
		Users: []*server.User{{Username: "ann", Password: "secret", Permissions: &server.Permissions{
			Publish: &server.SubjectPermission{Allow: []string{"belfry.api.ann.>"}},
		}}},
	})
	if err := s.GlobalAccount().AddMapping("belfry.api.*.*.*", "belfry.api.{{wildcard(1)}}.{{wildcard(2)}}.{{wildcard(3)}}.n1"); err != nil {
		t.Fatal(err)
	}
	return "@" + s.Addr().String()
}

func TestWrongCredentialsAreForbidden(t *testing.T) {
	_, err := client.Connect(wait.Context(t), client.Config{URL: "nats://ann:wrong" + startSecured(t)})
	if got := refusal(t, err); got.Code != api.Forbidden || strings.Contains(got.Message, "wrong") {
		t.Errorf("error %+v, want %s without the password", got, api.Forbidden)
	}
}

func TestARequestAsAnotherUserIsForbidden(t *testing.T) {
	c, err := client.Connect(wait.Context(t), client.Config{
		URL: "nats://ann:secret" + startSecured(t), User: "admin",
	})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	started := time.Now()
	_, err = c.Items().Create(t.Context(), api.ItemInput{})
	if got := refusal(t, err); got.Code != api.Forbidden {
		t.Errorf("error %+v, want %s", got, api.Forbidden)
	}
	if took := time.Since(started); took >= client.DefaultTimeout {
		t.Errorf("the request took %v, want less than its timeout of %v", took, client.DefaultTimeout)
	}
}

func TestCloseKeepsAConnectionOfTheCallerOpen(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success(`{}`) }, func(t *testing.T, b *belfry) {
		nc := b.connect()
		defer nc.Close()
		c := client.New(nc, "ann")
		if _, err := c.ClusterStatus(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.Close()
		if nc.IsClosed() {
			t.Error("Close has closed the connection of the caller")
		}
		if _, err := client.New(nc, "not.a.user").ClusterStatus(t.Context()); err == nil {
			t.Error("a request as an invalid user succeeded, want an error")
		}
	})
}
