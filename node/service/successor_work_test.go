package service

import (
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// job returns a hand for another job, such as a successor.
func (r *byHand) job(id string) *byHand { return &byHand{testCluster: r.testCluster, id: id} }

// replacesItself claims the job, and completes it with a successor for the work of the run first.
func (r *byHand) replacesItself(first string) *byHand {
	r.t.Helper()
	r.claim()
	return r.job(r.handsOn(first, true))
}

// startsChord claims the run, and completes it with the members of a chord.
func (r *byHand) startsChord(size int) (members []*byHand) {
	r.t.Helper()
	r.claim()
	for range size {
		members = append(members, r.job(r.sendsSuccessor(r.id, false)))
	}

	r.completes(`"IGNORED"`)
	return members
}

func (r *byHand) completes(result string) {
	r.t.Helper()
	r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value(result)})
}

// callsMail lets the run wait for one call of the task mail, and returns the called run.
func (r *byHand) callsMail(kind eventlog.StepKind) *byHand {
	r.t.Helper()
	calls := eventlog.Calls{Function: eventlog.Ref{Name: "mail"}, List: []eventlog.Call{{Data: jsontext.Value("{}")}}, Spills: true}

	r.claim()
	r.end(command.EndedWaiting, command.Reported{Wait: command.WaitRequest{Name: "mail", Kind: kind, Calls: calls}})
	shortPause()

	if called := r.called(); len(called) > 0 {
		return called[0]
	}
	return nil
}

func withCaller(t *testing.T, test func(caller *byHand)) {
	withRunByHand(t, func(r *byHand) {
		r.tell(createMailTask)
		test(r)
	})
}

// restartsFromMark checks that a node with only the end of the log reaches the same state.
func (r *byHand) restartsFromMark() {
	r.t.Helper()
	r.cut()
	r.start("c", memlog.Faults{})
	shortPause()
	r.checkStates("a", "c")
}

func (r *byHand) wantFired(want int) {
	r.t.Helper()
	time.Sleep(time.Hour)
	shortPause()
	r.tell(fmt.Sprintf(`run.count {"trigger":"t"} => {"count":%d}`, want))
}

func TestAScheduleWaitsForTheLastSuccessor(t *testing.T) {
	setting.Long(t)
	for overlap, firedAtTheEnd := range map[string]int{"skip": 1, "queue": 2} {
		withScheduledTask(t, func(r *byHand, first string) {
			r.tell(`trigger.update {"id":"t","overlap":"` + overlap + `"}`)
			member := r.job(r.handsOn(first, false))
			r.wantFired(1)
			r.tell(`trigger.run {"id":"t"} => conflict`)

			member.claim()
			body := r.job(member.sendsSuccessor(first, true))
			member.completes("null")
			r.wantFired(1)

			body.returns("null")
			shortPause()
			r.tell(fmt.Sprintf(`run.count {"trigger":"t"} => {"count":%d}`, firedAtTheEnd))
			r.wantFired(2)
		})
	}
}

func TestAChordWithoutABodyDoesNotBlockItsSchedule(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		r.tell(`trigger.update {"id":"t","overlap":"skip"}`)
		r.job(r.handsOn(first, false)).returns("null")
		r.wantFired(2)
	})
}

func TestASuccessorBlocksItsScheduleAfterItsRunIsPruned(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		r.tell(`trigger.update {"id":"t","overlap":"skip"}`)
		successor := r.job(r.handsOn(first, true))

		r.mark()
		r.restartsFromMark()
		r.wantFired(0)
		r.tell(`run.failures {}`)

		successor.returns("null")
		r.wantFired(1)
		r.checkStates("a", "c")
	})
}

func TestTheMembersOfAChordCountAsOneRunOfTheirSchedule(t *testing.T) {
	withScheduledTask(t, func(r *byHand, first string) {
		for range 3 {
			r.sendsSuccessor(first, false)
		}

		r.look(func(st *projection.State) {
			if count := st.CountOpenRuns(st.Job(first).Trigger); count != 1 {
				t.Errorf("the schedule has %d open runs, want 1", count)
			}
		})
	})
}

