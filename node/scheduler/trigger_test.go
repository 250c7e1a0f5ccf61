package scheduler_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// newTrigger returns a command that creates a trigger.
func (h *harness) newTrigger(id, cron, function string, change ...func(*api.TriggerInput)) command.Create {
	h.t.Helper()
	input := api.TriggerInput{Name: &id, CronSchedule: &cron, Function: &api.RefInput{IDOrName: function}}
	for _, c := range change {
		c(&input)
	}
	c, err := command.NewCreate(h.by("admin"), eventlog.EntityTrigger, request(input), eventlog.PrefixTrigger+id)
	if err != nil {
		h.t.Fatal(err)
	}
	return c
}

// triggerEvents has the events about the occurrences of a trigger, and about all runs.
type triggerEvents struct {
	fired   []*eventlog.TriggerFired
	skipped []*eventlog.TriggerSkipped
	claims  map[string]int           // how many, by run
	ended   map[string]eventlog.Type // the event that ended it, by run
}

// triggerEvents reads the events of a trigger from the log.
func (h *harness) triggerEvents(trigger string) triggerEvents {
	h.t.Helper()
	got := triggerEvents{claims: map[string]int{}, ended: map[string]eventlog.Type{}}
	for _, c := range h.commits() {
		events, err := eventlog.Decode(c.Body)
		if err != nil {
			h.t.Fatal(err)
		}
		for _, e := range events {
			switch d := e.Data.(type) {
			case *eventlog.TriggerFired:
				if e.Subject == trigger {
					got.fired = append(got.fired, d)
				}
			case *eventlog.TriggerSkipped:
				if e.Subject == trigger {
					got.skipped = append(got.skipped, d)
				}
			case *eventlog.Claimed:
				got.claims[e.Subject]++
			case *eventlog.Completed, *eventlog.Failed, *eventlog.Canceled:
				got.ended[e.Subject] = e.Type()
			}
		}
	}
	return got
}

const triggerID = "sts_0000000000000001"

// A trigger that is due each second starts one run each second.
func TestTriggerFiresAtEachOccurrence(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		h.do(h.newTrigger("0000000000000001", "* * * * * *", "hello"))
		begun := time.Now()
		time.Sleep(60*time.Second + 500*time.Millisecond)
		synctest.Wait()
		got := h.triggerEvents(triggerID)
		if len(got.fired) != 60 || len(got.skipped) != 0 {
			t.Fatalf("%d occurrences fired and %d were skipped in 60 s, want 60 and 0", len(got.fired), len(got.skipped))
		}
		for n, f := range got.fired {
			want := eventlog.TimeOf(begun.Truncate(time.Second).Add(time.Duration(n+1) * time.Second))
			if f.ScheduledFor != want || f.Missed != nil || got.claims[f.Run] != 1 || got.ended[f.Run] != "belfry.run.completed" {
				t.Fatalf("occurrence %d is %+v with %d claims and the end %q, want one completed run for %s", n, f, got.claims[f.Run], got.ended[f.Run], want)
			}
		}
		h.judge()
	})
}

// After eight hours in which the node was down or the machine slept, a trigger starts one run, which says how many
// occurrences were missed.
func TestMissedOccurrences(t *testing.T) {
	setting.Long(t)
	for name, sleep := range map[string]func(*harness){
		"the node was down": func(h *harness) {
			h.Stop()
			time.Sleep(8 * time.Hour)
			h.boot()
		},
		"the machine slept": func(h *harness) { h.clockOffset.Add(int64(8 * time.Hour)) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.boot()
				defer func() { h.Stop() }()
				e := h.startExecutor("local", "i1", 4, succeed(time.Millisecond))
				defer e.kill()
				h.createFunction("hello", "code")
				h.do(
					h.newTrigger("0000000000000001", "0 * * * *", "hello"),
					h.newTrigger("0000000000000002", "0 0 1 1 *", "hello"),
					h.newTrigger("0000000000000003", "* * * * * *", "hello", func(in *api.TriggerInput) { in.CatchUp = new("none") }),
				)
				time.Sleep(1500 * time.Millisecond)
				slept := h.clock()
				sleep(h)
				woke := eventlog.TimeOf(h.clock())
				time.Sleep(2 * time.Second)
				synctest.Wait()

				got := h.triggerEvents(triggerID)
				if len(got.fired) != 1 || len(got.skipped) != 1 {
					t.Fatalf("%d occurrences fired and %d events say that some were skipped, want 1 of each", len(got.fired), len(got.skipped))
				}
				first := slept.Truncate(time.Hour).Add(time.Hour)
				want := eventlog.Span{From: eventlog.TimeOf(first), To: eventlog.TimeOf(first.Add(7 * time.Hour)), Count: 8}
				if got.fired[0].Missed == nil || *got.fired[0].Missed != want || got.fired[0].ScheduledFor != want.To {
					t.Errorf("the run is %+v with the missed occurrences %+v, want %+v", got.fired[0], got.fired[0].Missed, want)
				}
				if s := got.skipped[0]; s.From != want.From || s.Count != 7 || s.Reason != eventlog.SkipMissed {
					t.Errorf("the skipped occurrences are %+v, want 7 missed ones from %s on", s, want.From)
				}
				if got.ended[got.fired[0].Run] != "belfry.run.completed" {
					t.Error("the run that catches up has not completed")
				}
				if got := h.triggerEvents("sts_0000000000000002"); len(got.fired)+len(got.skipped) != 0 {
					t.Errorf("a trigger without missed occurrences has the events %+v, want none", got)
				}
				none := h.triggerEvents("sts_0000000000000003")
				if s := none.skipped[0]; s.Reason != eventlog.SkipMissed || s.To > woke+1000 || s.Count < 8*3600-2 {
					t.Errorf("with catch_up none, the skipped occurrences are %+v, want those of 8 hours", s)
				}
				for _, f := range none.fired {
					if f.Missed != nil {
						t.Errorf("with catch_up none, the run %+v catches up", f)
					}
				}
				h.judge()
			})
		})
	}
}

