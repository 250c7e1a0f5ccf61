package jetstream

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// lossyServer connects clients to a server and drops its acknowledgements of appends.
type lossyServer struct {
	server *server.Server
	onDrop func() // called after the first drop
}

func (s *lossyServer) InProcessConn() (net.Conn, error) {
	c, err := s.server.InProcessConn()
	return &lossyConn{Conn: c, onDrop: func() { s.onDrop() }}, err
}

type lossyConn struct {
	net.Conn
	appended atomic.Bool // the client has sent an append
	onDrop   func()
	once     sync.Once
}

func (c *lossyConn) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("HPUB "+eventlog.DefaultPrefix.SubjectPrefix())) {
		c.appended.Store(true)
	}
	return c.Conn.Write(b)
}

func (c *lossyConn) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if err != nil || !c.appended.Load() || !bytes.Contains(b[:n], []byte(`"seq"`)) {
			return n, err
		}
		c.once.Do(c.onDrop)
	}
}

// If the acknowledgement of a stored commit is lost, Append returns ErrUnknown. Another Append of the commit then returns
// ErrOccupied, and Get finds the first one.
func TestLostAcknowledgement(t *testing.T) {
	for name, closes := range map[string]bool{"no answer": false, "the connection is closed": true} {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, t.TempDir())
			last := put(t, create(t, s, Config{}), "n1", 0, 3)

			lossy := &lossyServer{server: s}
			nc, err := nats.Connect("", nats.InProcessServer(lossy), nats.NoReconnect())
			if err != nil {
				t.Fatal(err)
			}
			defer nc.Close()
			stored := make(chan struct{})
			lossy.onDrop = func() {
				close(stored)
				if closes {
					go nc.Close()
				}
			}
			l, err := Open(t.Context(), nc, Config{AppendTimeout: 100 * time.Millisecond})
			if err != nil {
				t.Fatal(err)
			}
			if err := l.Append(t.Context(), "n1", last, "mine", []byte("[1]")); !errors.Is(err, eventlog.ErrUnknown) || errors.Is(err, eventlog.ErrOccupied) {
				t.Fatalf("got %v, want ErrUnknown", err)
			}
			<-stored

			again := open(t, s, Config{})
			if err := again.Append(t.Context(), "n1", last, "mine", []byte("[1]")); !errors.Is(err, eventlog.ErrOccupied) {
				t.Fatalf("the second append: got %v, want ErrOccupied", err)
			}
			m, err := again.Get(t.Context(), last+1)
			if err != nil || m.ID != "mine" || string(m.Body) != "[1]" {
				t.Errorf("the next message is %+v, %v, want the first append", m, err)
			}
		})
	}
}

// Append returns ErrUnknown if the server cannot store the commit, or does not answer.
func TestAppendReturnsErrUnknown(t *testing.T) {
	appendFails := func(t *testing.T, l *Log, after uint64, id string, body []byte) error {
		t.Helper()
		err := l.Append(t.Context(), "n1", after, id, body)
		if !errors.Is(err, eventlog.ErrUnknown) || errors.Is(err, eventlog.ErrOccupied) {
			t.Errorf("got %v, want ErrUnknown", err)
		}
		return err
	}
	t.Run("the id of another commit", func(t *testing.T) {
		l := create(t, startServer(t, t.TempDir()), Config{})
		rememberIDs(t, l)
		store(t, l, "n2", 0, "twice", []byte("[]"))
		appendFails(t, l, 1, "twice", []byte("[]"))
		if err := l.Integrity(t.Context(), 1); err != nil {
			t.Error(err)
		}
	})
	t.Run("a full store", func(t *testing.T) {
		o := options(t.TempDir())
		o.JetStreamMaxStore = 1 << 20
		l := create(t, natstest.Start(t, o), Config{})
		body := bytes.Repeat([]byte("x"), 400_000)
		var last uint64
		var err error
		for err == nil {
			if last++; last > 10 {
				t.Fatal("the server stores more than its limit")
			}
			err = l.Append(t.Context(), "n1", last-1, string(rune('a'+last)), body)
		}
		last--
		for range 3 {
			if err := appendFails(t, l, last, "more", body); errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("got %v, want an answer of the server instead of a timeout", err)
			}
		}
		if err := l.Integrity(t.Context(), last); err != nil {
			t.Error(err)
		}
	})
	t.Run("no stream", func(t *testing.T) {
		l := create(t, startServer(t, t.TempDir()), Config{})
		if err := l.js.DeleteStream(t.Context(), eventlog.DefaultPrefix.Stream()); err != nil {
			t.Fatal(err)
		}
		if err := appendFails(t, l, 0, "x", []byte("[]")); !errors.Is(err, nats.ErrNoResponders) {
			t.Errorf("got %v, want the cause %v", err, nats.ErrNoResponders)
		}
	})
	t.Run("no server", func(t *testing.T) {
		s := startServer(t, t.TempDir())
		l := create(t, s, Config{AppendTimeout: 20 * time.Millisecond})
		natstest.Stop(s)
		if err := appendFails(t, l, 0, "x", []byte("[]")); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the cause %v", err, context.DeadlineExceeded)
		}
	})
	t.Run("a commit that is too large", func(t *testing.T) {
		l := create(t, startServer(t, t.TempDir()), Config{})
		appendFails(t, l, 0, "x", bytes.Repeat([]byte("x"), 2<<20))
		put(t, l, "n1", 0, 1) // the connection still works
	})
}

// Without a leader, Append fails at once. If the leader is lost during an Append, it fails when the next leader is elected,
// not after its timeout.
func TestAppendDoesNotWaitForALostLeader(t *testing.T) {
	t.Parallel()
	nc := connect(t, startServer(t, t.TempDir()))
	l := &Log{nc: nc, stream: "LED", subjects: "led.", cfg: Config{AppendTimeout: wait.Timeout}.WithDefaults()}
	var err error
	if l.elections, err = watchElections(nc, l.stream, l.patience.forget); err != nil {
		t.Fatal(err)
	}
	appendCommit := func() error { return l.Append(t.Context(), "n1", 6, "waits", []byte("[]")) }
	if err := appendCommit(); !errors.Is(err, eventlog.ErrUnknown) || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("without a leader: got %v, want ErrUnknown before the timeout", err)
	}
	received := make(chan struct{}, 1)
	oldLeader, err := nc.Subscribe("led.n1", func(*nats.Msg) { received <- struct{}{} })
	if err != nil {
		t.Fatal(err)
	}
	result := make(chan error, 1)
	go func() { result <- appendCommit() }()
	<-received
	if err := oldLeader.Unsubscribe(); err != nil {
		t.Fatal(err)
	}
	if _, err := nc.Subscribe("led.n1", func(m *nats.Msg) { _ = m.Respond([]byte(`{"stream":"LED","seq":7}`)) }); err != nil {
		t.Fatal(err)
	}
	if err := nc.Publish(electedPrefix+"LED", nil); err != nil {
		t.Fatal(err)
	}
	if err := <-result; !errors.Is(err, eventlog.ErrUnknown) || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("after the election: got %v, want ErrUnknown before the timeout", err)
	}
	if err := appendCommit(); err != nil {
		t.Errorf("the second append: %v", err)
	}
}
