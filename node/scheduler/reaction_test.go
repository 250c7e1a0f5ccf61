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
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// Commits are nearly full here, and still none ends between an event and what a rule makes of it.
func TestARuleActsInTheCommitOfTheEvent(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.do(h.newRule("r", `"subject":"belfry.feed.user.*.created","after":"1d","data":{"a":"`+strings.Repeat("x", 200_000)+`"}`))
		h.do(h.newUser("u1"), h.newUser("u2"), h.newUser("u3"), h.newUser("u4"))
		for _, c := range h.commits()[1:] { // the first has the user admin
			events, _ := eventlog.Decode(c.Body)
			count := map[eventlog.Entity]int{}
			for _, e := range events {
				count[e.Entity]++
			}
			if count[eventlog.EntityUser] != count[eventlog.EntityItem] {
				t.Errorf("commit %d has the events %v, want an item for each user", c.Seq, count)
			}
		}
		if did := h.tally("r"); did.Created != 4 {
			t.Errorf("the rule has done %+v, want 4 items", did)
		}
	})
}

func TestARuleFailsIfItsCommitIsFull(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		for n := range 10 {
			h.do(h.newTrigger(fmt.Sprint(n), "@yearly", "ok"))
		}
		h.do(h.newRule("r", `"subject":"belfry.feed.trigger.*.created","after":"1d","data":{"a":"`+strings.Repeat("x", 150_000)+`"}`))
		if did := h.tally("r"); did.Created < 2 || did.Failed == 0 || did.Created+did.Failed != 10 || !strings.Contains(did.LastError, "less data") {
			t.Errorf("the rule has done %+v, want items of 300 KB or more, and a failure for each other trigger", did)
		}
		for _, c := range h.commits() {
			if len(c.Body) > eventlog.CommitWithRulesBytesMax {
				t.Errorf("commit %d has %d bytes", c.Seq, len(c.Body))
			}
		}
	})
}

// The leader stores the first part of the triggers, and then nothing more.
func TestTheNextLeaderReadsTheRestOfTheTriggers(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		const triggers = 160
		h := newHarness(t, memlog.Faults{})
		first, next := h.join("n1", delayAppends(time.Second)), h.join("n2", memlog.Faults{})
		end := h.lead(first)
		h.createFunction("slack", "code")
		var creates []command.Command
		for n := range triggers {
			creates = append(creates, h.newTrigger(fmt.Sprint(n), "@yearly", "slack"))
		}
		h.do(creates...)
		h.do(h.newRule("r", `"subject":"belfry.feed.trigger.*.created","key":"{{ event.id }}","after":"1d"`))
		end()
		h.Scheduler = next
		if did := h.tally("r"); did.Created == 0 || did.Created == triggers {
			t.Fatalf("the first leader has made %d items, want a part", did.Created)
		}
		h.lead(next)
		time.Sleep(5 * time.Second)
		var open int
		_ = h.Look(func(s *projection.State) { open = s.CountItemsOf(ruleID("r")) })
		if did := h.tally("r"); did.Created != triggers || open != triggers {
			t.Errorf("the rule has done %+v and has %d open items, want one for each of %d triggers", did, open, triggers)
		}
		h.compareStates(first, next)
		h.judge()
	})
}

func TestRulesGoOnAfterAStartFromTheStore(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.do(h.newRule("r", `"subject":"on.*","key":"{{ subject[-1:] }}","after":"1d","cancel_on":[{"subject":"off.*"}]`))
		h.send("off.x")
		for n := range 40 {
			h.send(fmt.Sprint("on.", n%3))
		}
		var loaded *projection.State
		h.foldWithRestarts(func(state *projection.State) { loaded = state })
		h.wantStateOfLog(h.Scheduler)
		if !loaded.CanceledEarly(ruleID("r"), "x", h.by("").Now) {
			t.Error("the early cancel is forgotten")
		}
		if rules, open, keyed := len(loaded.Rules()), loaded.CountItemsOf(ruleID("r")), len(loaded.OpenFamily("1")); rules != 1 || open != 3 || keyed != 1 {
			t.Errorf("got %d rules, %d open items and %d with one key; want 1, 3 and 1", rules, open, keyed)
		}
	})
}

// The alarm became due during the pause, and its trigger is in the last part that the rule reads.
func TestAResumedRuleReplacesItsAlarmBeforeThatStarts(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		h.do(h.newTrigger("backup", "@yearly", "ok"))
		h.do(h.newRule("r", `"subject":"belfry.feed.trigger.*.created","when":"event.name == 'backup'","key":"k","after":"3s"`))
		pause := api.Pause{ID: ruleID("r"), KeepMessages: new(false)}
		h.do(command.PauseRule{By: h.by("admin"), Request: pause})
		time.Sleep(5 * time.Second)
		for n := range 60 {
			h.do(h.newTrigger(fmt.Sprint(n), "@yearly", "ok"))
		}
		h.do(command.ResumeRule{By: h.by("admin"), Request: pause})
		time.Sleep(5 * time.Second)
		h.wantTold(e, "8x1")
	})
}
