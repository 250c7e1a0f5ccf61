package scheduler_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

func (h *harness) limitHistory(keep time.Duration, bytes eventlog.Size) {
	h.t.Helper()
	h.do(command.LimitHistory{By: h.by("admin"), ID: h.NewID(""), Keep: new(eventlog.Duration(keep)), KeepBytes: &bytes})
}

// erase returns when all history so far is cut and purged.
func (h *harness) erase() {
	h.t.Helper()
	h.do(command.EraseHistory{By: h.by("admin"), ID: h.NewID("")})
	time.Sleep(projection.RequestMemory + 10*time.Second)
	for range 600 {
		if past := h.history(); past.Erased > past.Asked && h.firstSeq() == past.Erased {
			return
		}
		time.Sleep(time.Second)
	}
	h.t.Fatalf("the erasure does not end: %+v; %v", h.history(), h.CheckHistory())
}

func (h *harness) history() (past projection.History) {
	h.t.Helper()
	h.see(func(s *projection.State) { past = *s.History() })
	return past
}

func (h *harness) see(view scheduler.View) {
	h.t.Helper()
	synctest.Wait()
	if err := h.Read(h.t.Context(), view); err != nil {
		h.t.Fatal(err)
	}
}

func (h *harness) firstSeq() uint64 {
	info, _ := h.log.Info(h.t.Context()) // no fault is injected
	return info.FirstSeq
}

func (h *harness) has(item string) (found bool) {
	h.t.Helper()
	h.see(func(s *projection.State) { found = s.Job(eventlog.PrefixItem+item) != nil })
	return found
}

// rebuild starts a process without a store, and checks that the cut log gives it the state of the one before.
func (h *harness) rebuild() {
	h.t.Helper()
	h.wantStateOfLog(h.Scheduler)
	h.Stop()
	h.store = store.Dir{}
	h.boot()
}

// withHistory is withPlayer, with a store that lasts through restarts.
func withHistory(t *testing.T, test func(*testing.T, *harness, *player)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.store = store.InMemory()
		h.boot()
		defer func() { h.Stop() }()
		p := newPlayer(h)
		p.start("local", "i1")
		test(t, h, p)
	})
}

func TestAWaitingRunGoesOnInItsOldCodeAfterACut(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, p *player) {
		h.begin("valstorm.step a\nvalstorm.wait_for go\nvalstorm.step b")
		h.createFunction("short", "1s")
		h.do(h.newItem("ended", "short", 0))
		h.after(time.Minute, "Queued: a Completed, wait 2 Waiting")
		h.do(h.edit(eventlog.EntityFunction, `{"id":"fun_f","code":"valstorm.step other"}`))
		h.erase()
		h.rebuild()
		if h.has("ended") {
			t.Error("the item that had ended is still there")
		}
		if !slices.ContainsFunc(h.commits(), func(c check.Commit) bool { return strings.Contains(string(c.Body), `"by":"admin"}`) }) {
			t.Error("the log does not say who has erased it")
		}
		h.signal("one", "go")
		h.after(time.Minute, "Completed: a Completed, wait 2 Completed, b Completed")
		p.wantBegan("a v1, b v1")
		h.erase()
		h.see(func(s *projection.State) {
			if s.Job("sci_one") != nil || s.Version("fun_f", 1).Version != 0 || s.CountItems(projection.Completed) != 0 {
				t.Error("the run, its count or its version has outlasted the next cut")
			}
		})
		h.rebuild()
	})
}

func TestALargeRunIsRestatedInParts(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.begin("valstorm.wait_for go", func(in *api.ItemInput) { in.Data = []byte(`{"a":"` + strings.Repeat("x", 250_000) + `"}`) })
		time.Sleep(time.Minute)
		for n := range 3 {
			c, err := command.NewSignalRun(h.by("admin"), api.Signal{ID: "sci_one", Name: fmt.Sprint("early", n), Data: []byte(`{"a":"` + strings.Repeat("y", 60_000) + `"}`)})
			if err != nil {
				t.Fatal(err)
			}
			h.do(c)
		}
		h.erase()
		parts := 0
		for _, c := range h.commits() {
			parts += strings.Count(string(c.Body), `"parts":2`)
		}
		h.rebuild()
		if job := h.job("sci_one"); parts != 2 || len(job.Live.Data) < 250_000 || len(job.Progress().Signals) != 3 {
			t.Errorf("from %d parts, the run has %d bytes of data and %d signals", parts, len(job.Live.Data), len(job.Progress().Signals))
		}
	})
}

func TestKeepLeavesBetweenFourAndSixQuarters(t *testing.T) {
	setting.Long(t)
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.limitHistory(time.Hour, 0)
		time.Sleep(90 * time.Minute)
		for range 12 {
			time.Sleep(7 * time.Minute)
			if age := time.Since(h.history().First.Time.Std()); age < time.Hour || age > 85*time.Minute || h.firstSeq() == 1 {
				t.Fatalf("history has %v from sequence %d, want 60 to 85 minutes", age, h.firstSeq())
			}
		}
	})
}

