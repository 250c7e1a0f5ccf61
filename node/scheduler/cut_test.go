package scheduler_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// make cuts runs it with 100,000 items, 1,000 runs and 100 cuts.
func TestWhatIsAliveSurvivesManyCuts(t *testing.T) {
	setting.Long(t)
	items, runs, cuts := setting.Number(t, "CUT_ITEMS", 1000), setting.Number(t, "CUT_RUNS", 20), setting.Number(t, "CUT_TIMES", 7)
	withHistory(t, func(t *testing.T, h *harness, p *player) {
		h.saveRows = 0
		h.rebuild()
		for _, name := range []string{"slack", "later"} {
			h.createFunction(name, "1s")
		}
		h.createLimit(`"functions":["slack"],"rate":"10/s"`)
		token, err := command.NewCreateToken(h.by("admin"), api.TokenCreate{ID: "admin", Name: "ci"}, strings.Repeat("a", 64), true)
		if err != nil {
			t.Fatal(err)
		}
		h.do(token, h.newRule("tell", `"subject":"lead.created"`), h.newTrigger("tick", "*/10 * * * *", "slack"))
		h.createFunction("f", "valstorm.wait_for go\nvalstorm.step v0")
		const versions = 10
		for v := range versions {
			h.burst("f", fmt.Sprint("v", v, "n"), runs/versions)
			time.Sleep(10 * time.Second)
			h.do(h.edit(eventlog.EntityFunction, fmt.Sprintf(`{"id":"fun_f","code":"valstorm.wait_for go\nvalstorm.step v%d"}`, v+1)))
		}
		for n := range items / 1000 {
			h.burst("later", fmt.Sprint("y", n, "n"), 1000, func(in *api.ItemInput) { in.RunDateTime = new(time.Now().AddDate(1, 0, 0).Format(time.RFC3339)) })
		}
		h.limitHistory(time.Hour, 0)
		sent := 0
		for made, first := 0, h.firstSeq(); made < cuts; sent++ {
			if sent > 20+5*made {
				t.Fatalf("no cut comes after %d: %v", made, h.CheckHistory())
			}
			h.send("lead.created")
			if time.Sleep(5 * time.Minute); h.firstSeq() != first {
				made, first = made+1, h.firstSeq()
			}
		}
		h.rebuild()
		h.see(func(s *projection.State) {
			_, valid := s.UserByRef("admin", true).Token(token.Token.Hash, eventlog.TimeOf(time.Now()))
			if got := s.Tally(ruleID("tell")).Created; got != sent || !valid || s.LimitOf("fun_slack") == nil || s.Doubt() != 0 {
				t.Errorf("the rule counts %d of %d items; the token is valid: %v; the limit is %v; doubt %d", got, sent, valid, s.LimitOf("fun_slack"), s.Doubt())
			}
			if later, done := s.OpenJobs("fun_later")["admin"], s.CountItems(projection.Completed); later != items || s.CountWaiting() != runs || done > 18 {
				t.Errorf("%d items are due later, %d runs wait, and %d items have ended; want %d, %d and those of 90 minutes", later, s.CountWaiting(), done, items, runs)
			}
		})
		var want []string
		for v := range versions {
			for n := range runs / versions {
				h.signal(fmt.Sprintf("v%dn%04d", v, n), "go")
				want = append(want, fmt.Sprintf("v%d v%d", v, v+1))
				time.Sleep(2 * time.Second)
			}
		}
		p.wantBegan(strings.Join(want, ", "))
	})
}

func TestARunDoesNotScheduleAnItemAgainThatHasEndedWithHistory(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.serve(4, func(r wire.Run) (wire.Outcome, time.Duration) {
			return succeed(map[string]time.Duration{"long": time.Hour}[r.FunctionName])(r)
		}, "hello", "long")
		h.do(h.edit(eventlog.EntityFunction, `{"id":"fun_long","timeout":"2h"}`), h.newItem("first", "long", 0))
		time.Sleep(time.Second)
		client, r := h.scheduleClient("local"), e.runs()["run_first"][0]
		first := client.schedule(r, "local", scheduledItem("remind", "1s"))
		time.Sleep(10 * time.Second)
		h.erase()
		again := client.schedule(r, "local", scheduledItem("remind", "1s"))
		if again == nil || again.Answer.ID != first.Answer.ID || again.Answer.RunDateTime != first.Answer.RunDateTime || h.job(first.Answer.ID) != nil {
			t.Errorf("the answers are %+v and %+v, and the item is %+v; want the same twice, and no item", first, again, h.job(first.Answer.ID))
		}
	})
}

