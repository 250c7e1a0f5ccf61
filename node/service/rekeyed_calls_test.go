package service

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// startSecretCalls calls hello twice with a secret, and returns the runs that start by the index of their call.
func (r *byHand) startSecretCalls() map[int]*byHand {
	r.t.Helper()
	asked := wire.Wait{Name: "each", Kind: "call_each", Function: "hello"}
	for n := range 2 {
		asked.Calls = append(asked.Calls, wire.Call{Data: fmt.Appendf(nil, `{"key":%q,"n":%d}`, apiKey, n)})
	}

	r.claim()
	if err := r.leader.cfg.Scheduler.Intake(nil).Calls(r.id, &asked); err != nil {
		r.t.Fatal(err)
	}

	wait := command.WaitRequest{Name: asked.Name, Kind: eventlog.StepCallEach, Calls: eventlog.Calls{Function: eventlog.Ref{Name: "hello"}}}
	for _, call := range asked.Calls {
		wait.Calls.List = append(wait.Calls.List, eventlog.Call{Data: call.Data})
	}
	r.end(command.EndedWaiting, command.Reported{Wait: wait})
	shortPause()

	runs := map[int]*byHand{}
	r.look(func(st *projection.State) {
		for _, job := range st.CalledBy(r.id) {
			runs[job.Live.CalledBy.Index] = &byHand{testCluster: r.testCluster, id: job.ID}
		}
	})
	return runs
}

// failAmongSecretCalls lets the first call complete, and the second fail after a step.
func (r *byHand) failAmongSecretCalls() {
	calls := r.startSecretCalls()
	calls[0].returns("1")

	calls[1].claim()
	_ = calls[1].store(10)
	calls[1].fail()
	calls[1].raises()
	r.raises()
}

func (r *byHand) wantSecretCallsKept() {
	r.t.Helper()
	calls := r.rerunWithSteps().startSecretCalls()
	if len(calls) != 1 || calls[1] == nil {
		r.t.Fatalf("the rerun has started the calls %v, want only the second", calls)
	}
	calls[1].wantSteps(`[{"name":"1","status":"Completed"}]`)
}

func TestARerunKeepsItsCallsAfterARekey(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		writeKeys := func(keys string) {
			r.writeSecretsKey("a", keys)
			r.writeSecretsKey("b", keys)
		}

		old := secretkey.NewText()
		writeKeys(old)
		r.wantSecretSet("a", apiKey, "")
		r.failAmongSecretCalls()

		writeKeys(secretkey.NewText() + old)
		r.rekeyFrom("")
		r.wantSecretCallsKept()
	})
}

func TestARerunKeepsTheCallsFromBeforeTheirValueWasASecret(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.failAmongSecretCalls()

		r.wantSecretSet("a", apiKey, "")
		r.wantSecretCallsKept()
	})
}
