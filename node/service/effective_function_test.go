package service

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

func (r *byHand) wantEnv(want ...string) {
	r.t.Helper()

	var got []string
	r.look(func(st *projection.State) { got = st.EffectiveFunction(st.Job(r.id)).Env })
	if !slices.Equal(got, want) {
		r.t.Errorf("the run has the env %v, want %v", got, want)
	}
}

func TestAWaitingRunKeepsTheEnvOfItsVersion(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tellAll(`variable.set {"name":"DHL","value":"x"}
			function.update {"id":"hello","env":["DHL","BOTH","OLD_*"]}`)
		r.waitForUsers("w", "admin")
		r.tell(`function.update {"id":"hello","code":"new","env":["UPS","BOTH"]}`)

		r.mark()
		r.cut()
		r.start("c", memlog.Faults{})
		r.elect("c")

		r.wantEnv("UPS", "BOTH", "DHL?", "OLD_*")
		r.tellAll(`variable.delete {"name":"DHL"} => {"note":"unfinished runs of the function \"hello\" got DHL from an earlier version: set it again if they still need it"}
			variable.set {"name":"DHL","value":"x"}
			run.cancel {"id":"$r"}
			variable.delete {"name":"DHL"} => {"note":null}`)
	})
}

func TestADraftHasItsOwnSettings(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tellAll(`function.run_draft {"id":"hello","code":"x","settings":{"pool":"other"}} => invalid settings
			function.run_draft {"id":"hello","code":"x","settings":{"timeout":"9999h"}} => invalid settings.timeout
			function.run_draft {"id":"hello","code":"x","settings":{"env":["PATH"]}} => invalid settings.env`)

		draft := &byHand{testCluster: r.testCluster, id: r.must("a", "function.run_draft", "", `{"id":"hello","code":"x","settings":{"env":["NEW"]}}`)}
		r.mark()
		r.cut()

		draft.wantEnv("NEW")
		r.wantEnv()
	})
}
