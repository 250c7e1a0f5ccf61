package web_test

import (
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/node/web"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestAConnectionBeyondTheLimitWaits(t *testing.T) {
	s, err := web.Start(web.Config{Addr: "127.0.0.1:0", ConnectionsMax: 1, Metrics: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Stop()
	var conns [2]net.Conn
	for n := range conns {
		if conns[n], err = net.Dial("tcp", s.Addr()); err != nil {
			t.Fatal(err)
		}
		defer conns[n].Close()
		_, _ = io.WriteString(conns[n], "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")
	}
	read := func(conn net.Conn, timeout time.Duration) (string, error) {
		_ = conn.SetReadDeadline(time.Now().Add(timeout))
		status := make([]byte, len("HTTP/1.1 200"))
		_, err := io.ReadFull(conn, status)
		return string(status), err
	}
	if status, err := read(conns[0], wait.Timeout); !strings.HasSuffix(status, "200") {
		t.Fatalf("the first has got %q, %v", status, err)
	}
	if status, err := read(conns[1], 50*time.Millisecond); !os.IsTimeout(err) {
		t.Fatalf("the second has got %q, %v beside the first", status, err)
	}
	_ = conns[0].Close()
	if status, err := read(conns[1], wait.Timeout); !strings.HasSuffix(status, "200") {
		t.Errorf("the second has got %q, %v after the first", status, err)
	}
}
