package scheduler_test

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestABurstDelaysNoOtherFunctionAndNoTrigger(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serve(4, succeed(100*time.Millisecond), "bulk", "other")
		h.do(h.newTrigger("tick", "@every 1s", "bulk"))
		h.burst("bulk", "a", 400)
		time.Sleep(3050 * time.Millisecond)
		due := time.Now()
		h.burst("other", "b", 1)
		time.Sleep(5 * time.Second)
		if late := h.claims("b")[0].from.Std().Sub(due); late > 100*time.Millisecond {
			t.Errorf("the other function started after %v, want at the next free slot", late)
		}
		if got := h.triggerEvents("sts_tick"); len(got.fired) != 8 || len(got.skipped) > 0 {
			t.Errorf("the trigger of the burst's function fired %d times and skipped %d, want 8 and 0", len(got.fired), len(got.skipped))
		}
	})
}

// Taking turns by starts alone would give the slow function nearly all slots.
func TestFunctionsShareTheSlotsHoweverLongTheyRun(t *testing.T) {
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.serve(4, func(r wire.Run) (wire.Outcome, time.Duration) {
			if strings.HasPrefix(r.Run, "run_slow") {
				return succeed(time.Minute)(r)
			}
			return succeed(time.Second)(r)
		}, "slow", "quick")
		h.burst("quick", "quick", 100)
		h.burst("slow", "slow", 100)
		time.Sleep(30 * time.Second)
		if got := len(h.claims("slow")); got != 2 {
			t.Errorf("the slow function has %d of 4 slots, want 2", got)
		}
	})
}

func TestPriorityGoesBeforeTurnsAndARetryKeepsItsPlace(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serve(1, func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Run == "run_a0000" && r.Attempt == 1 {
				return fail(time.Second)(r)
			}
			return succeed(time.Second)(r)
		}, "one", "two")
		h.burst("one", "a", 3, func(in *api.ItemInput) { in.Retry = &api.RetryInput{MaxAttempts: new(2), Backoff: new("1s")} })
		h.burst("two", "b", 2, func(in *api.ItemInput) { in.Priority = new(1) })
		time.Sleep(time.Minute)
		if got, want := h.claims("").order(), "a0000 b0000 b0001 a0000 a0001 a0002"; got != want {
			t.Errorf("the runs started in the order %s, want %s", got, want)
		}
	})
}

// After quick runs an executor's window is wide. Slow runs in it could not be overtaken.
func TestSlowRunsDoNotFillAWideWindow(t *testing.T) {
	for takes, want := range map[time.Duration]int{time.Second: 2, 5 * time.Millisecond: 12} {
		withRareCheckpoints(t, func(t *testing.T, h *harness) {
			e := h.startExecutor("local", "i1", 200, succeed(takes), func(e *executor) { e.changeHeartbeat = func(b *wire.Heartbeat) { b.Slots = 2 } })
			defer e.kill()
			h.createFunction("hello", "code")
			h.burst("hello", "a", 100)
			time.Sleep(10 * time.Second)
			if got := h.claims("a").mostAtOnce(); got != want {
				t.Errorf("an executor with 2 slots got %d runs of %v at once, want %d", got, takes, want)
			}
		})
	}
}

func TestRunsThatHaveNotBegunInTimeExpire(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serve(1, fail(20*time.Second), "hello")
		within := func(in *api.ItemInput) {
			in.StartWithin, in.Retry = new("30s"), &api.RetryInput{MaxAttempts: new(2), Backoff: new("1m")}
		}
		due := time.Now()
		h.burst("hello", "a", 3, within)
		h.do(h.newItem("later", "hello", time.Hour, within))
		time.Sleep(5 * time.Minute)
		h.restart(2 * time.Hour)
		defer h.Stop()
		time.Sleep(5 * time.Second)
		if got, want := h.claims("").order(), "a0000 a0001 a0000 a0001"; got != want {
			t.Errorf("the attempts are %s, want %s: a run that has begun goes on", got, want)
		}
		for _, id := range []string{"sci_a0002", "sci_later"} {
			if job := h.job(id); job.Live.CancelReason != eventlog.ReasonExpired {
				t.Errorf("%s is %v with the reason %q, want expired", id, job.Status, job.Live.CancelReason)
			}
		}
		if after := h.job("sci_a0002").Live.Modified.Std().Sub(due); after != 30*time.Second+time.Millisecond {
			t.Errorf("the item expired after %v, want as soon as 30s were over", after)
		}
		h.judge()
	})
}

