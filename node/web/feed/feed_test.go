package feed_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/web/feed"
	"github.com/belfryhq/belfry/testing/memlog"
)

// testLog is an event log that counts its readers, and can be unavailable.
type testLog struct {
	*memlog.Log
	t           *testing.T
	last        uint64       // the sequence of the last commit
	following   atomic.Int32 // current readers
	followed    atomic.Int32 // readers so far
	unavailable atomic.Bool
}

func (l *testLog) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	l.followed.Add(1)
	l.following.Add(1)
	defer l.following.Add(-1)
	return l.Log.Follow(ctx, seq, func(m eventlog.Message) error {
		if l.unavailable.Load() {
			return errors.New("the log is unavailable")
		}
		return deliver(m)
	})
}

// store appends a commit with an event for each record.
func (l *testLog) store(records ...string) {
	l.t.Helper()
	events := make([]string, len(records))
	for n, id := range records {
		entity := map[string]string{"sci": "item", "run": "run"}[id[:3]]
		events[n] = fmt.Sprintf(`{"id":"e%d.%d","type":"belfry.%s.completed","subject":%q,"entity":%q}`, l.last+1, n, entity, id, entity)
	}
	if err := l.Append(l.t.Context(), "n1", l.last, fmt.Sprint(l.last), []byte("["+strings.Join(events, ",")+"]")); err != nil {
		l.t.Fatal(err)
	}
	l.last++
}

// inBubble runs a test in a synctest bubble, with a log that has one commit. All readers of the log must end with
// the test.
func inBubble(t *testing.T, test func(*testing.T, *testLog, *feed.Feed)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		l := &testLog{Log: memlog.New(memlog.Faults{}), t: t}
		l.store("sci_first")
		test(t, l, feed.New(feed.Config{Log: l, LastSeq: func() uint64 { return l.last }, Logger: slog.New(slog.DiscardHandler)}))
		synctest.Wait()
		if n := l.following.Load(); n != 0 {
			t.Errorf("%d readers of the log go on after the test, want none", n)
		}
	})
}

// read reads commits up to a sequence, and fails the test if one is missing.
func read(t *testing.T, r *feed.Reader, to uint64) {
	t.Helper()
	for r.Seq() < to {
		before := r.Seq()
		commits, err := r.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for n, c := range commits {
			if c.Seq != before+uint64(n)+1 || len(c.Events) == 0 || !strings.HasSuffix(string(c.Events[0].JSON), fmt.Sprintf(`,"seq":%d,"place":"%[1]d.00000"}`, c.Seq)) {
				t.Fatalf("the commit %d after sequence %d is %+v, want the next one, with its sequence in the events", n, before, c)
			}
		}
	}
}

func TestAllReadersShareOneReaderOfTheLog(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, f *feed.Feed) {
		if l.followed.Load() != 0 {
			t.Error("the feed reads the log before it has a reader")
		}
		var readers []*feed.Reader
		for range 100 {
			readers = append(readers, f.ReadNew())
		}
		l.store("sci_a", "sci_b")
		l.store("run_c")
		for _, r := range readers {
			read(t, r, 3)
			r.Close()
		}
		if n := l.followed.Load(); n != 1 {
			t.Errorf("the log was followed %d times, want once", n)
		}
	})
}

// A reader can continue after any sequence, even if the feed no longer has the next commit in memory.
func TestAReaderContinuesAfterAnySequence(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, f *feed.Feed) {
		other := f.ReadNew() // from here on, the feed keeps commits in memory
		defer other.Close()
		large := "sci_" + strings.Repeat("x", 1<<20)
		for range 10 { // more than the feed keeps
			l.store(large)
		}
		synctest.Wait()
		for _, after := range []uint64{0, 1, 5, 10, 11} {
			r := f.ReadAfter(after)
			read(t, r, 11)
			r.Close()
		}
	})
}

func TestReadersGoOnAfterAnOutageOfTheLog(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, f *feed.Feed) {
		r := f.ReadNew()
		defer r.Close()
		l.unavailable.Store(true)
		l.store("sci_a")
		time.Sleep(time.Minute)
		l.unavailable.Store(false)
		l.store("sci_b")
		read(t, r, 3)
	})
}

// readChanges reads the messages of a watcher up to a sequence.
func readChanges(t *testing.T, w *feed.Watcher, to uint64) (all []string) {
	t.Helper()
	for {
		changes, err := w.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range changes {
			all = append(all, string(c.JSON))
			if c.Seq >= to {
				return all
			}
		}
	}
}

// A watcher gets a first change at once. While changes go on, it gets them together, five times a second.
func TestAWatcherGetsFiveMessagesASecond(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, f *feed.Feed) {
		w := f.Watch()
		defer w.Close()
		if got := readChanges(t, w, 1); len(got) != 1 || got[0] != `{"seq":1}` {
			t.Errorf("the first message is %v, want only the sequence", got)
		}
		time.Sleep(time.Hour)
		began := time.Now()
		l.store("sci_a", "sci_a", "run_b")
		if got := readChanges(t, w, 2); time.Since(began) != 0 || got[0] != `{"seq":2,"entities":{"item":{"count":1,"ids":["sci_a"]},"run":{"count":1,"ids":["run_b"]}}}` {
			t.Errorf("the message %v came after %v, want the changed records at once", got, time.Since(began))
		}
		late := f.Watch()
		defer late.Close()
		if got := readChanges(t, late, 2); got[0] != `{"seq":2}` {
			t.Errorf("the first message of a later watcher is %v, want only the sequence", got)
		}
		go func() {
			l.store("sci_0")
			time.Sleep(time.Millisecond / 2) // so that no change coincides with a message
			for n := range 999 {             // for about a second
				time.Sleep(time.Millisecond)
				l.store(fmt.Sprint("sci_", n+1))
			}
		}()
		for _, watcher := range []*feed.Watcher{w, late} {
			got := readChanges(t, watcher, 1002)
			if len(got) < 5 || len(got) > 6 {
				t.Errorf("got %d messages in a second, want 5 or 6", len(got))
			}
			if last := got[len(got)-1]; !strings.Contains(last, `"count":200,`) || strings.Count(last, "sci_") != 100 {
				t.Errorf("the last message is %s, want the number of changed items, 200, and 100 of their ids", last)
			}
		}
	})
}

func TestASlowWatcherGetsAnError(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, f *feed.Feed) {
		slow, fast := f.Watch(), f.Watch()
		defer slow.Close()
		defer fast.Close()
		readChanges(t, slow, 1)
		for range 3 {
			l.store("sci_" + strings.Repeat("x", 600<<10))
			readChanges(t, fast, l.last)
		}
		if _, err := slow.Read(t.Context()); !errors.Is(err, feed.ErrBehind) {
			t.Errorf("error %v, want %v", err, feed.ErrBehind)
		}
	})
}

func TestStopEndsTheReadingOfTheLog(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, f *feed.Feed) {
		reader, watcher := f.ReadNew(), f.Watch()
		defer reader.Close()
		defer watcher.Close()
		synctest.Wait()
		if n := l.following.Load(); n != 1 {
			t.Errorf("got %d readers of the log before Stop, want 1", n)
		}
		for range 2 { // the second call returns at once
			f.Stop()
			if n := l.following.Load(); n != 0 {
				t.Errorf("got %d readers of the log after Stop, want none", n)
			}
		}
	})
}
