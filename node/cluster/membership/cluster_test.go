package membership

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/wait"
)

// longHeartbeat is a heartbeat timeout that no single node waits for: it leads some 20 ms after its start.
const longHeartbeat = wait.Timeout

// config is that of a single node.
func config(dir string) Config {
	return Config{Name: "n1", Addr: "127.0.0.1:0", Dir: dir, Bootstrap: true}
}

// start runs a node and stops it with the test.
func start(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), cfg)
	if err != nil {
		t.Fatalf("start: %v", err)
	}
	t.Cleanup(c.Stop)
	return c
}

// startLeader runs a single node and waits until it leads.
func startLeader(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	c := start(t, cfg)
	noError(t, c.WaitLeader(t.Context()))
	return c
}

// noError ends the test if err is not nil.
func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A single node leads without waiting for a heartbeat timeout, and keeps its state across restarts.
func TestASingleNodeLeadsAtOnceAndKeepsItsState(t *testing.T) {
	dir := t.TempDir()
	var want State
	for _, run := range []string{"cold", "restart", "restart from a snapshot"} {
		began := time.Now()
		cfg := config(dir)
		cfg.HeartbeatTimeout = longHeartbeat
		c := startLeader(t, cfg)
		took := time.Since(began)
		t.Logf("%s: leader after %s", run, took)
		if took >= longHeartbeat {
			t.Errorf("%s: leader after %s, want less than the heartbeat timeout", run, took)
		}
		if !c.IsLeader() || c.Leader() != "n1" {
			t.Fatalf("got leader %q, want n1", c.Leader())
		}
		if got := c.State(); !reflect.DeepEqual(got, want) {
			t.Fatalf("%s: state %+v, want %+v", run, got, want)
		}
		noError(t, c.PutMember(t.Context(), Member{Name: "n1", Raft: c.Addr()}))
		first, err := c.IntendStream(t.Context(), "a "+run)
		noError(t, err)
		if first.ID != "a cold" {
			t.Fatalf("got stream %q, want that of the first intent, \"a cold\"", first.ID)
		}
		noError(t, c.StreamCreated(t.Context(), first.ID))
		noError(t, c.RaiseLowWater(t.Context(), first.ID, 40))
		noError(t, c.RaiseLowWater(t.Context(), first.ID, 2))
		if mark := c.State().Stream.LowWater; mark != 40 {
			t.Fatalf("got low-water mark %d, want 40", mark)
		}
		want = c.State()
		if run == "restart" {
			noError(t, c.raft.running.Load().Snapshot().Error())
		}
		c.Stop()
		if got, err := StoredState(dir); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%s: stored state %+v, error %v, want %+v", run, got, err, want)
		}
	}
}

// All concurrent intents for a stream return the stream of the first one.
func TestConcurrentIntentsReturnOneStream(t *testing.T) {
	c := startLeader(t, config(t.TempDir()))
	var both sync.WaitGroup
	var got [8]Stream
	for i := range got {
		both.Go(func() {
			var err error
			if got[i], err = c.IntendStream(t.Context(), string(rune('a'+i))); err != nil {
				t.Error(err)
			}
		})
	}
	both.Wait()
	for _, stream := range got {
		if stream.ID == "" || stream != got[0] {
			t.Fatalf("got the streams %+v, want the same stream for all intents", got)
		}
	}
}

// Start refuses a config that cannot work, in one line that says what is wrong.
func TestStartRefusesAnUnusableConfig(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	noError(t, os.WriteFile(file, nil, 0o600))
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	t.Cleanup(func() { _ = taken.Close() })
	used := t.TempDir()
	start(t, config(used))

	for _, test := range []struct {
		name   string
		change func(*Config)
		want   string
	}{
		{
			"a port that is taken", func(c *Config) { c.Addr = taken.Addr().String() },
			"raft address " + taken.Addr().String() + " is taken: stop the other program or choose another with --raft-addr",
		},
		{"a directory that another process uses", func(c *Config) { c.Dir = used }, "is used by another process"},
		{"a directory below a file", func(c *Config) { c.Dir = file }, "is not writable"},
	} {
		t.Run(test.name, func(t *testing.T) {
			cfg := config(t.TempDir())
			test.change(&cfg)
			c, err := Start(t.Context(), cfg)
			if err == nil {
				c.Stop()
				t.Fatalf("Start returned no error, want %q", test.want)
			}
			if !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "\n") {
				t.Fatalf("got error %q, want one line with %q", err, test.want)
			}
		})
	}
}

