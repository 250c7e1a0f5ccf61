package service

import (
	"encoding/json/jsontext"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

func (r *byHand) completeRun() {
	r.t.Helper()
	r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("1")})
}

func TestKeepStepsStartsNoRunThatHasNothingToDo(t *testing.T) {
	for name, before := range map[string]func(*byHand){
		"no step has failed":             func(*byHand) {},
		"the code has handled a failure": func(r *byHand) { r.fail(); r.claim() },
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.claim()
				before(r)
				_ = r.store(1)
				r.completeRun()
				r.tell(`run.retry {"id":"$r","keep_steps":true,"repeat":true} => illegal_transition keep_steps`)
				r.tell(`run.retry_many {"status":"Completed","keep_steps":true,"repeat":true} => ={"matched":0,"retried":0,"done":1}`)
				r.tell(`run.retry {"id":"$r","keep_steps":true,"data":{"more":true},"repeat":true} => {"status":"Queued"}`)
				r.tell(`run.cancel_many {"function":"hello"}`)
				r.tell(`function.update {"id":"hello","code":"pass # mended"}`)
				r.tell(`run.retry {"id":"$r","keep_steps":true,"repeat":true} => {"status":"Queued"}`)
			})
		})
	}
}

func TestKeepStepsRepeatsTheLastFailureOfACompletedRun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.fail()
		r.claim()
		r.completeRun()
		r.tell(`run.retry {"id":"$r","keep_steps":true,"repeat":true} => {"status":"Queued","steps":null}`)
	})
}

func TestNewCodeSaysHowManyWaitingRunsKeepTheOld(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.withKey("ann")
		_ = r.store(1)
		r.sleep()
		r.tell(`function.update {"id":"hello","description":"greets"} => {"note":null}`)
		r.tell(`function.update {"id":"hello","code":"pass # 2"} => {"note":"1 waiting run keeps the old code…"}`)
		r.tell(`run.cancel {"key":"ann"} => {"has_steps":true}`)
		r.tell(`run.retry {"key":"ann","keep_steps":true} => {"key":"ann","function_version":null,"steps":[{"name":"1"}]}`)
		r.tell(`function.update {"id":"hello","code":"pass # 3"} => {"note":null}`)
	})
}

func TestNewStepsSayHowManyWaitingRunsKeepTheOld(t *testing.T) {
	tell(t, map[string]story{"two runs wait": `
		automation.create {"name":"a","steps":[{"name":"w","wait":{"for":"1d"}}]} => {"note":null}
		automation.run {"id":"a"}
		automation.run {"id":"a"}
		wait 2s
		automation.update {"id":"a","steps":[{"name":"w","wait":{"for":"2d"}}]} => {"note":"2 waiting runs keep the old code…"}`})
}

func TestARepetitionHasTheKeyOfARunThatFailedBeforeItsSteps(t *testing.T) {
	for _, retry := range []string{`run.retry {"key":"ann"}`, `run.retry {"key":"ann","keep_steps":true}`, `run.retry_many {"status":"Failed"}`} {
		withRunByHand(t, func(r *byHand) {
			r.withKey("ann")
			r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "KeyError"}})
			r.tell(`run.failures {} => {"failures":[{"has_steps":null}]}`)
			r.tell(`function.update {"id":"hello","code":"import valstorm\ndef execute(u, **d): valstorm.sleep(1)"}`)
			r.tell(`run.failures {} => {"failures":[{"has_steps":true}]}`)
			r.tell(retry)
			r.tell(`run.get {"key":"ann"} => {"status":"Queued","retry_of":"$r"}`)
			r.tell(`run.retry {"id":"$r","repeat":true} => {"key":null}`)
		})
	}
}
