package scheduler_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// appendRestored appends the commit of a restore to the log.
func (h *harness) appendRestored(stream string) {
	h.t.Helper()
	id, body, err := scheduler.Restored("restorer", h.clock(), eventlog.ClusterRestored{Stream: stream, Reason: eventlog.RestoredFromBackup})
	info, unknown := h.log.Info(h.t.Context())
	if err = errors.Join(err, unknown); err == nil {
		err = h.log.Append(h.t.Context(), "restorer", info.LastSeq, id, body)
	}
	if err != nil {
		h.t.Fatal(err)
	}
}

// restore stops the node, and starts it on hold after a pause.
func (h *harness) restore(pause time.Duration) {
	h.t.Helper()
	h.Stop()
	time.Sleep(pause)
	h.appendRestored(streamID)
	h.boot()
}

func (h *harness) endHold(overdue eventlog.Overdue) command.Command {
	return command.ResumeCluster{By: h.by("admin"), ID: h.NewID(""), Overdue: overdue}
}

func (h *harness) edit(entity eventlog.Entity, fields string) command.Command {
	h.t.Helper()
	c, err := command.NewUpdate(h.by("admin"), entity, command.ReadBody([]byte(fields)), h.NewRunID(eventlog.PartitionOf(entity, "sts_tick")))
	if err != nil {
		h.t.Fatal(err)
	}
	return c
}

func (h *harness) wantStatuses(want map[string]projection.Status) {
	h.t.Helper()
	for id, status := range want {
		if got := h.status(id); got != status {
			h.t.Errorf("item %s is %v, want %v", id, got, status)
		}
	}
}

// withHold runs a test on hold, an hour after a stop. The item "running" had an open attempt, "asleep" and "asking" wait in
// a step, "late" and the trigger "tick" have become due, and "future" has not.
func withHold(t *testing.T, test func(*harness)) {
	t.Helper()
	withPlayer(t, func(h *harness, p *player, former *executor) {
		for name, code := range map[string]string{"quick": "1ms", "slow": "20s", "nap": "valstorm.sleep 10m", "ask": "valstorm.wait_for yes"} {
			h.createFunction(name, code)
		}
		h.do(h.newItem("running", "slow", 0), h.newItem("asleep", "nap", 0), h.newItem("asking", "ask", 0),
			h.newItem("late", "quick", time.Minute), h.newItem("future", "quick", 2*time.Hour), h.newTrigger("tick", "*/10 * * * *", "quick"))
		time.Sleep(5 * time.Second)
		h.wantStatuses(map[string]projection.Status{"running": projection.Processing})
		former.kill()
		h.restore(time.Hour)
		h.wantStatuses(map[string]projection.Status{"running": projection.Queued}) // at once
		p.start("local", "i2")
		test(h)
	})
}

func TestAHoldStartsNothingUntilTheResume(t *testing.T) {
	withHold(t, func(h *harness) {
		var logged strings.Builder
		h.Stop()
		h.logger = slog.New(slog.NewTextHandler(&logged, nil))
		h.boot()
		h.signal("asking", "yes")
		h.do(h.newItem("new", "quick", 0), h.edit(eventlog.EntityTrigger, `{"id":"sts_tick","name":"renamed"}`))
		before := h.LastSeq()
		time.Sleep(time.Minute)
		if ticks := h.triggerEvents("sts_tick"); h.LastSeq() != before || len(ticks.fired)+len(ticks.skipped) > 0 {
			t.Fatalf("during the hold, the log has grown from %d to %d, and the trigger has %+v", before, h.LastSeq(), ticks)
		}
		h.do(h.endHold(eventlog.OverdueRun))
		time.Sleep(time.Minute)
		done := projection.Completed
		h.wantStatuses(map[string]projection.Status{"running": done, "asleep": done, "asking": done, "late": done, "new": done, "future": projection.Queued})
		if fired := h.triggerEvents("sts_tick").fired; len(fired) != 1 || fired[0].Missed.Count != 6 {
			t.Errorf("the trigger has fired %+v, want once for 6 occurrences", fired)
		}
		if err := decide(h.t, h.Scheduler, h.endHold(eventlog.OverdueRun)); !api.Is(err, api.IllegalTransition) {
			t.Errorf("a second resume: %v, want illegal_transition", err)
		}
		h.Stop()
		if n := strings.Count(logged.String(), "on hold after a restore"); n != 1 {
			t.Errorf("the node has logged the hold %d times, want once", n)
		}
	})
}

