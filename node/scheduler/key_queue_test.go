package scheduler_test

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

const queueOfK = `"key":"k","again":"add","one_at_a_time":true`

func (h *harness) deliver(m api.Message) scheduler.Result {
	h.t.Helper()
	c, err := command.NewSendMessage(h.by("admin"), h.Rulebook(), request(m), h.NewID(eventlog.PrefixMessage))
	if err != nil {
		h.t.Fatal(err)
	}

	answer, err := h.Do(h.t.Context(), scheduler.Request{Commands: []command.Command{c}})
	if err != nil {
		h.t.Fatal(err)
	}
	return answer.Results[0]
}

// enqueue sends a message for a shop, and returns the id of its item without the prefix.
func (h *harness) enqueue(subject, shop string) string {
	h.t.Helper()
	sent := h.deliver(api.Message{Subject: subject, Data: []byte(`{"shop":"` + shop + `"}`)})
	effects := sent.First.Data.(*eventlog.MessageSent).Effects
	return eventlog.Suffix(effects[len(effects)-1].Item)
}

// wantSerial checks that exactly these jobs have had attempts, one after the other.
func (h *harness) wantSerial(want ...string) {
	h.t.Helper()
	all := h.claims("")

	var got []string
	for _, c := range all {
		got = append(got, c.job)
	}

	got = slices.Compact(got)
	if !slices.Equal(got, want) || all.mostAtOnce() > 1 {
		h.t.Errorf("the attempts are of %v, up to %d at once; want %v, one at a time", got, all.mostAtOnce(), want)
	}
}

func TestAKeyKeepsItsOrderAcrossGroupsPrioritiesAndRules(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.createLimit(`"functions":["slack"],"group_by":"data.shop","group_rate":"1/1m"`)
		h.do(h.newRule("a", `"subject":"a",`+queueOfK), h.newRule("b", `"subject":"b","after":"3m",`+queueOfK), h.newRule("c", `"subject":"c","key":"k","again":"add"`))
		h.burst("slack", "charge", 1) // it uses up the rate of its group
		time.Sleep(5 * time.Second)

		want := []string{"charge0000", h.enqueue("a", "charge"), h.enqueue("a", "refund"), h.enqueue("b", "x"), h.enqueue("c", "y"), h.enqueue("a", "z")}
		h.do(h.edit(eventlog.EntityItem, `{"id":"sci_`+want[5]+`","priority":9}`))
		time.Sleep(5 * time.Minute)

		h.wantSerial(want...)
	})
}

func TestAKeyWaitsForAHeadWhoseRuleIsPaused(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.do(h.newRule("a", `"subject":"a",`+queueOfK), h.newRule("b", `"subject":"b",`+queueOfK))
		want := []string{h.enqueue("a", ""), h.enqueue("b", ""), h.enqueue("a", "")}

		h.do(command.PauseRule{By: h.by("admin"), Request: api.Pause{ID: ruleID("b")}})
		time.Sleep(time.Minute)
		h.wantSerial(want[0])

		h.do(command.ResumeRule{By: h.by("admin"), Request: api.Pause{ID: ruleID("b")}})
		time.Sleep(time.Minute)
		h.wantSerial(want...)
	})
}

func TestACallersItemTakesItsTurnInAQueueByItsTime(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.do(h.newItem("own", "ok", time.Minute, func(in *api.ItemInput) { in.Key = new("k") }), h.newRule("a", `"subject":"a",`+queueOfK))
		time.Sleep(time.Minute - 500*time.Millisecond)
		before := h.enqueue("a", "")
		time.Sleep(600 * time.Millisecond)
		after := h.enqueue("a", "")
		time.Sleep(time.Minute)

		h.wantSerial(before, "own", after)
	})
}

func TestAKeyKeepsItsOrderThroughReusedNumbersPruningAndRestarts(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("slack", "valstorm.wait_for go")
		h.do(h.newRule("a", `"subject":"a",`+queueOfK))

		var want []string
		for range 12 {
			want = append(want, h.enqueue("a", ""))
		}
		for range 2 {
			h.signal(want[0], "go")
			time.Sleep(5 * time.Second)
			want = append(want[1:], h.enqueue("a", ""))
		}

		h.erase()
		h.rebuild()
		h.restart(0)
		for _, item := range slices.Backward(want) {
			h.signal(item, "go")
		}
		time.Sleep(time.Minute)

		h.wantSerial(want...)
	})
}