// Stop may be called several times. It frees the directory and the port, and later calls return ErrStopped.
func TestStopFreesTheDirectoryAndThePort(t *testing.T) {
	dir := t.TempDir()
	c := startLeader(t, config(dir))
	addr := c.Addr()
	var both sync.WaitGroup
	for range 2 {
		both.Go(c.Stop)
	}
	both.Wait()
	c.Stop()
	if err := c.PutMember(t.Context(), Member{Name: "n1"}); !errors.Is(err, ErrStopped) {
		t.Fatalf("PutMember after Stop: got %v, want ErrStopped", err)
	}
	if err := c.WaitLeader(t.Context()); !errors.Is(err, ErrStopped) {
		t.Fatalf("WaitLeader after Stop: got %v, want ErrStopped", err)
	}
	cfg := config(dir)
	cfg.Addr = addr // the port is free as well
	startLeader(t, cfg)
}

func TestWithoutBootstrapThereIsNoLeader(t *testing.T) {
	cfg := config(t.TempDir())
	cfg.Bootstrap = false
	c := start(t, cfg)
	cause := errors.New("waited enough")
	ctx, cancel := context.WithTimeoutCause(t.Context(), 50*time.Millisecond, cause)
	defer cancel()
	if err := c.WaitLeader(ctx); !errors.Is(err, cause) {
		t.Fatalf("WaitLeader: got %v, want %v", err, cause)
	}
	if err := c.PutMember(t.Context(), Member{Name: "n1"}); !errors.Is(err, ErrNotLeader) {
		t.Fatalf("PutMember: got %v, want ErrNotLeader", err)
	}
}

// A node bootstraps again after it was killed in the middle of its first bootstrap.
func TestBootstrapGoesOnAfterACrash(t *testing.T) {
	dir := t.TempDir()
	noError(t, os.MkdirAll(filepath.Join(dir, raftDir), 0o700))
	store, err := openLog(filepath.Join(dir, raftDir))
	noError(t, err)
	noError(t, store.SetUint64([]byte("CurrentTerm"), 1)) // then the process is killed
	noError(t, store.Close())
	startLeader(t, config(dir))
}

func TestADamagedStoreIsRefusedInOneLine(t *testing.T) {
	for _, place := range []string{"first", "last", "page"} {
		t.Run(place, func(t *testing.T) {
			dir := t.TempDir()
			c := startLeader(t, config(dir))
			noError(t, c.PutMember(t.Context(), Member{Name: "n1"}))
			c.Stop()
			damageEntry(t, filepath.Join(dir, raftDir, logFile), place)
			c, err := Start(t.Context(), config(dir))
			if err == nil {
				c.Stop()
				t.Fatal("Start returned no error for a damaged store")
			}
			if text := err.Error(); !strings.Contains(text, logFile) || !strings.Contains(text, "from a copy of the data directory") || strings.Contains(text, "\n") {
				t.Fatalf("got error %q, want one line that names %s and says to restore it", text, logFile)
			}
		})
	}
}

// damageEntry makes the first or last entry of Raft's log undecodable, or damages all pages.
func damageEntry(t *testing.T, file, place string) {
	t.Helper()
	if place == "page" {
		raw, err := os.ReadFile(file)
		noError(t, err)
		for at := 2 * os.Getpagesize(); at < len(raw); at += os.Getpagesize() {
			raw[at+8] ^= 0x41
		}
		noError(t, os.WriteFile(file, raw, 0o600))
		return
	}
	db, err := bbolt.Open(file, 0o600, nil)
	noError(t, err)
	noError(t, db.Update(func(tx *bbolt.Tx) error {
		logs := tx.Bucket([]byte("logs"))
		index, _ := logs.Cursor().First()
		if place == "last" {
			index, _ = logs.Cursor().Last()
		}
		return logs.Put(index, []byte("no entry"))
	}))
	noError(t, db.Close())
}

// Bootstrap does not replace a cluster that the directory already holds.
func TestBootstrapNeverReplacesACluster(t *testing.T) {
	dir := t.TempDir()
	c := startLeader(t, config(dir))
	noError(t, c.PutMember(t.Context(), Member{Name: "n1"}))
	c.Stop()
	cfg := config(dir)
	cfg.Name = "n2" // not a member of the stored cluster
	c = start(t, cfg)
	if c.IsLeader() || len(c.raft.servers()) != 1 || c.raft.servers()[0].ID != "n1" {
		t.Fatalf("got the members %+v, want n1 alone, and n2 not leading", c.raft.servers())
	}
}

func TestANormalRunLogsOnlyDebugLines(t *testing.T) {
	dir := t.TempDir()
	log, logger := logged.New()
	for range 2 {
		cfg := config(dir)
		cfg.Logger = logger
		c := startLeader(t, cfg)
		noError(t, c.PutMember(t.Context(), Member{Name: "n1"}))
		c.Stop()
	}
	if loud := log.Above(); len(loud) > 0 {
		t.Fatalf("got the lines %q above the debug level, want none", loud)
	}
	if log.String() == "" {
		t.Fatal("the log is empty, want debug lines of Raft")
	}
}