// No occurrence fires twice if the clock jumps back by an hour.
func TestClockJumpsBack(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.boot()
		defer func() { h.Stop() }()
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		h.do(h.newTrigger("0000000000000001", "*/10 * * * *", "hello"))
		time.Sleep(65 * time.Minute)
		before := len(h.triggerEvents(triggerID).fired)
		h.clockOffset.Store(-int64(time.Hour))
		time.Sleep(30 * time.Minute)
		h.Stop()
		h.boot() // the new process has never seen the later time
		time.Sleep(29 * time.Minute)
		synctest.Wait()
		if after := len(h.triggerEvents(triggerID).fired); after != before {
			t.Errorf("%d occurrences fired during the repeated hour, want 0", after-before)
		}
		time.Sleep(15 * time.Minute)
		synctest.Wait()
		seen := map[eventlog.Time]bool{}
		for _, f := range h.triggerEvents(triggerID).fired {
			if seen[f.ScheduledFor] {
				t.Errorf("%s fired twice", f.ScheduledFor)
			}
			seen[f.ScheduledFor] = true
		}
		if len(seen) <= before {
			t.Error("no occurrence fired after the repeated hour")
		}
	})
}

// While a run of the trigger is open, its occurrences are skipped, unless overlap is "allow".
func TestOverlap(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 8, succeed(2500*time.Millisecond))
		defer e.kill()
		h.createFunction("slow", "code")
		h.do(
			h.newTrigger("0000000000000001", "* * * * * *", "slow"),
			h.newTrigger("0000000000000002", "* * * * * *", "slow", func(in *api.TriggerInput) { in.Overlap = new("allow") }),
		)
		time.Sleep(9500 * time.Millisecond)
		synctest.Wait()
		skipping, allowing := h.triggerEvents(triggerID), h.triggerEvents("sts_0000000000000002")
		if len(skipping.fired) != 3 || len(skipping.skipped) != 6 || skipping.skipped[0].Reason != eventlog.SkipOverlap {
			t.Errorf("with overlap skip, %d occurrences fired and %d were skipped, want 3 and 6", len(skipping.fired), len(skipping.skipped))
		}
		if len(allowing.fired) != 9 || len(allowing.skipped) != 0 {
			t.Errorf("with overlap allow, %d occurrences fired and %d were skipped, want 9 and 0", len(allowing.fired), len(allowing.skipped))
		}
		h.judge()
	})
}

// While a run by hand is open, occurrences are skipped and another run by hand is refused, unless it allows
// overlaps.
func TestOverlapWithARunByHand(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 8, succeed(2500*time.Millisecond))
		defer e.kill()
		h.createFunction("slow", "code")
		h.do(h.newTrigger("0000000000000001", "* * * * * *", "slow"))
		byHand := func(overlap eventlog.Overlap) command.Command {
			return command.RunTrigger{By: h.by("admin"), ID: triggerID, Run: h.NewRunID(eventlog.PartitionOf(eventlog.EntityTrigger, triggerID)), Overlap: overlap}
		}
		h.do(byHand(""))
		answer, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{byHand(""), byHand(eventlog.OverlapAllow)}})
		if err != nil {
			t.Fatal(err)
		}
		if second, third := answer.Results[0].Err, answer.Results[1].Err; !api.Is(second, api.Conflict) || third != nil {
			t.Errorf("a second run by hand got the error %v, one that allows overlaps %v; want conflict and none", second, third)
		}
		time.Sleep(3500 * time.Millisecond)
		synctest.Wait()
		got := h.triggerEvents(triggerID)
		if len(got.fired) != 3 || got.fired[2].Manual || len(got.skipped) != 2 || got.skipped[0].Reason != eventlog.SkipOverlap {
			t.Errorf("%d runs started and %d occurrences were skipped, want 3 and 2", len(got.fired), len(got.skipped))
		}
		h.judge()
	})
}

