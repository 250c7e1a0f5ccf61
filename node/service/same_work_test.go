package service

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/setting"
)

// rerun reruns a run without its steps, a moment later, even if that repeats work.
func (r *byHand) rerun() *byHand {
	r.t.Helper()
	time.Sleep(time.Second)
	return &byHand{testCluster: r.testCluster, id: r.must("a", "run.retry", "", `{"id":"`+r.id+`","repeat":true}`)}
}

// repeatWithSteps is rerunWithSteps for a run that has a rerun already.
func (r *byHand) repeatWithSteps() *byHand {
	r.t.Helper()
	return &byHand{testCluster: r.testCluster, id: r.must("b", "run.retry", "", `{"id":"`+r.id+`","keep_steps":true,"repeat":true}`)}
}

func TestABulkRerunRerunsOneOfTwoSiblings(t *testing.T) {
	for _, filter := range []string{`"function":"hello"`, `"status":"Failed"`, `"status":"Failed","keep_steps":true`} {
		withRunByHand(t, func(r *byHand) {
			r.raises()
			first := r.rerun()
			second := r.rerun()
			first.raises()

			bulk := `run.retry_many {` + filter + `} => `
			r.tell(bulk + `={"matched":0}`)

			second.raises()
			r.tell(`run.count {"unresolved":true} => {"count":1}`)
			r.tell(bulk + `{"matched":1,"retried":1,"repeated":2}`)
			r.tell(bulk + `={"matched":0}`)

			third := &byHand{testCluster: r.testCluster, id: r.listRuns("a", `"retry_of":"`+second.id+`"`)[0].ID}
			third.returns("1")
			r.tell(bulk + `={"matched":0}`)
			r.tell(`run.count {"unresolved":true} => {"count":0}`)
		})
	}
}

func TestABulkRerunChecksMoreSiblingsThanItsSelectionDoes(t *testing.T) {
	setting.Long(t)
	withRunByHand(t, func(r *byHand) {
		for range 260 {
			original := r.startBy("function.run", `{"id":"hello"}`)
			original.failForGood()
			for range 2 {
				r.startBy("run.retry", `{"id":"`+original.id+`","repeat":true}`).failForGood()
			}
		}

		r.tell(`run.retry_many {"status":"Failed"} => {"retried":260}`)
	})
}

func TestAFailedRerunStaysBesideOtherWork(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.raises()
		r.rerun().returns("1")
		failed := r.rerun()
		failed.raises()

		r.rerun().tell(`run.cancel {"id":"$r"}`)
		r.startBy("run.retry", `{"id":"`+r.id+`","data":{"other":1},"repeat":true}`).succeed()
		r.startBy("run.retry", `{"id":"`+r.id+`","try":true,"repeat":true}`).failForGood()

		failed.tell(`run.list {"unresolved":true} => {"records":[{"id":"$r"}]}`)
		r.tell(`run.retry_many {"function":"hello","repeat":true} => {"retried":1}`)
	})
}

func TestACallThatItsCallerMadeAgainIsNotOfferedForARerun(t *testing.T) {
	for name, rerun := range map[string]func(*byHand) *byHand{"with steps": (*byHand).rerunWithSteps, "without": (*byHand).rerun} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				var old *byHand
				r.failsInACall(func(middle *byHand) { old = middle.failsInACall((*byHand).raises) })
				alone := old.rerun()
				alone.raises()
				time.Sleep(time.Second)

				wantRefusals := func() {
					for _, run := range []*byHand{alone, old} {
						run.tell(`run.retry {"id":"$r","keep_steps":true,"repeat":true} => illegal_transition keep_steps`)
						run.tell(`run.retry {"id":"$r","once":true} => conflict once`)
						run.tell(`run.retry_many {"ids":["$r"]} => ={"matched":0}`)
					}
				}

				again := rerun(r).startCalls("one", "a", "a")['a'].startCalls("one", "a", "a")['a']
				wantRefusals()
				again.returns("1")
				wantRefusals()

				r.tell(`run.list {"unresolved":true} => {"records":[{"id":"$r"}]}`)
				alone.tell(`run.count {"retry_of":"$r"} => {"count":0}`)
				old.tell(`run.retry {"id":"$r","repeat":true} => {"status":"Queued"}`)
			})
		})
	}
}

func TestTheRerunOfASiblingsCallCounts(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failsInACall((*byHand).raises)
		call := r.rerunWithSteps().failsInACall((*byHand).raises)
		second := r.repeatWithSteps()
		second.raises()
		call.rerun().returns("1")

		second.rerunWithSteps().startCalls("one", "a", "")
	})
}

func TestTheRerunOfAPrunedCallIsLeftToItsCaller(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		call := r.startCalls("one", "a", "a")['a']
		call.raises()
		alone := call.rerun()
		r.mark()
		alone.raises()
		r.raises()
		r.cut()

		r.tell(`run.retry_many {"function":"hello","repeat":true} => {"retried":1,"called":1}`)
	})
}

func TestACalledRunKeepsTheResultOfARerunThatIsPrunedLater(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failsInACall(func(middle *byHand) { middle.failsInACall((*byHand).raises).rerun().returns("1") })
		middle := r.rerunWithSteps().startCalls("one", "a", "a")['a']
		r.mark()
		r.cut()

		middle.startCalls("one", "a", "")
		middle.wantSteps(`[{"result":1}]`)
	})
}

func TestKeepStepsIsRefusedIfTheRerunOfACallIsPruned(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		middle := r.failsInACall(func(middle *byHand) {
			calls := middle.startCalls("each", "ab", "ab")
			calls['a'].raises()
			calls['a'].rerun().returns("1")
			r.mark()
			calls['b'].returns("2")
			middle.raises()
		})
		r.cut()

		middle.tell(`run.retry {"id":"$r","keep_steps":true} => not_found keep_steps`)
		r.rerunWithSteps().startCalls("one", "a", "")
	})
}
