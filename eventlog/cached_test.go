package eventlog_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// slowLog takes a second for each read, and counts the reads.
type slowLog struct {
	eventlog.Log
	reads atomic.Int32
}

func (l *slowLog) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	l.reads.Add(1)
	select {
	case <-time.After(time.Second):
		return l.Log.Get(ctx, seq)
	case <-ctx.Done():
		return eventlog.Message{}, ctx.Err()
	}
}

func TestReadersOfOneCommitShareARead(t *testing.T) {
	for name, c := range map[string]struct {
		patience time.Duration // of the first reader
		reads    int32
	}{
		"the first reader gets it":  {time.Minute, 1},
		"the first reader gives up": {time.Millisecond, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := &slowLog{Log: store(t, []eventlog.Event{itemEvent(1, 0, &eventlog.ItemCreated{Name: "a"})})}
				cache := eventlog.NewCached(log)
				first, cancel := context.WithTimeout(t.Context(), c.patience)
				defer cancel()
				var all sync.WaitGroup
				all.Go(func() { _, _ = eventlog.EventsOf(first, cache, 1, itemID) })
				synctest.Wait()
				for range 10 {
					all.Go(func() {
						if events, err := eventlog.EventsOf(t.Context(), cache, 1, itemID); err != nil || len(events) != 1 {
							t.Errorf("got %d events and the error %v, want one event", len(events), err)
						}
					})
				}
				all.Wait()
				if got := log.reads.Load(); got != c.reads {
					t.Errorf("the commit was read %d times, want %d", got, c.reads)
				}
			})
		})
	}
}
