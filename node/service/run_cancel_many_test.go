package service

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestCancelingManyRuns(t *testing.T) {
	const given = `
		function.run {"id":"hello","key":"cust/1/drip"} => {"id":"$run"}
		item.create {"name":"mail","key":"cust/1/mail",` + inAnHour + `} => {"id":"$item"}
		function.run {"id":"hello","key":"cust/2/drip"} => {"id":"$other"}
		wait 1s`
	tell(t, map[string]story{
		"it cancels runs, and items that have not begun": given + `
			run.cancel_many {"key":"cust/1/*","dry_run":true} => ={"matched":2,"canceled":0}
			bob:run.cancel_many {"key":"cust/1/*","reason":"gone"} => {"matched":2,"canceled":2}
			run.get {"id":"$run"} => {"status":"Canceled","canceled_by":"bob","cancel_reason":"gone"}
			item.get {"id":"$item"} => {"status":"Canceled"}
			run.get {"id":"$other"} => {"status":"Queued"}
			run.cancel_many {"key":"cust/1/*"} => ={"matched":0,"canceled":0}`,
		"a repetition spares what came later": given + `
			run.cancel_many#c {"key":"cust/1/*"} => {"matched":2,"canceled":2}
			wait 1s
			function.run {"id":"hello","key":"cust/1/drip"}
			run.cancel_many#c {"key":"cust/1/*"} => ={"matched":2,"canceled":2}`,
		"times bound the creation of an item": given + `
			item.create {"name":"new",` + inAnHour + `}
			run.cancel_many {"until":"2000-01-01T00:00:01Z","dry_run":true} => ={"matched":3}
			run.cancel_many {"since":"2000-01-01T00:00:01Z","dry_run":true} => ={"matched":1}`,
		"wrong requests store nothing": given + `
			run.cancel_many {"reason":"all"} => invalid
			run.cancel_many {"status":"Failed"} => invalid status
			run.cancel_many {"status":"gone"} => invalid status
			run.cancel_many {"key":"cust/*","limit":1} => invalid limit
			run.cancel_many {"key":"cust/*","reason":"a\nb"} => invalid reason
			run.cancel_many {"function":"none"} => not_found function
			nobody:run.cancel_many {"key":"cust/*"} => unknown_user`,
		"a cancel of many items says how many runs it has left": given + `
			item.cancel_many {"key":"cust/1/*"} => {"matched":1,"canceled":1,"left":1}
			item.cancel_many {"key":"cust/3/*"} => ={"matched":0,"left":null}`,
	})
}

// The executor of the test never answers, so its attempt ends when it counts as lost.
func TestCancelingManyRunsStopsThoseThatAreProcessing(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.withKey("k")
		r.elect("b") // it takes the attempt over
		time.Sleep(wire.LostAfter - time.Second)
		go func() {
			time.Sleep(time.Second / 2)
			r.schedule("k")
		}()
		r.tell(`run.cancel_many {"key":"k","reason":"gone"} => {"matched":2,"canceled":2}`)
		r.tell(`run.get {"id":"$r"} => {"status":"Canceled","canceled_by":"admin","cancel_reason":"gone"}`)
	})
}

func TestACancelThatHasStoppedItsRunIsNotRefusedForADeletedCaller(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.must("a", "user.create", "", `{"id":"olga","name":"Olga"}`)
		r.must("a", "user.set_role", "", `{"id":"olga","role":"operator"}`)
		r.claim()
		r.elect("b") // it takes the attempt over
		time.Sleep(wire.LostAfter - time.Second)

		go func() {
			time.Sleep(time.Second / 2)
			r.must("b", "user.delete", "", `{"id":"olga"}`)
		}()

		_, _, err := r.nodes["a"].Ask(r.t.Context(), "run.cancel", "olga", "", []byte(`{"id":"`+r.id+`"}`))
		if !api.Is(err, api.Timeout) {
			r.t.Errorf("the error is %v, want timeout", err)
		}
		r.tell(`run.get {"id":"$r"} => {"status":"Canceled"}`)
	})
}

func TestCancelingManyRunsSparesTheNextRunOfABackfill(t *testing.T) {
	withBank(t, func(t *testing.T, c *testCluster) {
		c.must("a", "trigger.backfill", "", `{"id":"report","from":"1999-01-01"}`)
		for range 2 { // the second one repeats the request
			shortPause()
			if answer, err := c.ask("a", "run.cancel_many", "once", `{"trigger":"report"}`); !strings.Contains(string(answer), `"matched":1,"canceled":1`) {
				t.Errorf("the answer is %s, %v; want one canceled run", answer, err)
			}
		}
	})
}

func TestTheJudgeAcceptsACancelOfRunsInSeveralCommits(t *testing.T) {
	setting.Long(t)
	withBank(t, func(_ *testing.T, c *testCluster) {
		for range bulkChunk + 1 {
			c.must("a", "function.run", "", `{"id":"hello"}`)
		}
		c.must("a", "run.cancel_many", "once", `{"function":"hello"}`)
	})
}

func TestCancelManyByIDsAndWithoutItems(t *testing.T) {
	tell(t, map[string]story{"each narrows the selection": `item.create {"name":"later","function":"hello","after":"1h"}
		function.run {"id":"hello"} => {"id":"$a"}
		function.run {"id":"hello"}
		run.cancel_many {"runs_only":true} => invalid
		run.cancel_many {"ids":null,"runs_only":true} => invalid ids
		run.cancel_many {"ids":["later"]} => invalid ids
		run.cancel_many {"ids":[]} => ={"matched":0}
		run.cancel_many {"ids":["$a"]} => {"matched":1,"canceled":1}
		run.cancel_many {"function":"hello","runs_only":true} => {"matched":1,"canceled":1}
		item.get {"id":"later"} => {"status":"Queued"}`,
	})
}