func TestTheNextOfAKeyWaitsForTheCallsOfAnEndedHead(t *testing.T) {
	setting.Long(t)
	for _, c := range []struct {
		name, again, calls string
		restart            bool
	}{
		{"replaced", "replace", "leaf", false},
		{"canceled with nested calls", "add", "branch", false},
		{"canceled before a restart", "add", "branch", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			withPlayer(t, func(h *harness, _ *player, e *executor) {
				e.mu.Lock()
				e.hung = true // it ignores cancels
				e.mu.Unlock()

				h.store = store.InMemory()
				h.restart(0)
				h.createFunction("leaf", "20s")
				h.createFunction("branch", "valstorm.call_each leaf 2")
				h.createFunction("slack", "valstorm.call_each "+c.calls+" 2")
				h.do(h.newRule("a", `"subject":"a","key":"k","one_at_a_time":true,"again":"`+c.again+`"`))
				head := h.enqueue("a", "")
				time.Sleep(5 * time.Second)

				next := h.enqueue("a", "")
				h.cancel(eventlog.PrefixRun + head)
				time.Sleep(2 * time.Second)
				if c.restart {
					h.restart(0)
				}

				time.Sleep(5 * time.Second)
				if len(h.claims(next)) > 0 {
					h.t.Errorf("the next item has begun beside the calls %s", h.calls())
				}

				time.Sleep(time.Minute)
				if len(h.claims(next)) == 0 {
					h.t.Errorf("the next item has not begun after the calls %s", h.calls())
				}
			})
		})
	}
}

func TestRerunsJoinTheEndOfTheQueueOfTheirKey(t *testing.T) {
	withRules(t, true, func(h *harness, _ *executor) {
		h.do(h.newRule("a", `"subject":"a",`+queueOfK))
		want := []string{h.enqueue("a", "")}
		failed := eventlog.PrefixItem + want[0]

		for _, ahead := range []int{2, 0} { // the second one is the rerun of a rerun, and finds the key free
			time.Sleep(time.Minute)
			for range ahead {
				want = append(want, h.enqueue("a", ""))
			}

			rerun, _ := command.NewRetry(h.by("admin"), api.Call{Repeat: true}, h.job(failed), h.NewRunID(eventlog.PartitionOf(eventlog.EntityRun, failed)))
			h.do(rerun)
			failed = rerun.Run
			want = append(want, eventlog.Suffix(rerun.Run), h.enqueue("a", ""))
		}
		time.Sleep(time.Minute)

		h.wantSerial(want...)
	})
}

func TestTheItemsOfARequestKeepTheirOrderInAGroup(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		var handedBack atomic.Bool
		h.serve(4, func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Run == "run_95" && !handedBack.Swap(true) {
				return endAs(wire.HandedBack)(r)
			}
			return succeed(time.Second)(r)
		}, "charge", "refund")
		h.createLimit(`"functions":["charge","refund"],"group_by":"data.shop","group_concurrency":1`)

		var want []string
		var items []command.Command
		for n := range 20 {
			id := fmt.Sprint(99 - n)
			item := h.newItem(id, []string{"charge", "charge", "charge", "refund"}[n%4], 0)
			item.Cause = "one-request"
			item.CauseIndex = n
			items = append(items, item)
			want = append(want, id)
		}
		h.do(items...)

		time.Sleep(10 * time.Second)
		h.restart(0)
		defer h.Stop()
		time.Sleep(time.Minute)

		h.wantSerial(want...)
	})
}

func TestTheCallsOfAStepStartInTheOrderOfTheirList(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.createFunction("leaf", "10ms")
		h.createLimit(`"functions":["leaf"],"concurrency":1`)
		h.begin("valstorm.call_each leaf 120")
		time.Sleep(time.Minute)

		for n, c := range h.claims("")[1:121] {
			if index := h.job(eventlog.PrefixRun + c.job).Live.CalledBy.Index; index != n {
				h.t.Fatalf("start %d is that of call %d", n, index)
			}
		}
	})
}

func TestPruningKeepsTheIDOfAMessageWhileItsItemIsOpen(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("slack", "1s")
		h.do(h.newRule("a", `"subject":"a","key":"k","again":"keep","after":"1d"`))
		wantDuplicates := func(want bool) {
			t.Helper()
			for _, id := range []string{"created", "counted"} {
				_, got := errors.AsType[*command.ExistingError](h.deliver(api.Message{Subject: "a", ID: id}).Err)
				if got != want {
					t.Errorf("the message %q is a duplicate: %v, want %v", id, got, want)
				}
			}
		}
		wantDuplicates(false)

		for range 2 {
			h.erase()
			h.rebuild()
			wantDuplicates(true)
		}

		var run string
		h.see(func(s *projection.State) { run = s.OpenKey("k").RunID() })
		h.cancel(run)
		h.erase()
		wantDuplicates(false)
	})
}