func TestASkipCoversTheTimeSinceTheEndOfAPause(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("quick", "code")
		h.do(h.newTrigger("tick", "*/10 * * * *", "quick"), command.PauseTrigger{By: h.by("admin"), ID: "sts_tick", Until: "2000-01-01T00:25:00Z"})
		h.restore(65 * time.Minute)
		defer h.Stop()
		h.do(h.endHold(eventlog.OverdueSkip))
		time.Sleep(6 * time.Minute)
		ticks := h.triggerEvents("sts_tick")
		if len(ticks.skipped) != 1 || ticks.skipped[0].Reason != eventlog.SkipRestored || ticks.skipped[0].Count != 4 || len(ticks.fired) != 1 || ticks.fired[0].Missed != nil {
			t.Errorf("the trigger has skipped %+v and fired %+v, want 4 skipped for the restore, and then one in time", ticks.skipped, ticks.fired)
		}
		h.judge()
	})
}

func TestASkipEndsOnlyWhatIsOverdue(t *testing.T) {
	withHold(t, func(h *harness) {
		h.signal("asking", "yes")
		h.do(h.endHold(eventlog.OverdueSkip), h.newItem("afterwards", "quick", -time.Hour), h.edit(eventlog.EntityTrigger, `{"id":"sts_tick","name":"renamed"}`))
		time.Sleep(11 * time.Minute)
		done, canceled := projection.Completed, projection.Canceled
		h.wantStatuses(map[string]projection.Status{"running": canceled, "late": canceled, "asleep": canceled, "asking": done, "afterwards": done, "future": projection.Queued})
		ticks := h.triggerEvents("sts_tick")
		if len(ticks.skipped) != 1 || ticks.skipped[0].Reason != eventlog.SkipRestored || ticks.skipped[0].Count != 6 || len(ticks.fired) != 1 || ticks.fired[0].Missed != nil {
			t.Errorf("the trigger has skipped %+v and fired %+v, want 6 skipped for the restore, and then one in time", ticks.skipped, ticks.fired)
		}
		h.do(h.edit(eventlog.EntityItem, `{"id":"sci_future","run_date_time":"2000-01-01T00:00:00Z"}`))
		time.Sleep(time.Second)
		h.wantStatuses(map[string]projection.Status{"future": done})
	})
}

func TestANewScheduleDuringAHoldSkipsTheOldOccurrences(t *testing.T) {
	withHold(t, func(h *harness) {
		h.do(h.edit(eventlog.EntityTrigger, `{"id":"sts_tick","cron_schedule":"@daily"}`))
		if ticks := h.triggerEvents("sts_tick"); len(ticks.fired) != 0 || len(ticks.skipped) != 1 || ticks.skipped[0].Reason != eventlog.SkipRestored {
			t.Errorf("the trigger has %+v, want only a skip for the restore", ticks)
		}
	})
}

// The calls may have run before the restore. Their caller must not handle a failure that never happened.
func TestASkipCancelsOverdueCalls(t *testing.T) {
	withPlayer(t, func(h *harness, p *player, former *executor) {
		h.createFunction("leaf", "1m")
		h.begin("valstorm.call_each leaf 3")
		time.Sleep(5 * time.Second)
		former.kill()
		h.restore(time.Hour)
		p.start("local", "i2")
		h.do(h.endHold(eventlog.OverdueSkip))
		h.after(5*time.Second, "Canceled: wait 1 Canceled")
		if got := h.calls(); got != "map[Canceled:3]" {
			t.Errorf("the calls are %s, want all canceled", got)
		}
	})
}

func TestASkipLeavesAWaitThatIsNotOver(t *testing.T) {
	withPlayer(t, func(h *harness, p *player, former *executor) {
		h.begin("10s\nvalstorm.sleep 10m")
		time.Sleep(5 * time.Second)
		former.kill()
		next := p.start("other", "i2")
		h.after(time.Minute, "Queued: wait 2 Waiting")
		next.kill()
		h.restore(time.Minute)
		h.do(h.endHold(eventlog.OverdueSkip))
		h.after(time.Second, "Queued: wait 2 Waiting")
	})
}

// The leader knows the resume by a pending sequence first, and the others by the stored one.
func TestASkipNamesItsStoredSequence(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.restore(0)
		defer h.Stop()
		h.do(h.endHold(eventlog.OverdueSkip))
		var cutoff projection.Cutoff
		if err := h.Read(t.Context(), func(s *projection.State) { cutoff = s.Cluster().Cutoff }); err != nil || cutoff.Seq != h.LastSeq() {
			t.Errorf("the cutoff is at %d, want %d; error %v", cutoff.Seq, h.LastSeq(), err)
		}
	})
}

func TestASkipGoesOnAfterACrashAtAnyCommit(t *testing.T) {
	setting.Long(t)
	const items = 3000
	withRareCheckpoints(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		var creates []command.Command
		for n := range items {
			creates = append(creates, h.newItem(fmt.Sprint(n), "hello", time.Minute))
		}
		h.do(creates...)
		h.restore(time.Hour)
		resumed := int(h.LastSeq()) + 1
		h.do(h.endHold(eventlog.OverdueSkip))
		time.Sleep(time.Second)
		h.Stop()
		if int(h.LastSeq()) < resumed+2 {
			t.Fatalf("the skip has only the commits %d to %d", resumed, h.LastSeq())
		}
		for commits := resumed; commits < int(h.LastSeq()); commits++ {
			next := h.replay(commits)
			next.saveRows = 100
			next.boot()
			x := next.startExecutor("x1", "i1", 4, succeed(time.Millisecond))
			time.Sleep(3 * time.Second)
			if got := next.Status(t.Context()).Items[api.Canceled]; got != items || len(x.runs()) > 0 {
				t.Errorf("after a crash at %d, %d of %d items are canceled, and %d have run", commits, got, items, len(x.runs()))
			}
			x.kill()
			next.Stop()
		}
	})
}

func TestARestoreFollowsAnyLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.appendRestored("01FORMER")
		h.appendRestored(streamID)
		defer h.boot().Stop()
		h.do(h.endHold(eventlog.OverdueRun))
		h.judge()
	})
}

// A member folds the restore, or reads it when its commit is refused. A single node follows no stream, and only sees that
// another process writes.
func TestANodeOfTheFormerLifeStops(t *testing.T) {
	slow := memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 100 * time.Millisecond }}
	for role, test := range map[string]struct {
		start func(*harness)
		want  error
	}{
		"single node": {func(h *harness) { h.boot() }, scheduler.ErrFenced},
		"follower":    {func(h *harness) { h.Scheduler = h.join("a", memlog.Faults{}) }, scheduler.ErrForeign},
		"busy leader": {func(h *harness) { h.Scheduler = h.join("a", slow); h.t.Cleanup(h.lead(h.Scheduler)) }, scheduler.ErrForeign},
	} {
		t.Run(role, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				test.start(h)
				defer h.Stop()
				h.appendRestored("01ANOTHER")
				commits := len(h.commits())
				_ = decide(t, h.Scheduler, h.newUser("ann"))
				time.Sleep(time.Minute)
				if err := h.Err(); !errors.Is(err, test.want) || len(h.commits()) != commits {
					t.Errorf("the node has the error %v, and has stored %d more commits; want %v and none", err, len(h.commits())-commits, test.want)
				}
			})
		})
	}
}

func TestASkipLeavesWhatArrivedAfterTheRestore(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		h.do(h.newRule("each", `"subject":"order"`), h.newRule("digest", `"subject":"note","again":"keep","after":"1m"`), h.newTrigger("tick", "@yearly", "ok"))
		h.send("note")
		h.do(h.newItem("old", "ok", time.Minute))
		h.restore(2 * time.Minute)
		h.do(h.newItem("between", "ok", 0)) // it is in the backup of the second restore
		h.restore(time.Minute)
		defer h.Stop()

		h.send("order")
		h.send("note")
		h.do(h.newItem("new", "ok", 0), command.RunTrigger{By: h.by("admin"), ID: "sts_tick", Run: h.NewRunID(eventlog.PartitionOf(eventlog.EntityTrigger, "sts_tick"))})
		h.restart(time.Second)
		defer h.Stop()

		var overdue int
		err := h.Read(h.t.Context(), func(s *projection.State) { overdue, _ = s.CountOverdue(eventlog.TimeOf(time.Now())) })
		if err != nil || overdue != 2 {
			t.Errorf("%d runs count as overdue, want 2; error %v", overdue, err)
		}

		h.do(h.endHold(eventlog.OverdueSkip))
		time.Sleep(time.Minute)

		h.wantStatuses(map[string]projection.Status{"old": projection.Canceled, "between": projection.Canceled, "new": projection.Completed})
		if got := len(e.runs()); got != 4 {
			t.Errorf("%d runs have started, want those of the two messages, the item and the trigger", got)
		}
	})
}

func TestASkipCancelsAllCallersAfterACrashAtAnyCommit(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, former *executor) {
		h.createFunction("leaf", "valstorm.sleep 10m")
		h.createFunction("branch", "valstorm.call_each leaf 2")
		h.begin("valstorm.call_each branch 2")
		time.Sleep(5 * time.Second)
		former.kill()
		h.restore(time.Hour)

		var overdue int
		err := h.Read(h.t.Context(), func(s *projection.State) { overdue, _ = s.CountOverdue(eventlog.TimeOf(time.Now())) })
		if err != nil || overdue != 7 {
			t.Errorf("%d runs count as overdue, want 4 and their 3 callers; error %v", overdue, err)
		}

		resumed := int(h.LastSeq()) + 1
		h.do(h.endHold(eventlog.OverdueSkip))
		time.Sleep(time.Second)

		for commits := resumed; commits <= int(h.LastSeq()); commits++ {
			next := h.replay(commits)
			next.boot()
			time.Sleep(time.Second)

			next.wantStatuses(map[string]projection.Status{"one": projection.Canceled})
			if got := next.calls(); got != "map[Canceled:6]" {
				t.Errorf("after a crash at %d the calls are %s, want all canceled", commits, got)
			}
			next.Stop()
		}
	})
}
