package scheduler_test

import (
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// withClockAhead runs a test after the node has started with a clock that was two hours ahead for a minute. Before had
// the right clock, and during the wrong one. If restart is true, the node then starts again, twice.
func withClockAhead(t *testing.T, restart bool, before, during, test func(*harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.store = store.InMemory()
		h.boot()
		defer func() { h.Stop() }()
		h.createFunction("hello", "code")
		before(h)
		time.Sleep(10 * time.Minute)
		h.Stop()
		h.clockOffset.Store(int64(2 * time.Hour))
		h.boot()
		time.Sleep(30 * time.Second)
		during(h)
		time.Sleep(30 * time.Second)
		h.clockOffset.Store(0)
		for range 2 {
			if restart {
				h.Stop()
				h.boot()
			}
		}
		time.Sleep(2 * time.Second)
		synctest.Wait()
		test(h)
	})
}

// resume resumes triggers, given by the last digit of their ids.
func (h *harness) resume(digits string) {
	h.t.Helper()
	for _, digit := range digits {
		h.do(command.ResumeTrigger{By: h.by("admin"), ID: "sts_000000000000000" + string(digit)})
	}
}

// clockSays fails the test unless the scheduler says this of its clock; "" for nothing.
func (h *harness) clockSays(want string) {
	h.t.Helper()
	time.Sleep(2 * time.Second)
	synctest.Wait()
	got := ""
	if err := h.CheckClock(); err != nil {
		got = err.Error()
	}
	if (got == "") != (want == "") || !strings.Contains(got, want) {
		h.t.Errorf("the scheduler says of its clock %q, want %q", got, want)
	}
	if behind := h.Stats().ClockBehind(); (behind == 0) != (want == "") {
		h.t.Errorf("the clock counts as %s behind, want a delay only with a message", behind)
	}
}

// fired counts the occurrences that have fired, by the last digit of the trigger's id.
func (h *harness) fired() map[string]int {
	h.t.Helper()
	synctest.Wait()
	fired := map[string]int{}
	for digit := range strings.SplitSeq("12345", "") {
		fired[digit] = len(h.triggerEvents("sts_000000000000000" + digit).fired)
	}
	return fired
}

// After the clock was ahead, the scheduler says so until all triggers that wait were resumed. Each then goes on from
// now, also one that was created or changed meanwhile, and one that counts an interval.
func TestTriggersAreResumedAfterTheClockWasAhead(t *testing.T) {
	setting.Long(t)
	for name, restart := range map[string]bool{"the clock is set back": false, "the node starts again": true} {
		t.Run(name, func(t *testing.T) {
			var e *executor
			withClockAhead(t, restart, func(h *harness) {
				e = h.startExecutor("local", "i1", 4, succeed(time.Millisecond))
				h.do(h.newTrigger("0000000000000001", "* * * * *", "hello"), h.newTrigger("0000000000000002", "0 * * * *", "hello"),
					h.newTrigger("0000000000000005", "0 0 1 1 *", "hello"))
			}, func(h *harness) {
				h.do(h.newTrigger("0000000000000003", "@every 10m", "hello"))
				c, err := command.NewUpdate(h.by("admin"), eventlog.EntityTrigger, command.ReadBody(request(api.TriggerInput{ID: "sts_0000000000000002", CronSchedule: new("*/5 * * * *")})), h.NewRunID(eventlog.PartitionOf(eventlog.EntityTrigger, "sts_0000000000000002")))
				if err != nil {
					h.t.Fatal(err)
				}
				h.do(c)
			}, func(h *harness) {
				defer e.kill()
				h.clockSays("so 3 schedules wait")
				fired := h.fired()
				time.Sleep(10 * time.Minute)
				if now := h.fired(); !maps.Equal(now, fired) {
					t.Errorf("before the resumption %v occurrences fired, want %v", now, fired)
				}
				h.resume("13")
				if err := h.CheckClock(); err == nil || !strings.Contains(err.Error(), "1 schedule waits") {
					t.Errorf("right after the resumption the scheduler says of its clock %v, want 1 schedule that waits", err)
				}
				h.clockSays("1 schedule waits")
				h.resume("25")
				h.clockSays("")
				h.resume("1235") // which changes nothing
				fired = h.fired()
				time.Sleep(time.Hour)
				synctest.Wait()
				for digit, want := range map[string]int{"1": 60, "2": 12, "3": 6, "5": 0} {
					if n := h.fired()[digit] - fired[digit]; n != want {
						t.Errorf("the trigger %s fires %d times in an hour after it was resumed, want %d", digit, n, want)
					}
				}
				h.clockSays("")
				h.judge().AllDecided(time.Time{})
				h.Stop()
				h.boot()
				h.clockSays("")
			})
		})
	}
}

