package service

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// callsWage has the run call a new function twice, and returns the calls.
func (r *byHand) callsWage() []*byHand {
	r.heartbeat()
	r.tell(`function.create {"name":"wage","code":"pass"}`)
	r.claim()
	r.call("wage", 2, "{}")
	return r.called()
}

func TestTheWorkOfAReplacedCalleeIsADoubt(t *testing.T) {
	const (
		deletion    = `function.delete {"id":"wage"}`
		otherCallee = `function.update {"id":"hello","code":"call('salary')"}`
		sameCallee  = `function.update {"id":"hello","code":"call('wage')"}`
		fixedCallee = `function.update {"id":"wage","code":"fixed"}`
	)
	completes := func(call *byHand) { call.returns("1") }

	for name, c := range map[string]struct {
		call       func(*byHand)
		change     string
		isDoubtful bool
	}{
		"steps of a deleted callee":              {(*byHand).finishesAStep, deletion, true},
		"steps of a callee that is not named":    {(*byHand).finishesAStep, otherCallee, true},
		"a result of a callee that is not named": {completes, otherCallee, true},
		"a callee that has done nothing":         {(*byHand).raises, otherCallee, false},
		"new code with the same callee":          {completes, sameCallee, false},
		"old code that computes the name":        {completes, fixedCallee, false},
	} {
		t.Run(name, func(t *testing.T) {
			withDueRun(t, func(r *byHand) {
				calls := r.callsWage()
				c.call(calls[0])
				calls[1].raises()
				r.raises()

				time.Sleep(time.Second)
				r.tell(c.change)

				if !c.isDoubtful {
					r.tell(backfillMissing + ` => {"count":1}`)
					return
				}

				r.tell(rerunAsAdvised + ` => ={"matched":0,"doubtful":1}`)
				r.tell(backfillMissing + ` => conflict ignore_other_runs`)
				r.tell(backfillConfirmed + ` => {"count":1}`)
			})
		})
	}
}

func TestAPrunedCallLeavesADoubt(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		calls := r.callsWage()
		calls[0].claim()
		calls[0].raise(eventlog.Error{Type: "Timeout"})

		r.mark()
		calls[1].raises()
		r.raises()
		r.cut()

		r.tell(rerunAsAdvised + ` => ={"matched":0,"doubts":[{"run":"$r"}]}`)
	})
}