func TestTimesAndCountsOutlastACut(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		defer func() { h.Stop() }()
		h.createLimit(`"functions":["ok"],"rate":"1/h"`)
		h.do(
			h.newRule("rarely", `"subject":"a","at_most_every":"2h"`),
			h.newRule("late", `"subject":"b","key":"k","after":"1m","cancel_on":[{"subject":"c","holds":"1h"}]`),
			h.newTrigger("tick", "0 1 1 1 *", "bad"), h.newItem("first", "ok", 0),
		)
		time.Sleep(time.Hour + time.Minute) // the trigger's run fails
		h.do(h.newItem("second", "ok", 0))
		h.send("a")
		h.send("c")
		time.Sleep(10 * time.Second)
		h.erase()
		h.rebuild()
		h.do(h.newItem("third", "ok", 0))
		h.send("a")
		h.send("b")
		time.Sleep(10 * time.Minute)
		if told := len(e.told()); told != 1 || h.status("third") != projection.Queued || h.has("second") {
			t.Errorf("the rules have started %d runs, want 1; the item under the rate is %v, want Queued", told, h.status("third"))
		}
		h.see(func(s *projection.State) {
			if tick := s.Trigger("sts_tick"); tick.FailuresInARow != 1 || tick.LastStatus != projection.Failed || s.Job(tick.LastRun) != nil {
				t.Errorf("the trigger is %+v, want one failure of a run that is gone", tick)
			}
		})
	})
}

// The sweep brings the calls before their caller, whose id sorts later.
func TestCallsAreNoOrphansAfterACut(t *testing.T) {
	setting.Long(t)
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("child", "valstorm.sleep 1h")
		h.begin("valstorm.call_each child 3")
		time.Sleep(time.Minute)
		h.do(command.EraseHistory{By: h.by("admin"), ID: h.NewID("")})
		time.Sleep(projection.RequestMemory + time.Minute)
		h.rebuild()
		time.Sleep(time.Hour)
		if got := h.status("one"); got != projection.Completed || h.firstSeq() == 1 {
			t.Errorf("the caller is %v, want Completed; its calls: %s", got, h.calls())
		}
	})
}

// A cut forgets the older run of a key. A node that reads the cut log must find the same run by that key.
func TestAKeyFindsTheSameRunAfterACut(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("slack", "1s")
		h.createFunction("f", "valstorm.wait_for go")
		h.do(h.newItem("one", "f", 0, func(in *api.ItemInput) { in.Key = new("k") }), h.newRule("more", `"subject":"a","key":"k","again":"add"`))
		time.Sleep(time.Second)
		h.send("a") // k~2 is newer, and ends first
		time.Sleep(time.Minute)
		h.do(command.EraseHistory{By: h.by("admin"), ID: h.NewID("")})
		time.Sleep(time.Minute)
		h.signal("one", "go")
		time.Sleep(projection.RequestMemory)
		h.see(func(s *projection.State) {
			if job := s.ByKey("k", projection.Queued); job == nil || job.ID != "sci_one" || h.firstSeq() == 1 {
				t.Errorf("the key finds %+v, want the item one", job)
			}
		})
		h.rebuild()
	})
}

// changedLog gives its readers other bytes.
type changedLog struct {
	eventlog.Log
	change func(body []byte) []byte
}

func (l changedLog) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	return l.Log.Follow(ctx, seq, func(m eventlog.Message) error {
		m.Body = l.change(m.Body)
		return deliver(m)
	})
}

func TestNothingIsCutAfterARestatementHasDiffered(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("f", "1s")
		h.do(h.newItem("one", "f", 1000*time.Hour), command.EraseHistory{By: h.by("admin"), ID: h.NewID("")})
		time.Sleep(time.Minute)
		h.do(h.edit(eventlog.EntityItem, `{"id":"sci_one","priority":1}`))
		h.Stop()
		h.store.FS = nil
		h.bootOn(changedLog{h.log, func(body []byte) []byte {
			return bytes.Replace(body, []byte(`"runner":"admin"`), []byte(`"runner":"ada"`), 1)
		}})
		time.Sleep(20 * time.Minute)
		if err := h.CheckHistory(); err == nil || h.history().First.Seq != 0 || h.firstSeq() != 1 || h.Healthy() != nil {
			t.Fatalf("history begins at %+v; the problem is %v, the health %v; want no cut, and a node that works", h.history().First, err, h.Healthy())
		}
		h.erase() // after a later mark, all is stated anew
	})
}

