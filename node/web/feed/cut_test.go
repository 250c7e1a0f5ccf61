package feed_test

import (
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/web/feed"
)

func TestReadersGetNoEventsOfUpkeep(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, f *feed.Feed) {
		r := f.ReadNew()
		defer r.Close()
		body := `[{"type":"belfry.history.restated","subject":"sci_a","entity":"history"},{"type":"belfry.item.updated","subject":"sci_a","entity":"item"}]`
		if err := l.Append(t.Context(), "n1", 1, "c", []byte(body)); err != nil {
			t.Fatal(err)
		}
		commits, err := r.Read(t.Context())
		if err != nil || len(commits[0].Events) != 1 || commits[0].Events[0].Index != 1 {
			t.Errorf("got %v, %v; want the second event alone", commits, err)
		}
	})
}

func TestAFeedThatACutOvertakesTellsItsReadersAndGoesOn(t *testing.T) {
	inBubble(t, func(t *testing.T, l *testLog, _ *feed.Feed) {
		var first atomic.Uint64
		f := feed.New(feed.Config{
			Log: l, LastSeq: func() uint64 { return 1 }, Logger: slog.New(slog.DiscardHandler),
			Beginning: func() (uint64, eventlog.Time) { return first.Load(), 0 },
		})
		r, w := f.ReadNew(), f.Watch()
		defer r.Close()
		defer w.Close()
		_, _ = w.Read(t.Context())
		synctest.Wait()
		l.unavailable.Store(true)
		l.store("sci_a")
		l.store("sci_b")
		synctest.Wait()
		first.Store(3)
		if err := l.Purge(t.Context(), 3); err != nil {
			t.Fatal(err)
		}
		l.unavailable.Store(false)
		time.Sleep(time.Second)
		if _, err := r.Read(t.Context()); !errors.Is(err, feed.ErrCut) {
			t.Errorf("the reader gets %v, want ErrCut", err)
		}
		if _, err := w.Read(t.Context()); !errors.Is(err, feed.ErrBehind) {
			t.Errorf("the watcher gets %v, want ErrBehind", err)
		}
		next := f.ReadAfter(2)
		defer next.Close()
		l.store("sci_c")
		read(t, next, 4)
	})
}
