package server

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/wait"
)

// stuckLog is a log whose messages cannot be read until release is closed.
type stuckLog struct {
	eventlog.Log
	begun, release chan bool
}

func (l *stuckLog) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	select {
	case l.begun <- true:
	default:
	}
	<-l.release
	return l.Log.Get(ctx, seq)
}

// A client that sends thousands of requests and reads no answers does not delay another client.
func TestAGreedyClientDoesNotStopOthers(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	b, err := broker.Start(t.Context(), broker.Config{Name: Name, Addr: "127.0.0.1:0", StoreDir: t.TempDir(), Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Stop()
	log := memlog.New(memlog.Faults{})
	reads := &stuckLog{Log: log, begun: make(chan bool, 1), release: make(chan bool)}
	serveFrom(t, b, log, reads, "", logger)
	defer close(reads.release)
	other, err := b.CallerConn("other")
	if err != nil {
		t.Fatal(err)
	}

	greedy, err := net.Dial("tcp", strings.TrimPrefix(b.ClientURL(), "nats://"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = greedy.Close() }()
	var asks strings.Builder
	asks.WriteString("CONNECT {\"verbose\":false}\r\nSUB _INBOX.greedy.* 1\r\n")
	for n := range 3000 {
		fmt.Fprintf(&asks, "PUB belfry.api.admin.audit.events _INBOX.greedy.%d 2\r\n{}\r\n", n)
	}
	if _, err := greedy.Write([]byte(asks.String())); err != nil {
		t.Fatal(err)
	}
	<-reads.begun

	for range 100 { // the function does not exist, so the scheduler answers with 404
		m, err := other.Request("belfry.api.admin.item.create", []byte(`{"name":"i","run_date_time":"2100-01-01T00:00:00Z","function":"f"}`), wait.Timeout)
		if err != nil || m.Header.Get(api.HeaderErrorCode) != "404" {
			t.Fatalf("item.create: got answer %+v and error %v, want code 404", m, err)
		}
	}
}