func TestAClockThatJumpsAheadDeletesNothing(t *testing.T) {
	setting.Long(t)
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.limitHistory(10*time.Hour, 0)
		time.Sleep(2 * time.Hour) // more than a tenth of keep since the start
		h.clockOffset.Store(int64(365 * 24 * time.Hour))
		time.Sleep(55 * time.Minute)
		h.clockOffset.Store(0)
		time.Sleep(30 * time.Minute)
		if first := h.history().First; first.Seq != 0 {
			t.Errorf("history was cut at %+v", first)
		}
	})
}

func TestLimitsCutNothingOnHoldOrByAWrongClock(t *testing.T) {
	setting.Long(t)
	for name, hold := range map[string]func(*harness) (end func()){
		"after a restore": func(h *harness) func() {
			h.restore(0)
			return func() { h.do(h.endHold(eventlog.OverdueRun)) }
		},
		"while the cluster doubts the leader's clock": func(h *harness) func() {
			h.HoldClaims(true)
			return func() { h.HoldClaims(false) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			withHistory(t, func(t *testing.T, h *harness, _ *player) {
				for n := range 6 {
					h.createFunction(fmt.Sprint("f", n), strings.Repeat("x", 200_000))
				}
				h.limitHistory(0, api.KeepBytesMin)
				time.Sleep(time.Minute)
				end := hold(h)
				if time.Sleep(15 * time.Minute); h.firstSeq() != 1 {
					t.Fatalf("history was cut: %+v", h.history().First)
				}
				end()
				if time.Sleep(time.Minute); h.firstSeq() == 1 {
					t.Error("the cut has not come after the hold")
				}
			})
		})
	}
}

func TestRestartsDoNotKeepAnAgeFromCutting(t *testing.T) {
	setting.Long(t)
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.limitHistory(time.Hour, 0)
		for range 24 {
			time.Sleep(4 * time.Minute) // less than a tenth of keep
			h.Stop()
			h.boot()
		}
		if h.firstSeq() == 1 {
			t.Errorf("nothing was cut: %+v", h.history())
		}
	})
}

func TestRestatementsDoNotCountTowardsTheNextCut(t *testing.T) {
	setting.Long(t)
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("f", "1s")
		for n := range 20 {
			h.do(h.newItem(fmt.Sprint("later", n), "f", 1000*time.Hour, func(in *api.ItemInput) { in.Data = []byte(`{"a":"` + strings.Repeat("x", 200_000) + `"}`) }))
		}
		h.limitHistory(0, api.KeepBytesMin)
		time.Sleep(9 * time.Minute)
		if h.firstSeq() != 1 {
			t.Fatal("the cut has not kept the last ten minutes")
		}
		time.Sleep(2 * time.Minute)
		first := h.firstSeq()
		time.Sleep(40 * time.Minute)
		if past := h.history(); first == 1 || h.firstSeq() != first || len(past.Marks) != 1 {
			t.Errorf("the log began at %d and then at %d, with %d marks; want one cut and one mark", first, h.firstSeq(), len(past.Marks))
		}
	})
}

func TestALogThatHasLostItsBeginningIsRefused(t *testing.T) {
	for name, keepsStore := range map[string]bool{"with the store": true, "without it": false} {
		t.Run(name, func(t *testing.T) {
			withHistory(t, func(t *testing.T, h *harness, _ *player) {
				h.createFunction("f", "1s")
				h.limitHistory(time.Hour, 0)
				time.Sleep(time.Minute)
				mark := h.history().LastMark().Seq // no sweep has completed the log from here on
				h.Stop()
				cfg := scheduler.Config{Node: "local", Process: "Z", Log: h.log, Alone: true, Stream: streamID, Bus: h.bus, Logger: h.logger}
				if keepsStore {
					cfg.Store = h.store
				}
				_ = h.log.Purge(t.Context(), mark)
				s := scheduler.New(cfg)
				defer s.Stop()
				if err := s.Start(t.Context()); !errors.Is(err, eventlog.ErrDamaged) {
					t.Errorf("the start ends with %v, want ErrDamaged", err)
				}
			})
		})
	}
}

func TestAStandbyThatMissesACutReadsTheLogAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		a, slow := h.join("a", memlog.Faults{}), time.Now().Add(20*time.Minute)
		b := h.join("b", memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return time.Until(slow) }})
		defer h.lead(a)()
		h.createFunction("f", "1s")
		h.do(h.newItem("later", "f", 1000*time.Hour))
		h.erase()
		time.Sleep(time.Until(slow) + time.Minute)
		if h.compareStates(a, b); !hasItem(t, b, "later") || b.Healthy() != nil {
			t.Errorf("the standby lacks the item; its health: %v", b.Healthy())
		}
	})
}
