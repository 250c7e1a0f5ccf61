package command

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

func TestATaskNamesTheResultInItsSignature(t *testing.T) {
	for parameters, want := range map[string]bool{"size=(1, 2), result=None": true, "name, **event": false} {
		spec := eventlog.FunctionSpec{Version: 1, Task: eventlog.Task{Name: "t", Signature: parameters}}
		created := BySystem(1).event(eventlog.EntityFunction, "fun_1", 1, &eventlog.FunctionCreated{Name: "t", FunctionSpec: spec})

		fork := projection.NewState().Fork()
		fork.Evolve(&created)

		if got := namesResult(fork.State(), "fun_1"); got != want {
			t.Errorf("%s: got %t, want %t", parameters, got, want)
		}
	}
}
