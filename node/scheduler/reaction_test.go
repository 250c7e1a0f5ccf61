package scheduler_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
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
	synctest.Test(t, func(t *testing.T) {
		const triggers = 230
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

// Snapshots are written while messages come, so their partitions are at different sequences.
func TestRulesGoOnAfterASnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, delayAppends(500*time.Microsecond))
		h.snapshot, h.snapshotEvents = filepath.Join(t.TempDir(), "snapshot"), 100
		h.boot()
		h.createFunction("slack", "code")
		h.do(h.newRule("r", `"subject":"on.*","key":"{{ subject[-2:] }}","after":"1d","cancel_on":[{"subject":"off.*"}]`))
		h.send("off.xx")
		for n := range 200 {
			h.send(fmt.Sprintf("on.%02d", n%7))
		}
		synctest.Wait()
		loaded := h.join("n2", memlog.Faults{}) // from a snapshot that was written under load
		h.compareStates(h.Scheduler, loaded)
		for _, s := range []*scheduler.Scheduler{h.Scheduler, loaded} {
			var got []bool
			_ = s.Look(func(st *projection.State) {
				got = []bool{st.CanceledEarly(ruleID("r"), "xx", h.by("").Now), len(st.OpenFamily("03")) == 1, st.CountItemsOf(ruleID("r")) == 7, len(st.Rules()) == 1}
			})
			if slices.Contains(got, false) {
				t.Errorf("the indexes of the early cancel, a key, the rule's items and the rules are right: %v", got)
			}
		}
		h.Stop()
		h.judge()
	})
}