func TestItemsOfAKeyRunOneAtATimeInTheOrderOfTheirMessages(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serve(8, func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Attempt == 1 {
				return fail(time.Second)(r)
			}
			return succeed(time.Second)(r)
		}, "slack")
		h.updateFunction("slack", api.FunctionInput{Retry: &api.RetryInput{MaxAttempts: new(2)}})
		h.do(h.newRule("sync", `"subject":"sync","one_at_a_time":true`))
		for range 5 {
			h.send("sync")
		}
		time.Sleep(15 * time.Second)
		h.restart(0)
		defer h.Stop()
		time.Sleep(2 * time.Minute)
		var keys []string
		for _, c := range h.claims("") {
			keys = append(keys, strings.TrimPrefix(h.job("sci_"+c.job).Key, "rul_sync"))
		}
		if got, want := strings.Join(keys, ","), ",,~2,~2,~3,~3,~4,~4,~5,~5"; got != want {
			t.Errorf("the attempts have the keys %s, want %s", got, want)
		}
		h.judge()
	})
}

func TestAMovedItemKeepsItsPlaceInTheQueueOfItsKey(t *testing.T) {
	setting.Long(t)
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serve(8, succeed(time.Minute), "slack")
		h.createLimit(`"functions":["slack"]`)
		h.do(h.newRule("sync", `"subject":"sync","one_at_a_time":true`))
		for range 3 {
			h.send("sync")
		}
		time.Sleep(time.Second)
		h.updateLimit(`"rate":"1/1h"`) // the first item had no rate
		h.burst("slack", "a", 1)
		time.Sleep(2 * time.Minute)
		var second string
		_ = h.Look(func(s *projection.State) { second = s.OpenKey("rul_sync~2").ID })
		h.do(h.edit(eventlog.EntityItem, `{"id":"`+second+`","after":"90m"}`))
		time.Sleep(3 * time.Hour)
		if got := h.claims(""); len(got) != 4 || h.job("sci_"+got[3].job).Key != "rul_sync~3" {
			t.Errorf("the claims are %v, want the third item of the key last", got)
		}
	})
}

func TestARunThatWasOnlyHandedBackExpires(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serve(1, endAs(wire.HandedBack), "hello")
		h.burst("hello", "a", 1, func(in *api.ItemInput) { in.StartWithin = new("30s") })
		time.Sleep(31 * time.Second)
		if job := h.job("sci_a0000"); job.Live.CancelReason != eventlog.ReasonExpired || job.Live.Run.Attempt < 2 {
			t.Errorf("the item is %v after %d attempts, want expired after several", job.Status, job.Live.Run.Attempt)
		}
		h.judge()
	})
}

func TestItemsBehindAKeyStartWhenTheirRuleAllowsIt(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.serve(8, succeed(time.Minute), "slack")
		h.do(h.newRule("sync", `"subject":"sync","again":"add","one_at_a_time":true`))
		h.send("sync")
		h.send("sync")
		time.Sleep(time.Second)
		before := len(h.claims(""))
		h.do(h.edit(eventlog.EntityRule, `{"id":"rul_sync","one_at_a_time":false}`))
		time.Sleep(time.Second)
		if after := len(h.claims("")); before != 1 || after != 2 {
			t.Errorf("%d items ran with one_at_a_time and %d without, want 1 and 2", before, after)
		}
	})
}
