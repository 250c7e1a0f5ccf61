package service

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// waitFor lets the run begin an attempt that ends in a wait for signals.
func (r *byHand) waitFor(step string, signals ...string) {
	r.t.Helper()
	r.claim()
	r.steps++
	r.end(command.EndedWaiting, command.Reported{Wait: command.WaitRequest{Name: step, Kind: eventlog.StepWaitFor, Signals: signals}})
}

func TestASignalForAStepAnswersNoOtherWait(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		const click = `run.signal {"id":"$r","name":"approved","step":"manager"}`
		r.tell(click + ` => illegal_transition step`)
		r.waitFor("manager", "approved")
		r.tell(`run.signal {"id":"$r","name":"declined","step":"manager"} => illegal_transition name`)
		r.tell(click + ` => {"steps":[{"signal":"approved"}]}`)
		r.tell(click + ` => illegal_transition step`)
		r.waitFor("finance", "approved")
		r.tell(click + ` => illegal_transition step`)
		r.tell(`run.get {"id":"$r"} => {"waiting":{"step":"finance"},"signals":null}`)
	})
}