// A waiting run is canceled when its trigger is paused or deleted.
func TestPauseAndDeleteCancelWaitingRuns(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		h.createFunction("hello", "code")
		h.do(h.newTrigger("0000000000000001", "* * * * * *", "hello"), h.newTrigger("0000000000000002", "* * * * * *", "hello"))
		time.Sleep(1500 * time.Millisecond) // there is no executor: the runs wait
		h.do(command.PauseTrigger{By: h.by("admin"), ID: triggerID}, command.Delete{Entity: eventlog.EntityTrigger, By: h.by("admin"), ID: "sts_0000000000000002"})
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		time.Sleep(5 * time.Second)
		synctest.Wait()
		for _, id := range []string{triggerID, "sts_0000000000000002"} {
			got := h.triggerEvents(id)
			if len(got.fired) != 1 || got.claims[got.fired[0].Run] != 0 || got.ended[got.fired[0].Run] != "belfry.run.canceled" {
				t.Errorf("%s has %d runs, %d claims and the end %q, want one run that was canceled without a claim", id, len(got.fired), got.claims[got.fired[0].Run], got.ended[got.fired[0].Run])
			}
			// The run refers to the event that created it, although it ended in a later commit.
			if err := h.Read(t.Context(), func(s *projection.State) {
				if fired := s.Job(got.fired[0].Run).Fired; fired == 0 || fired > s.Seq() {
					t.Errorf("the run of %s does not know the sequence of its first event", id)
				}
			}); err != nil {
				t.Fatal(err)
			}
		}
		h.judge()
	})
}

// A paused trigger can be run by hand, and that run can be canceled.
func TestARunByHandOfAPausedTrigger(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 2, succeed(time.Hour))
		defer e.kill()
		h.createFunction("slow", "code")
		h.do(h.newTrigger("0000000000000001", "* * * * * *", "slow", func(in *api.TriggerInput) { in.Active = new(bool) }))
		run := h.NewRunID(eventlog.PartitionOf(eventlog.EntityTrigger, triggerID))
		h.do(command.RunTrigger{By: h.by("admin"), ID: triggerID, Run: run})
		time.Sleep(time.Second)
		waited := make(chan struct{})
		go func() {
			h.WaitRun(t.Context(), run)
			close(waited)
		}()
		synctest.Wait()
		select {
		case <-waited:
			t.Fatal("WaitRun returned while the run was open")
		default:
		}
		if _, err := h.CancelRun(t.Context(), nil, h.by("admin"), run, "enough"); err != nil {
			t.Fatal(err)
		}
		<-waited
		var status projection.Status
		var source wire.Source
		if err := h.Read(t.Context(), func(s *projection.State) { status = s.Run(run).Status }); err != nil {
			t.Fatal(err)
		}
		for _, runs := range e.runs() {
			source = runs[0].Source
		}
		if status != projection.Canceled || source != (wire.Source{Kind: "trigger", ID: triggerID}) {
			t.Errorf("the run is %v with the source %+v, want Canceled and the trigger", status, source)
		}
		h.judge()
	})
}

// Each occurrence fires once although the node restarts again and again.
func TestTriggersFireOnceAcrossRestarts(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.store = store.InMemory()
		h.boot()
		defer func() { h.Stop() }()
		e := h.startExecutor("local", "i1", 2, succeed(time.Millisecond))
		defer e.kill()
		h.createFunction("hello", "code")
		h.do(h.newTrigger("0000000000000001", "* * * * * *", "hello"))
		for range 10 {
			time.Sleep(3300 * time.Millisecond)
			h.Stop()
			h.boot()
		}
		time.Sleep(2 * time.Second)
		synctest.Wait()
		got, seen := h.triggerEvents(triggerID), map[eventlog.Time]int{}
		for _, f := range got.fired {
			seen[f.ScheduledFor]++
		}
		for at, n := range seen {
			if n != 1 {
				t.Errorf("%s fired %d times, want once", at, n)
			}
		}
		if len(seen) < 34 {
			t.Errorf("%d occurrences fired in 35 s, want at least 34", len(seen))
		}
		h.judge()
	})
}

// A run that is open while the node restarts still counts as an overlap.
func TestOverlapAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.store = store.InMemory()
		h.boot()
		defer func() { h.Stop() }()
		e := h.startExecutor("local", "i1", 2, succeed(time.Minute))
		defer e.kill()
		h.createFunction("slow", "code")
		h.do(h.newTrigger("0000000000000001", "* * * * * *", "slow"))
		time.Sleep(1500 * time.Millisecond)
		h.Stop() // which saves the state
		h.boot()
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if got := h.triggerEvents(triggerID); len(got.fired) != 1 || len(got.skipped) != 10 {
			t.Errorf("%d occurrences fired and %d were skipped, want 1 and 10", len(got.fired), len(got.skipped))
		}
		h.judge()
	})
}
