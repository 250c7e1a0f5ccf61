package scheduler_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// dailyBytes is about how much history workADay adds.
const dailyBytes = 72_000

// withLongLife starts a scheduler that wakes seldom, so that a year passes quickly. It has the function f.
func withLongLife(t *testing.T, test func(*testing.T, *harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.Scheduler = scheduler.New(scheduler.Config{
			Node: "local", Process: "A", Log: h.log, Alone: true, Stream: streamID, Bus: h.bus, Logger: h.logger,
			Purge: h.log.Purge, Housekeeping: 6 * time.Hour, HeartbeatEvery: 6 * time.Hour,
		})
		if err := h.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer h.Stop()

		h.createFunction("f", "code")
		time.Sleep(time.Hour) // the test and the housekeeping never act at the same moment
		test(t, h)
	})
}

// workADay stores an item that ends at once, and lets a day pass.
func (h *harness) workADay(n int) {
	h.t.Helper()
	id := fmt.Sprint("day", n)
	h.do(h.newItem(id, "f", day, func(in *api.ItemInput) { in.Data = []byte(`{"a":"` + strings.Repeat("x", 70_000) + `"}`) }))
	h.do(command.CancelJob{By: h.by("admin"), ID: eventlog.PrefixItem + id})
	time.Sleep(day)
}

func (h *harness) logBytes() int {
	info, _ := h.log.Info(h.t.Context()) // no fault is injected
	return int(info.Bytes)
}

func TestAYearWithRetentionFromItsSixthMonth(t *testing.T) {
	setting.Long(t)
	const keptDays, limitedFrom = 90, 165
	for _, test := range []struct {
		name        string
		keep        time.Duration
		bytes       eventlog.Size
		least, most int // days of history
	}{
		{"by age", keptDays * day, 0, keptDays, keptDays + 11},
		{"by size", 0, keptDays * dailyBytes, keptDays - 1, keptDays + 2},
	} {
		t.Run(test.name, func(t *testing.T) {
			withLongLife(t, func(t *testing.T, h *harness) {
				h.do(h.newItem("waiting", "f", 1000*day))
				for n := range limitedFrom {
					h.workADay(n)
				}
				if h.firstSeq() != 1 {
					t.Fatal("history was pruned without a limit")
				}

				h.limitHistory(test.keep, test.bytes)
				for n := limitedFrom; n < 365; n++ {
					h.workADay(n)

					past := h.history()
					if !h.has(fmt.Sprint("day", n+1-test.least)) || past.Kept() < int64(test.bytes)-dailyBytes {
						t.Fatalf("day %d: only %d bytes since %s are left", n, past.Kept(), past.First.Time)
					}
					if h.has(fmt.Sprint("day", n-test.most)) || h.logBytes() > test.most*dailyBytes*11/10 {
						t.Fatalf("day %d: the log still has %d bytes, since %s", n, h.logBytes(), past.First.Time)
					}
				}

				h.judge()
				if !h.has("waiting") {
					t.Error("the queued item is gone")
				}
			})
		})
	}
}

func TestDailyMarksWait(t *testing.T) {
	for _, test := range []struct {
		name  string
		cause func(*harness)
		marks int
	}{
		{"for room on the disk", func(h *harness) { h.SetDiskFull("disk full") }, 0},
		{"for a sound clock", func(h *harness) { h.HoldClaims(true) }, 0},
		{"for more history", func(*harness) {}, 1},
		{"for more history than copies of code", func(h *harness) {
			time.Sleep(2 * day)
			h.do(h.edit(eventlog.EntityFunction, `{"id":"fun_large","name":"renamed"}`))
			h.workADay(1)
		}, 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			withLongLife(t, func(t *testing.T, h *harness) {
				h.createFunction("large", strings.Repeat("x", 200_000))
				test.cause(h)
				time.Sleep(3 * day)

				if marks := h.history().Marks; len(marks) != test.marks {
					t.Errorf("the marks are %+v, want %d", marks, test.marks)
				}
			})
		})
	}
}
