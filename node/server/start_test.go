package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/port"
)

// A first start that is refused leaves the data directory empty, so that the next one may have another name.
func TestARefusedFirstStartLeavesTheDirectoryEmpty(t *testing.T) {
	present := strings.ReplaceAll(answerOf060, `"reads":113`, fmt.Sprintf(`"reads":%d`, eventlog.Schema()))
	present = strings.Replace(present, `{"reads":10,"writes":10}`, `{"reads":99,"writes":10}`, 1) // commands
	for name, c := range map[string]struct{ answer, want string }{
		"another node has the name":       {present, "two nodes are called n1"},
		"the other nodes are too old":     {answerOfTheFirstRelease, "stop all nodes"},
		"the other node is a single node": {`{"v":1,"self":{"name":"local"},"ok":true}`, "is a single node"},
	} {
		n, err := New(Config{
			DataDir: t.TempDir(), NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true,
			Cluster: &ClusterConfig{Name: "n1", Addr: "127.0.0.1:0", Join: []string{member(t, c.answer)}}, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Start(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got error %v, want %q in it", name, err, c.want)
		}
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
		if files, err := os.ReadDir(n.cfg.DataDir); err != nil || len(files) > 0 {
			t.Errorf("%s: the directory has %v, want no files: %v", name, files, err)
		}
	}
}

// A member whose Raft store is missing does not start, since it may have voted.
func TestAMemberWithoutItsRaftStoreIsRefused(t *testing.T) {
	addrs := port.Free(t, 5)
	cfg := Config{
		DataDir: t.TempDir(), NoExec: true, RaftAddr: addrs[0], NATSAddr: addrs[1], HTTPAddr: addrs[2],
		Cluster: &ClusterConfig{Name: "n1", Addr: addrs[3], Join: []string{addrs[0], addrs[4]}}, Logger: slog.New(slog.DiscardHandler),
	}
	d, err := datadir.Open(cfg.DataDir, cfg.identity())
	if err == nil {
		err = errors.Join(d.CheckRaftStore(), d.Update(func(i *datadir.Identity) { i.Member = true }), os.Mkdir(d.Join("raft"), 0o700), os.WriteFile(d.Join("raft", "raft.db"), nil, 0o600), d.CheckRaftStore())
	}
	if err := errors.Join(err, d.Close(), os.RemoveAll(d.Join("raft"))); err != nil {
		t.Fatal(err)
	}
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	err = n.Start(t.Context())
	if err == nil || !strings.Contains(err.Error(), "what node n1 has agreed to: restore it, or start a new node") {
		t.Errorf("got error %v, want one that says to restore the Raft store", err)
	}
	if err := n.Stop(t.Context()); err != nil {
		t.Error(err)
	}
}

// A single node writes the index of its event stream before NATS starts. A check alone, as for a backup, writes none.
func TestAStartWritesTheIndexOfTheEvents(t *testing.T) {
	cfg := Config{DataDir: t.TempDir(), NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true, Logger: slog.New(slog.DiscardHandler)}
	start := func() (stop func(context.Context) error) {
		n, err := New(cfg)
		if err == nil {
			err = n.Start(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		return n.Stop
	}
	index := filepath.Join(cfg.DataDir, "nats", "jetstream", "BELFRY", "streams", "BELFRY_EVENTS", "msgs", "index.db")
	if err := errors.Join(start()(t.Context()), os.Remove(index)); err != nil {
		t.Fatal(err)
	}

	d, err := datadir.Open(cfg.DataDir, cfg.identity())
	if err == nil {
		err = errors.Join(d.Check(t.Context(), cfg.Logger), d.Close())
	}
	if _, missing := os.Stat(index); err != nil || missing == nil {
		t.Fatalf("the check has failed or has written the index: %v", err)
	}

	stop := start()
	_, missing := os.Stat(index) // the server writes its own after two minutes, or when it stops
	if err := errors.Join(missing, stop(t.Context())); err != nil {
		t.Error(err)
	}
}
