package server

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/natstest"
)

func startSingle(t *testing.T, dir string) *Node {
	t.Helper()
	n, err := New(Config{DataDir: dir, DontListen: true, NoExec: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Stop(context.Background()) })
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return n
}

// streamSettings returns the event stream with its settings, and what changes them.
func streamSettings(t *testing.T, n *Node) (jetstream.StreamConfig, jetstream.JetStream) {
	t.Helper()
	js := natstest.JetStream(t, n.conn)
	stream, err := js.Stream(t.Context(), "BELFRY_EVENTS")
	if err != nil {
		t.Fatal(err)
	}
	return stream.CachedInfo().Config, js
}

// checkCompressed wants that the server compresses the event stream, and that earlier releases refuse the data directory.
func checkCompressed(t *testing.T, n *Node) {
	t.Helper()
	if cfg, _ := streamSettings(t, n); cfg.Compression != jetstream.S2Compression || n.dir.Identity.Format != datadir.Format {
		t.Errorf("got compression %s and format %d, want %s and %d", cfg.Compression, n.dir.Identity.Format, jetstream.S2Compression, datadir.Format)
	}
}

// A new event stream is compressed, and so is one that an earlier release has created. That survives a kill between the new
// settings and their checksum.
func TestTheEventStreamIsCompressed(t *testing.T) {
	dir := t.TempDir()
	n := startSingle(t, dir)
	checkCompressed(t, n)
	cfg, js := streamSettings(t, n)
	cfg.Compression = jetstream.NoCompression // as in an earlier release
	if _, err := js.UpdateStream(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	sum := filepath.Join(broker.StreamDir(n.dir.Store(), "BELFRY_EVENTS"), "meta.sum")
	before, err := os.ReadFile(sum)
	if err != nil {
		t.Fatal(err)
	}
	n = startSingle(t, dir)
	checkCompressed(t, n)
	if err := errors.Join(n.Stop(t.Context()), os.WriteFile(sum, before, 0o600)); err != nil {
		t.Fatal(err)
	}
	checkCompressed(t, startSingle(t, dir))
}

// A node that is killed while it creates its event stream leaves no stream that earlier releases would open.
func TestEarlierReleasesAreRefusedBeforeTheStreamExists(t *testing.T) {
	dir := t.TempDir()
	n, err := New(Config{DataDir: dir, DontListen: true, NoExec: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	d, err := datadir.Open(dir, n.cfg.identity())
	if err != nil {
		t.Fatal(err)
	}
	err = d.Update(func(i *datadir.Identity) { i.Format = 1 })
	// A folder in the place of the temporary file: the identity can no longer change.
	if err := errors.Join(err, d.Close(), os.Mkdir(d.Join(datadir.IdentityFile+".new"), 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := n.Start(t.Context()); err == nil {
		t.Error("the node starts although earlier releases would open its data directory")
	}
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(broker.StreamDir(d.Store(), "BELFRY_EVENTS")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the event stream was created before earlier releases are refused: %v", err)
	}
}
