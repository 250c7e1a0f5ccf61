package scheduler_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// costlyCondition is true, and takes 120 steps for each round. It pays for texts, which take little time.
func costlyCondition(rounds int) string {
	return fmt.Sprintf(`"when":"count(1..%d, lower('%s') != '') > 0"`, rounds, strings.Repeat("x", 1900))
}

func TestTheLoopEvaluatesNoExpressionForACallersMessage(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		for n := range 3 {
			h.do(h.newRule(fmt.Sprint(n), `"subject":"a","after":"1d","key":"{{ subject }}`+fmt.Sprint(n)+`","data":{"a":"{{ subject }}"},`+costlyCondition(1300+n)))
		}
		before := h.Rulebook().Steps()
		h.send("a")
		if steps, did := h.Rulebook().Steps()-before, h.tally("2"); steps != 3 || did.Created != 1 {
			t.Errorf("the loop has taken %d steps, and a rule has done %+v; want a step for each rule, and an item", steps, did)
		}
	})
}

func TestManyCostlyRulesShareABudgetAndSilenceNoPlainOne(t *testing.T) {
	setting.Long(t)
	for subject, happens := range map[string]func(*harness){
		"a":                          func(h *harness) { h.send("a") },
		"belfry.feed.user.*.created": func(h *harness) { h.do(h.newUser("ada")) },
	} {
		withRules(t, false, func(h *harness, _ *executor) {
			for n := range 6 {
				h.do(h.newRule(fmt.Sprint(n), `"subject":"`+subject+`","after":"1d",`+costlyCondition(7500+n)))
			}
			time.Sleep(time.Second)
			h.do(h.newRule("plain", `"subject":"`+subject+`","after":"1d","when":"subject != ''"`))
			happens(h)
			if first, last, plain := h.tally("0"), h.tally("5"), h.tally("plain"); first.Created != 1 || !strings.Contains(last.LastError, "together") || plain.Created != 1 {
				t.Errorf("%s: the rules have done %+v, %+v and %+v; want an item, a failure and an item", subject, first, last, plain)
			}
		})
	}
}

func TestWhatIsDueAndMeetsCostlyRulesIsCutIntoTurns(t *testing.T) {
	for _, verb := range []string{"fired", "claimed"} {
		t.Run(verb, func(t *testing.T) {
			withRules(t, false, func(h *harness, e *executor) {
				h.do(h.newRule("r", `"subject":"belfry.feed.*.*.`+verb+`","after":"1d",`+costlyCondition(1300)))
				for n := range 3 {
					h.do(h.newTrigger(fmt.Sprint(n), "5 * * * * *", "ok"))
				}
				time.Sleep(5100 * time.Millisecond)
				most := 0
				for _, c := range h.commits() {
					most = max(most, strings.Count(string(c.Body), "belfry."+string(eventlog.EntityMessage)+".sent"))
				}
				if did := h.tally("r"); most == 3 || did.Created != 3 || len(e.runs()) != 3 {
					t.Errorf("one commit has %d reactions, the rule has done %+v, and %d runs have started; want 3 of each in several commits", most, did, len(e.runs()))
				}
			})
		})
	}
}

func TestTheLogTellsOfASlowTurnAndOfARuleThatFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		h := newHarness(t, memlog.Faults{})
		h.logger = slog.New(slog.NewTextHandler(&log, nil))
		h.boot()
		h.createFunction("slack", "code")
		h.do(h.newRule("broken", `"subject":"a","key":"{{ event.id }}","again":"add"`))
		h.send("a")
		for _, took := range []time.Duration{time.Second, 2 * time.Second} {
			_, _ = h.Do(t.Context(), scheduler.Request{View: func(*projection.State) { time.Sleep(took) }})
			synctest.Wait()
		}
		h.Stop()
		if got := h.Stats().SlowTurns.Load(); got != 1 || !strings.Contains(log.String(), "took=2s") || !strings.Contains(log.String(), "rule=broken subject=a") {
			t.Errorf("got %d slow turns, want 1, a line about it, and one about the rule:\n%s", got, &log)
		}
	})
}