// Another release may keep other fields. All folds must come to the same state, wherever they begin.
func TestARestatementOfAnotherReleaseIsAdopted(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("f", "1s")
		h.do(h.newItem("one", "f", 1000*time.Hour), h.newTrigger("tick", "0 0 1 6 *", "f"))
		whole := memlog.New(memlog.Faults{})
		go func() {
			_ = h.log.Follow(t.Context(), 1, func(m eventlog.Message) error { // it ends with the test
				body := bytes.ReplaceAll(bytes.ReplaceAll(m.Body, []byte(projection.Form()), []byte("other")), []byte(`"set_revision":1`), []byte(`"set_revision":0`))
				return whole.Append(t.Context(), m.Node, m.Seq-1, m.ID, body)
			})
		}()
		h.erase()
		last, first := h.LastSeq(), h.firstSeq()
		h.Stop()
		h.log = whole
		all := h.fold(projection.NewState(), last)
		_ = whole.Purge(t.Context(), first)
		cut := h.fold(projection.NewState(), last)
		all.History().Seal, all.History().Bytes = cut.History().Seal, cut.History().Bytes // the test has changed the bytes
		if h.hashOf(all) != h.hashOf(cut) || all.Doubt() != 0 || all.Job("sci_one").Live.SetRevision != 0 {
			t.Errorf("the folds of the whole and of the cut log differ, or have a doubt: %d", all.Doubt())
		}
	})
}

func TestASweepThatCannotFitAFullDiskIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, room := newHarness(t, memlog.Faults{}), make(chan int64, 1)
		room <- 10_000
		h.Scheduler = scheduler.New(scheduler.Config{
			Node: "local", Process: "A", Log: h.log, Alone: true, Stream: streamID, Bus: h.bus, Logger: h.logger, Purge: h.log.Purge,
			Room: func() int64 { n := <-room; room <- n; return n },
		})
		if err := h.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer h.Stop()
		h.createFunction("f", "1s")
		h.burst("f", "s", 100)
		h.SetDiskFull("the disk is full")
		h.do(command.EraseHistory{By: h.by("admin"), ID: h.NewID("")})
		time.Sleep(time.Minute)
		before := h.LastSeq()
		time.Sleep(projection.RequestMemory)
		if err := h.CheckHistory(); err == nil || !strings.Contains(err.Error(), "free some space") || h.LastSeq() != before {
			t.Fatalf("the problem is %v, and the log has grown from %d to %d", err, before, h.LastSeq())
		}
		<-room
		room <- 1 << 20
		if time.Sleep(time.Minute); h.firstSeq() == 1 || h.CheckHistory() != nil {
			t.Errorf("with room, nothing was cut: %v", h.CheckHistory())
		}
	})
}

// The sweep for an older mark comes after the mark of the erasure. It must not carry the steps of an ended run over that.
func TestNoStepOutlastsItsRun(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.begin("valstorm.step secret\nvalstorm.wait_for go")
		time.Sleep(time.Minute)
		h.do(command.EraseHistory{By: h.by("admin"), ID: h.NewID("")})
		time.Sleep(time.Minute)
		h.signal("one", "go")
		time.Sleep(time.Minute)
		h.erase()
		for _, c := range h.commits() {
			if bytes.Contains(c.Body, []byte(`"name":"secret"`)) {
				t.Errorf("commit %d has the step of a run that had ended before the erasure", c.Seq)
			}
		}
	})
}

func TestAnErasureLeavesNoKeyOrGroupThatHoldsNothing(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.createLimit(`"functions":["ok"],"group_by":"data.shop","group_concurrency":1`)
		h.do(h.newRule("once", `"subject":"a","key":"customer/ann","again":"add"`), h.newRule("rarely", `"subject":"b","key":"{{ event.id }}","at_most_every":"24h"`))
		pause, err := command.NewPauseLimit(h.by("admin"), api.LimitPause{ID: limitID, Group: new("customer/bob"), Until: time.Now().Add(time.Second).Format(time.RFC3339)})
		if err != nil {
			t.Fatal(err)
		}
		h.do(pause)
		h.send("a")
		time.Sleep(time.Minute)
		h.erase()
		for _, c := range h.commits() {
			if bytes.Contains(c.Body, []byte(`"kind":"key_began"`)) || bytes.Contains(c.Body, []byte("customer/bob")) {
				t.Errorf("commit %d has the key or the group: %s", c.Seq, c.Body)
			}
		}
	})
}

func TestAResolutionEndsWithItsRuns(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.do(h.newItem("one", "bad", 0))
		time.Sleep(time.Minute)
		h.do(command.Resolve{By: h.by("admin"), Of: "fun_bad", Resolution: eventlog.Resolution{Failure: 1, Run: "run_one", Error: "no such address", UntilSeq: h.LastSeq()}})
		h.erase()
		for _, c := range h.commits() {
			if bytes.Contains(c.Body, []byte("no such address")) {
				t.Errorf("commit %d has the error: %s", c.Seq, c.Body)
			}
		}
		h.see(func(s *projection.State) {
			if left := s.FunctionByRef("bad", false).Resolved; len(left) > 0 {
				t.Errorf("the function still has %+v", left)
			}
		})
	})
}
