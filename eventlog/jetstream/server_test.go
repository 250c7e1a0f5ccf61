package jetstream

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/conformance"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// options returns the options of a NATS server with JetStream in dir. The server opens no port, and calls fsync before each
// acknowledgement.
func options(dir string) server.Options {
	return server.Options{
		ServerName: "n1",
		DontListen: true,
		JetStream:  true,
		StoreDir:   dir,
		SyncAlways: true,
	}
}

func startServer(t testing.TB, dir string) *server.Server {
	t.Helper()
	return natstest.Start(t, options(dir))
}

// startFast starts a server that does not call fsync, for tests that mostly read.
func startFast(t testing.TB, dir string) *server.Server {
	t.Helper()
	o := options(dir)
	o.SyncAlways = false
	return natstest.Start(t, o)
}

func connect(t testing.TB, s nats.InProcessConnProvider) *nats.Conn {
	t.Helper()
	return natstest.Connect(t, s, nats.MaxReconnects(-1), nats.ReconnectWait(5*time.Millisecond))
}

// quick returns a config with short intervals.
func quick() Config {
	return Config{Heartbeat: 20 * time.Millisecond, TailCheck: 40 * time.Millisecond}
}

// open opens the stream of a single server. That answers each request, so a timeout would only mean that the machine is
// slow.
func open(t testing.TB, s nats.InProcessConnProvider, cfg Config) *Log {
	t.Helper()
	if cfg.AppendTimeout == 0 {
		cfg.AppendTimeout = wait.Timeout
	}
	if cfg.ReadTimeout == 0 {
		cfg.ReadTimeout = wait.Timeout
	}
	l, err := Open(t.Context(), connect(t, s), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// create creates the stream and opens it.
func create(t testing.TB, s nats.InProcessConnProvider, cfg Config) *Log {
	t.Helper()
	if err := Create(t.Context(), connect(t, s), cfg); err != nil {
		t.Fatal(err)
	}
	return open(t, s, cfg)
}

// restartable connects clients to the server that runs now, so that a test can stop one and start the next.
type restartable struct{ now atomic.Pointer[server.Server] }

func (r *restartable) InProcessConn() (net.Conn, error) {
	if s := r.now.Load(); s != nil {
		return s.InProcessConn()
	}
	return nil, errors.New("no server runs")
}

// put appends n commits of a node to a stream that ends at sequence last. It returns the new last sequence.
func put(t testing.TB, l *Log, node string, last uint64, n int) uint64 {
	t.Helper()
	for range n {
		id := fmt.Sprintf("%s-after-%d", node, last)
		last = store(t, l, node, last, id, fmt.Appendf(nil, "[%q]", id))
	}
	return last
}

// store appends a commit of a node to a stream that ends at sequence last. It returns the commit's sequence.
func store(t testing.TB, l *Log, node string, last uint64, id string, body []byte) uint64 {
	t.Helper()
	if err := conformance.AppendOnce(t.Context(), l, node, last, id, body); err != nil {
		t.Fatalf("append %s after sequence %d: %v", id, last, err)
	}
	return last + 1
}

// rememberIDs makes the servers remember the ids of commits, as they do for hours if the clock of a leader was ahead.
func rememberIDs(t *testing.T, l *Log) {
	t.Helper()
	longer := settings(l.cfg)
	longer.Duplicates = time.Hour
	wait.Until(t, "the servers remember ids", func() bool {
		_, err := l.js.UpdateStream(t.Context(), longer)
		return err == nil
	})
}

// blocks returns the files that hold the stream's messages.
func blocks(t testing.TB, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "jetstream", "$G", "streams", eventlog.DefaultPrefix.Stream(), "msgs", "*.blk"))
	if err != nil || len(files) == 0 {
		t.Fatalf("the stream has no blocks: %v", err)
	}
	return files
}

// remove deletes a stream. It accepts a missing one.
func remove(ctx context.Context, nc *nats.Conn, stream string) error {
	if err := call(ctx, nc, "$JS.API.STREAM.DELETE."+stream, nil, new(answer)); !hasCode(err, noStream) {
		return err
	}
	return nil
}