func TestACallEndsWithItsLastSuccessor(t *testing.T) {
	for name, c := range map[string]struct {
		// work does all but the last end, which it returns.
		work func(call *byHand) (last func())
		want string
	}{
		"the last link has the result": {func(call *byHand) func() {
			last := call.replacesItself(call.id).replacesItself(call.id)
			return func() { last.returns("42") }
		}, `"result":42`},
		"a successor fails": {func(call *byHand) func() {
			return call.replacesItself(call.id).raises
		}, `"error":{"type":"KeyError"}`},
		"a successor is canceled": {func(call *byHand) func() {
			successor := call.replacesItself(call.id)
			return func() { successor.tell(`item.cancel {"id":"$r"}`) }
		}, `"error":{"type":"Canceled"}`},
		"a successor ends before its sender": {func(call *byHand) func() {
			call.claim()
			call.job(call.sendsSuccessor(call.id, true)).returns("42")
			return func() { call.completes(`"IGNORED"`) }
		}, `"result":42`},
		"the sender fails after it has sent the successor": {func(call *byHand) func() {
			call.claim()
			successor := call.job(call.sendsSuccessor(call.id, true))
			call.raise(eventlog.Error{Type: "WorkerCrashed"})
			return func() { successor.returns("42") }
		}, `"result":42`},
		"the body of a chord has the result": {func(call *byHand) func() {
			members := call.startsChord(2)
			members[0].returns("1")
			body := members[1].replacesItself(call.id)
			return func() { body.returns("42") }
		}, `"result":42`},
		"a member fails": {func(call *byHand) func() {
			members := call.startsChord(2)
			members[0].raises()
			return func() { members[1].returns("1") }
		}, `"error":{"type":"KeyError"}`},
		"no member sends the body": {func(call *byHand) func() {
			member := call.startsChord(1)[0]
			return func() { member.returns("1") }
		}, `"error":{"type":"ChordResultsLost"}`},
	} {
		t.Run(name, func(t *testing.T) {
			withCaller(t, func(caller *byHand) {
				last := c.work(caller.callsMail(eventlog.StepCall))
				caller.tell(`run.get {"id":"$r"} => {"waiting":{"calls_left":1}}`)

				last()
				caller.wantSteps(`[{` + c.want + `}]`)
			})
		})
	}
}

func TestALargeResultOfASuccessorReachesItsCallerAfterPruning(t *testing.T) {
	withCaller(t, func(caller *byHand) {
		caller.claim()
		if err := caller.store(200_000); err != nil {
			t.Fatal(err)
		}
		caller.sleep()
		caller.tell(`run.skip {"id":"$r"}`)

		call := caller.callsMail(eventlog.StepCallEach)
		successor := call.replacesItself(call.id)
		caller.mark()

		successor.returns(`"` + strings.Repeat("x", 100_000) + `"`)
		caller.restartsFromMark()
		caller.wantSteps(`[{},{},{"status":"Completed"}]`)
	})
}

func TestACancelStopsTheSuccessors(t *testing.T) {
	for _, canceled := range []string{"call", "caller"} {
		withCaller(t, func(caller *byHand) {
			caller.tell(`rule.create {"name":"any","subject":["news"],"function":"hello"}`)
			call := caller.callsMail(eventlog.StepCall)
			call.startsChord(120)

			map[string]*byHand{"call": call, "caller": caller}[canceled].tell(`run.cancel {"id":"$r"}`)
			shortPause()
			caller.tell(`item.count {"function":"mail","status":"Canceled"} => {"count":120}`)
		})
	}
}

func TestOnlyTheCancelOfARunStopsTheSuccessorsOfAnItem(t *testing.T) {
	withCaller(t, func(r *byHand) {
		item := r.job(r.must("a", "item.create", "", `{"name":"a","after":"0s","function":"mail"}`))
		run := r.job(eventlog.RunOfItem(item.id))
		item.replacesItself(run.id).replacesItself(run.id)

		item.tell(`item.cancel {"id":"$r"} => illegal_transition`)
		run.tell(`run.cancel {"id":"$r"} => {"status":"Completed","outcome":{"status":"Canceled"}}`)
		run.tell(`run.cancel {"id":"$r"} => illegal_transition`)
	})
}

