package jetstream

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	js "github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// following is a Follow that runs in its own goroutine and checks the order of the messages.
type following struct {
	seen chan uint64 // the delivered sequences
	done chan error  // the result of Follow
}

func follow(ctx context.Context, l *Log, seq uint64) *following {
	f := &following{seen: make(chan uint64, 100_000), done: make(chan error, 1)}
	go func() {
		f.done <- l.Follow(ctx, seq, func(m eventlog.Message) error {
			if m.Seq != seq {
				return fmt.Errorf("got sequence %d, want %d", m.Seq, seq)
			}
			seq++
			f.seen <- m.Seq
			return nil
		})
	}()
	return f
}

// until waits until a sequence is delivered.
func (f *following) until(t *testing.T, seq uint64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	for {
		select {
		case got := <-f.seen:
			if got == seq {
				return
			}
		case err := <-f.done:
			t.Fatalf("Follow ended before it delivered sequence %d: %v", seq, err)
		case <-ctx.Done():
			t.Fatalf("sequence %d was not delivered within %s", seq, wait.Timeout)
		}
	}
}

func TestFollowSurvivesRestarts(t *testing.T) {
	dir := t.TempDir()
	var current restartable
	s := startServer(t, dir)
	current.now.Store(s)
	last := put(t, create(t, s, quick()), "n1", 0, 10)
	l := open(t, &current, quick())
	f := follow(t.Context(), l, 1)
	for range 3 {
		f.until(t, last)
		current.now.Store((*server.Server)(nil))
		natstest.Stop(s)
		s = startServer(t, dir)
		last = put(t, open(t, s, quick()), "n1", last, 10)
		current.now.Store(s)
	}
	f.until(t, last)
	wait.Until(t, "the client is connected again", l.nc.IsConnected)
	last = put(t, l, "n1", last, 5)
	f.until(t, last)
}

func TestFollowSurvivesTheLossOfItsConsumer(t *testing.T) {
	l := create(t, startServer(t, t.TempDir()), quick())
	last := put(t, l, "n1", 0, 10)
	f := follow(t.Context(), l, 1)
	for range 2 {
		f.until(t, last)
		for _, name := range consumers(t, l) {
			err := l.js.DeleteConsumer(t.Context(), eventlog.DefaultPrefix.Stream(), name)
			if err != nil && !errors.Is(err, js.ErrConsumerNotFound) { // on a slow machine Follow replaces its consumer
				t.Fatal(err)
			}
		}
		last = put(t, l, "n1", last, 10)
	}
	f.until(t, last)
}

// consumers returns the names of the stream's consumers.
func consumers(t *testing.T, l *Log) []string {
	t.Helper()
	stream, err := l.js.Stream(t.Context(), eventlog.DefaultPrefix.Stream())
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for name := range stream.ConsumerNames(t.Context()).Name() {
		names = append(names, name)
	}
	return names
}

// When Follow has ended, its goroutines, its subscription and its consumer are gone.
func TestFollowCleansUp(t *testing.T) {
	setting.Long(t)
	l := create(t, startServer(t, t.TempDir()), quick())
	last := put(t, l, "n1", 0, 3)
	before := 0
	for round := range 20 {
		ctx, cancel := context.WithCancel(t.Context())
		f := follow(ctx, l, 1)
		f.until(t, last)
		cancel()
		if err := <-f.done; !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		if round == 0 {
			wait.Until(t, "no consumer", func() bool { return len(consumers(t, l)) == 0 })
			before = runtime.NumGoroutine()
		}
	}
	wait.Until(t, "no consumer", func() bool { return len(consumers(t, l)) == 0 })
	wait.Until(t, "no more goroutines than before", func() bool { return runtime.NumGoroutine() <= before })
	if n := l.nc.NumSubscriptions(); n > 1 {
		t.Errorf("%d subscriptions are left, want only the one for replies", n)
	}
}

// The server sends at most 33 MiB more than deliver has taken.
func TestFollowLimitsPendingBytes(t *testing.T) {
	// With another consumer, the server would send messages again.
	l := create(t, startFast(t, t.TempDir()), Config{Heartbeat: wait.Timeout})
	const n = 200
	body := bytes.Repeat([]byte("x"), eventlog.CommitBytesMax)
	for last := range uint64(n) {
		store(t, l, "n1", last, fmt.Sprint(last), body)
	}
	before := l.nc.Stats().InBytes
	err := l.Follow(t.Context(), 1, func(m eventlog.Message) error {
		if m.Seq == n {
			return errDone
		}
		received := l.nc.Stats().InBytes - before
		if pending := received - min(received, m.Seq*uint64(len(body))); pending > 33<<20 {
			return fmt.Errorf("%d bytes are pending at sequence %d, want at most %d", pending, m.Seq, 33<<20)
		}
		return nil
	})
	if !errors.Is(err, errDone) {
		t.Error(err)
	}
}

// Follow reads messages again that the client has dropped because its buffer was full.
func TestFollowReadsDroppedMessagesAgain(t *testing.T) {
	l := create(t, startFast(t, t.TempDir()), quick())
	const n = 2000
	put(t, l, "n1", 0, n)
	l.buffer = 16
	f := follow(t.Context(), l, 1)
	f.until(t, n)
}

// Follow delivers large commits that are appended one at a time.
func TestFollowDeliversLargeCommits(t *testing.T) {
	l := create(t, startFast(t, t.TempDir()), quick())
	f := follow(t.Context(), l, 1)
	body := bytes.Repeat([]byte("x"), 300_000)
	for last := range uint64(60) {
		store(t, l, "n1", last, fmt.Sprint(last), body)
		f.until(t, last+1)
	}
}

// A stream whose first messages were purged is not damaged.
func TestAPurgeIsNotDamage(t *testing.T) {
	l := create(t, startServer(t, t.TempDir()), quick())
	last := put(t, l, "n1", 0, 10)
	stream, err := l.js.Stream(t.Context(), eventlog.DefaultPrefix.Stream())
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Purge(t.Context(), js.WithPurgeSequence(6)); err != nil {
		t.Fatal(err)
	}
	if err := l.Integrity(t.Context(), last); err != nil {
		t.Error(err)
	}
	if _, err := followAll(t, l, 5); !errors.Is(err, eventlog.ErrNotFound) || errors.Is(err, eventlog.ErrDamaged) {
		t.Errorf("following from a purged message: got %v, want ErrNotFound", err)
	}
	follow(t.Context(), l, 6).until(t, last)
	if n, err := l.Scrub(t.Context(), 1); n != last || err != nil {
		t.Errorf("scrub read up to %d, %v, want %d", n, err, last)
	}
	put(t, l, "n1", last, 1)
}

func TestFollowEndsWithItsConnection(t *testing.T) {
	l := create(t, startServer(t, t.TempDir()), quick())
	last := put(t, l, "n1", 0, 3)
	f := follow(t.Context(), l, 1)
	f.until(t, last)
	l.nc.Close()
	if err := <-f.done; err == nil || errors.Is(err, eventlog.ErrDamaged) {
		t.Errorf("got %v, want an error that is not ErrDamaged", err)
	}
}
