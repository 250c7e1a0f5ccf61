package service

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func TestKeptStepsAreComparedOnlyWithTheSameCodeAndData(t *testing.T) {
	for name, test := range map[string]struct {
		update, data string
		want         int64
	}{
		"unchanged":  {update: `"description":"new"`, want: 7},
		"other code": {update: `"code":"def execute(current_user): return 2"`},
		"other data": {update: `"description":"new"`, data: `,"data":{"a":1}`},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.claim()
				r.end(command.EndedFailed, command.Reported{
					FunctionVersion: 1, Final: true, Error: eventlog.Error{Type: "ReplayDiffers"},
					Done: []eventlog.RunStep{{Name: "order", Kind: eventlog.StepWork, Fingerprint: 7}},
				})

				r.must("a", "function.update", "", `{"id":"hello",`+test.update+`}`)
				rerun := r.must("a", "run.retry", "", `{"id":"`+r.id+`","keep_steps":true`+test.data+`}`)

				r.look(func(st *projection.State) {
					steps := st.Journal(st.Job(rerun)).Steps
					if len(steps) != 1 || steps[0].Fingerprint != test.want {
						t.Errorf("the rerun keeps %+v, want one step with the fingerprint %d", steps, test.want)
					}
				})
			})
		})
	}
}