// A run that waits for its next attempt until the clock reaches a wrong time keeps no occurrence from running once its
// trigger is resumed. A trigger that was paused by the wrong clock goes on from now, too.
func TestRunsThatWaitAfterTheClockWasAheadAreCanceled(t *testing.T) {
	setting.Long(t)
	var e *executor
	withClockAhead(t, false, func(h *harness) {
		e = h.startExecutor("local", "i1", 4, func(wire.Run) (wire.Outcome, time.Duration) {
			return wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "Unreachable"}}, time.Millisecond
		})
		retry := func(in *api.TriggerInput) {
			in.Retry = &api.RetryInput{MaxAttempts: new(2), Backoff: new("30m")}
		}
		h.do(h.newTrigger("0000000000000001", "0 * * * *", "hello", retry), h.newTrigger("0000000000000002", "*/10 * * * *", "hello"))
	}, func(h *harness) {
		h.do(command.PauseTrigger{By: h.by("admin"), ID: "sts_0000000000000002"})
	}, func(h *harness) {
		defer e.kill()
		h.clockSays("1 schedule waits")
		h.resume("12")
		h.clockSays("")
		before := h.fired()
		time.Sleep(time.Hour)
		if now := h.fired(); now["1"]-before["1"] != 1 || now["2"]-before["2"] != 6 {
			t.Errorf("in an hour the occurrences that fired went from %v to %v, want 1 more of the first trigger and 6 of the second", before, now)
		}
		h.judge()
		h.do(command.PauseTrigger{By: h.by("admin"), ID: triggerID}, command.PauseTrigger{By: h.by("admin"), ID: "sts_0000000000000002"})
		h.clockOffset.Store(-int64(time.Hour))
		h.clockSays("set it if it is wrong") // that it was right before says nothing of now
	})
}

// Items that failed while the clock was ahead wait for hours. The scheduler says how many, until none waits.
func TestRetriesThatWaitAfterTheClockWasAheadAreCounted(t *testing.T) {
	setting.Long(t)
	for name, restart := range map[string]bool{"the clock is set back": false, "the node starts again": true} {
		t.Run(name, func(t *testing.T) {
			var e *executor
			withClockAhead(t, restart, func(h *harness) {
				e = h.startExecutor("local", "i1", 4, func(wire.Run) (wire.Outcome, time.Duration) {
					return wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "Unreachable"}}, time.Millisecond
				})
				h.do(h.newTrigger("0000000000000001", "* * * * *", "hello"))
			}, func(h *harness) {
				h.createItems(3, "hello", func(in *api.ItemInput) {
					in.Retry = &api.RetryInput{MaxAttempts: new(2), Backoff: new("5m")}
				})
			}, func(h *harness) {
				defer e.kill()
				h.clockSays("1 schedule waits")
				h.resume("1")
				says := func(want string) {
					t.Helper()
					if err := h.CheckClock(); err == nil || !strings.Contains(err.Error(), want) {
						t.Errorf("the scheduler says of its clock %v, want %q", err, want)
					}
				}
				says("3 runs that failed while the clock was ahead wait for another attempt until ")
				h.do(command.CancelJob{By: h.by("admin"), ID: eventlog.PrefixItem + "0000000000000000"}, command.CancelJob{By: h.by("admin"), ID: eventlog.PrefixItem + "0000000000000001"})
				says("1 run that failed while the clock was ahead waits for another attempt until ")
				time.Sleep(3 * time.Hour)
				h.clockSays("")
			})
		})
	}
}

// A clock that is behind when the node starts is reported as well: what is due starts late.
func TestAClockThatIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.boot()
		defer func() { h.Stop() }()
		h.createFunction("hello", "code")
		h.clockSays("")
		h.Stop()
		h.clockOffset.Store(-int64(time.Hour))
		h.boot()
		h.clockSays("the clock is 59m56s behind the event log: set it if it is wrong")
		h.clockOffset.Store(0)
		h.clockSays("")
	})
}
