package jetstream

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/conformance"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// startCluster starts three servers that reach each other only through the returned network, and waits until they can
// hold a stream.
func startCluster(t *testing.T) ([]*server.Server, *network) {
	t.Helper()
	servers := make([]*server.Server, 3)
	n := newNetwork(t, len(servers))
	for i := range servers {
		o := options(t.TempDir())
		o.ServerName = fmt.Sprintf("n%d", i+1)
		o.DontListen, o.Host, o.Port = false, "127.0.0.1", -1 // routes wait for the listener
		// The servers must not find each other without the network of the test.
		o.Cluster = server.ClusterOpts{Name: "belfry", Host: "127.0.0.1", Port: -1, Advertise: "127.0.0.1:1"}
		o.JetStreamMaxMemory, o.JetStreamMaxStore = -1, -1
		o.Routes = n.routes(i)
		s := natstest.Start(t, o)
		wait.Until(t, "the server listens for routes", func() bool { return s.ClusterAddr() != nil })
		n.listens(i, s)
		servers[i] = s
	}
	wait.Until(t, "the cluster has a leader that knows all three servers", func() bool {
		for _, s := range servers {
			if s.JetStreamIsLeader() && len(s.JetStreamClusterPeers()) == 3 {
				return true
			}
		}
		return false
	})
	return servers, n
}

// forLargeCommits returns a config with long timeouts. Under the race detector, a busy machine needs seconds to pass a large
// commit through three servers, and each timeout sends it once more.
func forLargeCommits() Config {
	return Config{AppendTimeout: 20 * time.Second, ReadTimeout: wait.Timeout, Heartbeat: 3 * time.Second}
}

// createReplicated creates the stream with three replicas. It deletes an existing one.
func createReplicated(t *testing.T, nc *nats.Conn, cfg Config) *Log {
	t.Helper()
	cfg.Replicas = 3
	wait.Until(t, "there is no stream", func() bool { return remove(t.Context(), nc, eventlog.DefaultPrefix.Stream()) == nil })
	wait.Until(t, "the stream is created", func() bool { return Create(t.Context(), nc, cfg) == nil })
	return openReplicated(t, nc, cfg)
}

// openReplicated opens the stream of a cluster. It tries again, since no server answers during an election.
func openReplicated(t *testing.T, nc *nats.Conn, cfg Config) (l *Log) {
	t.Helper()
	cfg.Replicas = 3
	wait.Until(t, "the stream is opened", func() (ok bool) {
		var err error
		l, err = Open(t.Context(), nc, cfg)
		return err == nil
	})
	return l
}

// integrity repeats Integrity until it finds out whether the stream is damaged.
func integrity(t *testing.T, l *Log, remembered uint64) (err error) {
	t.Helper()
	wait.Until(t, "Integrity has a result", func() bool {
		err = l.Integrity(t.Context(), remembered)
		return err == nil || errors.Is(err, eventlog.ErrDamaged)
	})
	return err
}

// A stream with three replicas passes the conformance suite, and keeps all messages when its leader changes.
func TestCluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	servers, _ := startCluster(t)
	t.Run("conformance", func(t *testing.T) {
		nc := connect(t, servers[0])
		conformance.Log(t, func(t *testing.T) eventlog.Log { return createReplicated(t, nc, forLargeCommits()) })
	})
	t.Run("a commit whose id the server remembers is found", func(t *testing.T) {
		l := createReplicated(t, connect(t, servers[0]), Config{})
		rememberIDs(t, l)
		last := appendOnce(t, l, 0, "first")
		appendOnce(t, l, last, "mine")
		if err := conformance.AppendUntilKnown(t.Context(), l, "n1", last, "mine", []byte("[]")); !errors.Is(err, eventlog.ErrOccupied) {
			t.Errorf("the second append: got %v, want ErrOccupied", err)
		}
		if m, err := conformance.Patient(l).Get(t.Context(), last+1); err != nil || m.ID != "mine" {
			t.Errorf("the next message is %+v, %v, want the first append", m, err)
		}
	})
	t.Run("one of two nodes that append at once is refused, also while the stream's leader changes", func(t *testing.T) {
		n1 := createReplicated(t, connect(t, servers[0]), quick())
		n2 := openReplicated(t, connect(t, servers[1]), quick())
		const places = 60
		for last := range uint64(places) {
			first := make(chan error, 1)
			go func() {
				first <- conformance.AppendOnce(t.Context(), n1, "n1", last, fmt.Sprint("n1-after-", last), []byte("[]"))
			}()
			if last%20 == 10 {
				stepDown(t, n2)
			}
			second := conformance.AppendOnce(t.Context(), n2, "n2", last, fmt.Sprint("n2-after-", last), []byte("[]"))
			if first := <-first; (first == nil) == (second == nil) || !errors.Is(errors.Join(first, second), eventlog.ErrOccupied) {
				t.Fatalf("after sequence %d: got the errors %v and %v, want one ErrOccupied", last, first, second)
			}
		}
		if err := integrity(t, n2, places); err != nil {
			t.Error(err)
		}
	})
	t.Run("a change of leader loses no message", func(t *testing.T) {
		l := createReplicated(t, connect(t, servers[0]), quick())
		var followers []*following
		for _, s := range servers {
			followers = append(followers, follow(t.Context(), openReplicated(t, connect(t, s), quick()), 1))
		}
		var last uint64
		for i := range 300 {
			if i%100 == 50 {
				stepDown(t, l)
			}
			last = appendOnce(t, l, last, fmt.Sprint("c", i))
		}
		for _, f := range followers {
			f.until(t, last)
		}
		if err := integrity(t, l, last); err != nil {
			t.Error(err)
		}
	})
}

// stepDown has the stream's leader hand over to another server.
func stepDown(t *testing.T, l *Log) {
	t.Helper()
	wait.Until(t, "the leader steps down", func() bool { return call(t.Context(), l.nc, stepDownSubject+l.stream, nil, new(answer)) == nil })
}

// appendOnce appends a small commit of node n1 to a stream that ends at sequence last. It returns the commit's sequence.
func appendOnce(t *testing.T, l *Log, last uint64, id string) uint64 {
	t.Helper()
	return store(t, l, "n1", last, id, []byte("[]"))
}