func TestTheRerunOfACallerRepeatsNoFinishedSuccessor(t *testing.T) {
	failsAfter := func(caller *byHand, links int) (last *byHand) {
		call := caller.callsMail(eventlog.StepCall)
		last = call
		for range links {
			last = last.replacesItself(call.id)
		}

		last.raises()
		caller.raises()
		return last
	}

	withCaller(t, func(caller *byHand) {
		call := caller.callsMail(eventlog.StepCall)
		call.replacesItself(call.id).tell(`item.cancel {"id":"$r"}`)
		caller.raises()

		if caller.rerunWithSteps().callsMail(eventlog.StepCall) == nil {
			t.Error("the call has not started again")
		}
	})

	for _, links := range []int{1, 2} {
		withCaller(t, func(caller *byHand) {
			last := failsAfter(caller, links)
			caller.tell(`run.retry {"id":"$r","keep_steps":true} => illegal_transition keep_steps`)

			caller.job(caller.must("a", "run.retry", "", `{"id":"`+eventlog.RunOfItem(last.id)+`"}`)).returns("42")
			rerun := caller.rerunWithSteps()
			if rerun.callsMail(eventlog.StepCall) != nil {
				t.Error("the call has started again")
			}
			rerun.wantSteps(`[{"result":42}]`)
		})
	}
}

// failsInASuccessor lets the run fail after the successor of its call has failed.
func (r *byHand) failsInASuccessor() {
	r.t.Helper()
	call := r.callsMail(eventlog.StepCall)
	call.replacesItself(call.id).raises()
	r.raises()
}

func TestABulkRestartLeavesASuccessorToItsCaller(t *testing.T) {
	withCaller(t, func(caller *byHand) {
		caller.failsInASuccessor()

		caller.tellAll(`
			run.retry_many {"function":"mail","dry_run":true} => {"matched":1}
			run.retry_many {"status":"Failed","keep_steps":true,"dry_run":true} => {"matched":2}
			run.retry_many {"status":"Failed","restart":true} => {"retried":1,"called":1}
			run.retry_many {"status":"Failed","keep_steps":true} => {"retried":0,"called":1}`)
	})
}

func TestABackfillLeavesOutATimeThatNeedsTheRerunOfASuccessor(t *testing.T) {
	withDueRun(t, func(caller *byHand) {
		caller.tell(createMailTask)
		caller.failsInASuccessor()

		caller.wantPart("a", "trigger.backfill", `{"id":"t","from":"2000-01-01","dry_run":true}`, `"reason":"the call `)
		caller.tell(`trigger.backfill {"id":"t","from":"1999-12-31"} => {"left_out":1}`)
	})
}

func TestABackfillRepeatsNoFinishedLinkOrMemberUnasked(t *testing.T) {
	for _, isChain := range []bool{true, false} {
		withScheduledTask(t, func(r *byHand, first string) {
			part := r.job(r.handsOn(first, isChain))
			part.replacesItself(first).raises()

			r.tellAll(`
				trigger.backfill {"id":"t","from":"2000-01-01T01:00:00Z"} => {"count":0,"left_out":1}
				trigger.backfill {"id":"t","from":"2000-01-01","missing":true} => conflict ignore_other_runs
				trigger.backfill {"id":"t","from":"2000-01-01T01:00:00Z","restart":true} => {"count":1}`)
		})
	}
}

func TestNothingWaitsForASuccessorFromBeforeAnUpgrade(t *testing.T) {
	withCaller(t, func(caller *byHand) {
		call := caller.callsMail(eventlog.StepCall)
		call.claim()

		caller.eventLevel.Store(eventlog.LevelSafeDefaults - 1)
		call.sendsSuccessor(call.id, false)
		caller.eventLevel.Store(eventlog.LevelSafeDefaults)
		call.sendsSuccessor(call.id, false)

		call.completes(`"IGNORED"`)
		caller.wantSteps(`[{"result":"IGNORED"}]`)
	})
}
