package service

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestARerunNeedsAChoiceAboutFinishedSteps(t *testing.T) {
	for name, finishes := range map[string]func(*byHand){
		"a step": (*byHand).finishesAStep, "a scheduled item": (*byHand).schedulesAnItem, "a call": (*byHand).completesACall,
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				finishes(r)
				shortPause()

				r.tell(`run.retry {"id":"$r"} => conflict keep_steps`)
				r.tell(`run.retry {"id":"$r","keep_steps":true,"restart":true} => invalid restart`)
				r.tell(`run.retry {"id":"$r","restart":true} => {"status":"Queued","steps":null}`)
				r.tell(`run.retry {"id":"$r","restart":true} => conflict repeat`)
			})
		})
	}
}

func TestABulkRerunNeedsAChoiceAboutFinishedSteps(t *testing.T) {
	for _, choice := range []string{"keep_steps", "restart", "repeat"} {
		withRunByHand(t, func(r *byHand) {
			r.finishesAStep()

			r.tell(`run.retry_many {"function":"hello"} => conflict keep_steps`)
			r.tell(`run.retry_many {"function":"hello","skip_doubtful":true} => ={"matched":0,"doubtful":1}`)
			r.tell(`run.retry_many {"function":"hello","` + choice + `":true} => {"retried":1}`)
		})
	}
}

func TestOnlyRepeatRerunsWorkThatIsDone(t *testing.T) {
	returnsNoJSON := func(r *byHand) {
		r.claim()
		r.raise(eventlog.Error{Type: "ResultNotJSON"})
	}

	for name, c := range map[string]struct {
		does func(*byHand)
		bulk string
	}{
		"it has completed":      {func(r *byHand) { r.returns("1") }, `{"status":"Completed"} => conflict repeat`},
		"its code had returned": {returnsNoJSON, `{"function":"hello"} => ={"matched":0,"doubtful":1}`},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				c.does(r)

				r.tell(`run.retry_many ` + c.bulk)
				r.tell(`run.retry {"id":"$r"} => conflict repeat`)
				r.tell(`run.retry {"id":"$r","keep_steps":true} => conflict repeat`)
				r.tell(`run.retry {"id":"$r","restart":true} => conflict repeat`)
				r.tell(`run.retry {"id":"$r","once":true,"repeat":true} => invalid once`)
				r.tell(`run.retry {"id":"$r","repeat":true} => {"status":"Queued"}`)
			})
		})
	}
}

func TestASingleRerunOnlyWarnsOfWorkThatMayBeDone(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.raise(eventlog.Error{Type: "Timeout"})

		r.tell(`run.retry_many {"function":"hello"} => ={"matched":0,"doubts":[{"run":"$r"}]}`)
		r.tell(`run.retry {"id":"$r"} => {"note":"this rerun may do work again…"}`)
	})
}

func TestTheRefusalOfACompletedLinkNamesTheRestOfItsChain(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		const data = `{"_celery":{"canvas":{"chain":[{"task":"shop.mail"},{"task":"shop.ship"}]}}}`
		link := r.startBy("function.run", `{"id":"hello","data":`+data+`}`)
		link.succeed()

		_, err := r.ask("a", "run.retry", "", `{"id":"`+link.id+`"}`)
		if err == nil || !strings.Contains(err.Error(), "also sends shop.ship, shop.mail") {
			t.Errorf("got %v, want a refusal that names both links", err)
		}
	})
}

func TestARerunChangesItsUserOnlyOnRequest(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.raises()
		r.tellAll(`
			user.create {"id":"ed"}
			user.create {"id":"olga"}
			user.set_role {"id":"olga","role":"operator"}
			ed:run.retry {"id":"$r"} => forbidden run_as
			ed:run.retry_many {"function":"hello"} => forbidden run_as
			ed:run.retry {"id":"$r","run_as":"admin"} => forbidden run_as
			ed:run.retry {"id":"$r","run_as":"olga"} => forbidden run_as
			ed:run.retry_many {"function":"hello","run_as":"olga"} => forbidden run_as
			ed:run.retry {"id":"$r","run_as":"nobody"} => not_found run_as
			olga:run.retry {"id":"$r","run_as":"olga"} => forbidden run_as
			function.run {"id":"hello","run_as":"ed"} => invalid run_as
			ed:run.retry {"id":"$r","run_as":"ed"} => {"running_user":{"id":"ed"}}
			olga:run.retry {"id":"$r","repeat":true} => {"running_user":{"id":"admin"}}`)
	})
}

func TestARerunKeepsNoApprovalForOtherData(t *testing.T) {
	approve := func(r *byHand) {
		r.waitForUsers("manager", "ada")
		r.tell(`ada:run.signal {"id":"$r","name":"yes"}`)
	}

	for name, approves := range map[string]func(*byHand){
		"its own": approve,
		"that of a call": func(r *byHand) {
			call := r.startCalls("one", "a", "a")['a']
			approve(call)
			call.returns("1")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withApprovers(t, func(r *byHand) {
				approves(r)
				r.raises()
				r.tell(`run.retry {"id":"$r","keep_steps":true,"data":{"amount":8000}} => conflict data`)

				rerun := r.rerunWithSteps()
				rerun.raises()
				rerun.tell(`run.retry {"id":"$r","keep_steps":true,"data":{"amount":8000}} => conflict data`)
				rerun.tell(`run.retry {"id":"$r","restart":true,"data":{"amount":8000}} => {"steps":null}`)
			})
		})
	}
}

func TestARerunKeepsAWaitWithoutApproversForOtherData(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.waitFor("reply", "yes")
		r.tell(`run.signal {"id":"$r","name":"yes"}`)
		r.raises()

		r.tell(`run.retry {"id":"$r","keep_steps":true,"data":{"to":"ann"}} => {"steps":[{"name":"reply"}]}`)
	})
}

func TestASuperuserRerunsWorkAsAThirdUser(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.raises()

		r.tellAll(`
			user.create {"id":"eve"}
			run.retry {"id":"$r","run_as":"eve"} => {"running_user":{"id":"eve"}}`)
	})
}
