package scheduler_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// readBytes counts the bytes of the commits that are read from a log.
type readBytes struct {
	eventlog.Log
	mu sync.Mutex
	n  int
}

func (l *readBytes) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	m, err := l.Log.Get(ctx, seq)
	l.n += len(m.Body)
	return m, err
}

func TestRunsThatGoOnReadLittleMoreThanTheLogHas(t *testing.T) {
	setting.Long(t)
	for name, of := range map[string]struct{ runs, waits int }{
		"many runs wake together": {runs: 200, waits: 2},
		"a run has many waits":    {runs: 1, waits: 100},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				log := &readBytes{Log: h.log}
				h.bootOn(log)
				defer func() { h.Stop() }()
				newPlayer(h).start("local", "i1")
				h.createFunction("f", strings.TrimSpace(strings.Repeat("valstorm.sleep 1s\n", of.waits)))
				var items []command.Command
				for n := range of.runs {
					items = append(items, h.newItem(fmt.Sprint("item", n), "f", time.Second))
				}
				for _, item := range items {
					h.do(item)
				}
				time.Sleep(5 * time.Minute)
				if job := h.job(eventlog.PrefixItem + "item0"); job.Status != projection.Completed {
					t.Fatalf("the run is %s, want Completed", job.Status)
				}
				info, err := h.log.Info(t.Context())
				if err != nil || uint64(log.n) > 4*info.Bytes {
					t.Errorf("%d bytes were read from a log of %d, want at most four times as many; error %v", log.n, info.Bytes, err)
				}
			})
		})
	}
}
