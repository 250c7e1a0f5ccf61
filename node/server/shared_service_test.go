package server

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service"
	"github.com/belfryhq/belfry/testing/memlog"
)

// Three nodes answer callers as one service, whichever of them owns the partition. A caller cannot send requests
// that nodes forward to each other.
func TestNodesAnswerAsOneService(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	b, err := broker.Start(t.Context(), broker.Config{Name: Name, DontListen: true, StoreDir: t.TempDir(), Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Stop()
	log := memlog.New(memlog.Faults{})
	leader := serve(t, b, log, "a", logger)
	go leader.Lead(t.Context())
	serve(t, b, log, "b", logger)
	serve(t, b, log, "c", logger)
	conn, err := b.CallerConn("caller")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	c := client.New(conn, api.Admin)
	for n := range 60 {
		id := fmt.Sprint("u", n)
		if _, err := c.Users().Create(t.Context(), api.UserInput{ID: id}); err != nil {
			t.Fatal(err)
		}
		if u, err := c.Users().Get(t.Context(), id); err != nil || u.ID != id {
			t.Fatalf("get user %s: got %+v and error %v", id, u, err)
		}
	}
	forwarded := nats.NewMsg("belfry.node.a.user.create")
	forwarded.Header.Set("Belfry-User", api.Admin)
	forwarded.Header.Set("Belfry-Within", "1000")
	forwarded.Header.Set(api.HeaderRequestID, "~~forged")
	forwarded.Data = []byte(`{"id":"forged"}`)
	if m, err := conn.RequestMsg(forwarded, 300*time.Millisecond); err == nil {
		t.Errorf("a node answered a forwarded request of a caller: %s", m.Data)
	}
	if u, err := c.Users().Get(t.Context(), "forged"); err == nil {
		t.Errorf("a forwarded request of a caller created the user %+v", u)
	}
}

// serve starts the scheduler and the service of a node. A single node has no name.
func serve(t *testing.T, b *broker.Broker, log *memlog.Log, name string, logger *slog.Logger) *scheduler.Scheduler {
	t.Helper()
	return serveFrom(t, b, log, log, name, logger)
}

// serveFrom is like serve, but requests read from another log.
func serveFrom(t *testing.T, b *broker.Broker, log *memlog.Log, reads eventlog.Log, name string, logger *slog.Logger) *scheduler.Scheduler {
	t.Helper()
	nc, err := b.NodeConn(name)
	if err != nil {
		t.Fatal(err)
	}
	callers, err := b.ServiceConn(name)
	if err != nil {
		t.Fatal(err)
	}
	sched := scheduler.New(scheduler.Config{
		Node: cmp.Or(name, "alone"), Process: cmp.Or(name, "alone"), Alone: name == "", Version: "test", Log: log, Stream: "01STREAM", Bus: broker.Messenger{Conn: nc}, Logger: logger,
	})
	if err := sched.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sched.Stop)
	s := service.New(service.Config{
		Name: name, Callers: callers, Node: nc, Listen: broker.Messenger{Conn: nc}.Listen, Scheduler: sched, Log: reads, Version: "1.0.0", Logger: logger,
		Status: func(context.Context, *api.ClusterStatus) {},
	})
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Stop)
	return sched
}
