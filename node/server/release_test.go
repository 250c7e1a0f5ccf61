package server

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// What a member of each release answers to another node.
const (
	answerOfTheFirstRelease = `{"v":1,"self":{"name":"n1","raft":"127.0.0.1:7421","nats":"nats://127.0.0.1:4221","cluster":"127.0.0.1:6221","http":"127.0.0.1:8421",` +
		`"version":"0.1.0-dev","instance":"01MADMMNWQBBAVFHF6F3QPHBD3"},"speaks":{"commands":{"reads":9,"writes":9},"state":{"reads":2,"writes":2},` +
		`"events":{"reads":34,"writes":34},"executors":{"reads":1,"writes":1}},"cluster":"MDT5VFC6KNX5YNIVZL3DFDA5YP","belongs":true,"leader":"127.0.0.1:7421","applied":27,"ok":true}`
	answerOf060 = `{"v":1,"self":{"name":"n1","raft":"127.0.0.1:7421","nats":"nats://127.0.0.1:4221","cluster":"127.0.0.1:6221","http":"127.0.0.1:8421",` +
		`"version":"0.6.0-dev","instance":"01MBMSWBFNFTG6Z3QJDT6SJFK4","start":"MFHXXCATPYWWS6NSPA2VXDOUBU","reads":113},"speaks":{"commands":{"reads":10,"writes":10},"state":{"reads":2,"writes":2},` +
		`"events":{"reads":113,"writes":59},"executors":{"reads":1,"writes":1}},"cluster":"KSUMAMITYGIDTKGWFHUB5QXIU4","event_level":113,"leader":"127.0.0.1:7421","applied":33,"ok":true}`
)

// member answers the requests of other nodes with a text, and returns its address.
func member(t *testing.T, answer string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			var request struct{}
			_, _ = io.ReadFull(conn, make([]byte, 1)) // says that a request follows; the node reports a missing answer
			_ = json.NewDecoder(conn).Decode(&request)
			_, _ = io.WriteString(conn, answer)
			_ = conn.Close()
		}
	}()
	return listener.Addr().String()
}

// A node that meets a member of an earlier release refuses to start before it changes a file. So that release can still
// start it.
func TestANodeRefusesToStartBesideEarlierReleases(t *testing.T) {
	answerOf070 := strings.NewReplacer(`"reads":113`, `"reads":114`, "0.6.0", "0.7.0").Replace(answerOf060)

	for name, answers := range map[string][]string{
		"0.1.0":           {answerOfTheFirstRelease},
		"0.6.0":           {answerOf060},
		"0.7.0 and 0.6.0": {answerOf070, answerOf060},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{
				DataDir: t.TempDir(), NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true,
				Cluster: &ClusterConfig{Name: "n2", Addr: "127.0.0.1:0"}, Logger: slog.New(slog.DiscardHandler),
			}
			for _, answer := range answers {
				cfg.Cluster.Join = append(cfg.Cluster.Join, member(t, answer))
			}

			const identity = `{"mode":"clustered","node":"n2","format":2,"instance":"01MBMSWBFSRZJJ2E2Q77ZNX8Z8"}`
			identityFile := filepath.Join(cfg.DataDir, datadir.IdentityFile)
			if err := os.WriteFile(identityFile, []byte(identity), 0o600); err != nil {
				t.Fatal(err)
			}

			n, err := New(cfg)
			if err != nil {
				t.Fatal(err)
			}
			err = n.Start(t.Context())
			if !errors.Is(err, membership.ErrMixed) || !strings.Contains(err.Error(), "upgrade all nodes to 0.7.0 first, or stop all nodes") {
				t.Errorf("got error %v, want ErrMixed that says what to do", err)
			}
			if err := n.Stop(t.Context()); err != nil {
				t.Error(err)
			}

			files, _ := fs.Glob(os.DirFS(cfg.DataDir), "*")
			files = slices.DeleteFunc(files, func(name string) bool { return name == "belfry.lock" })
			if content, _ := os.ReadFile(identityFile); len(files) != 1 || string(content) != identity {
				t.Errorf("the directory has %v with the identity %s, want it unchanged", files, content)
			}
		})
	}
}

// A node that ends because of an incompatible release is still a member. So its data directory must not be marked
// as removed.
func TestAnIncompatibleReleaseIsNotARemoval(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	names, addrs, paths := []string{"n1", "n2"}, port.Free(t, 2), []string{t.TempDir(), t.TempDir()}
	start := func(n, level int) *membership.Cluster {
		c, err := membership.Start(ctx, membership.Config{
			Name: names[n], Addr: addrs[n], Dir: paths[n], Join: addrs, Expect: 2,
			Self: membership.Member{Instance: "instance-of-" + names[n]}, Formats: membership.Formats{Events: membership.Both(level)},
			Logger: slog.New(slog.DiscardHandler),
		})
		if err == nil && level == 1 {
			err = c.WaitLeader(ctx)
		}
		if err != nil {
			t.Error(err)
		}
		return c
	}
	var both [2]*membership.Cluster
	var all sync.WaitGroup
	for n := range both {
		all.Go(func() { both[n] = start(n, 1) })
	}
	if all.Wait(); t.Failed() {
		t.FailNow()
	}
	defer both[0].Stop()
	both[1].Stop()
	newer := start(1, 2)
	if newer == nil {
		t.FailNow()
	}
	defer newer.Stop()
	if err := newer.WaitLeader(ctx); !errors.Is(err, membership.ErrMixed) {
		t.Fatalf("WaitLeader: got %v, want ErrMixed", err)
	}
	d, err := datadir.Open(t.TempDir(), datadir.Identity{Mode: datadir.Clustered, Node: "n2"})
	if err != nil {
		t.Fatal(err)
	}
	noteRemoval(d, newer.Expulsion(), slog.New(slog.DiscardHandler))
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	if d, err = datadir.Open(d.Path, datadir.Identity{Mode: datadir.Clustered, Node: "n2"}); err != nil {
		t.Fatalf("the node cannot start again with the right release: %v", err)
	}
	_ = d.Close()
}
