package service

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func (r *byHand) journalSteps() (steps []eventlog.RunStep) {
	r.look(func(st *projection.State) { steps = st.Journal(st.Job(r.id)).Steps })
	return steps
}

func TestKeptStepsAreComparedAlsoWithOtherCodeOrData(t *testing.T) {
	order := eventlog.RunStep{Name: "order", Kind: eventlog.StepWork, Fingerprint: 7, Checksums: eventlog.Checksums{"1": 9}}

	for name, test := range map[string]struct{ update, data string }{
		"other code": {update: `"code":"def execute(current_user): return 2"`},
		"other data": {update: `"description":"new"`, data: `,"data":{"a":1}`},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.claim()
				r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "KeyError"}, Done: []eventlog.RunStep{order}})

				r.must("a", "function.update", "", `{"id":"hello",`+test.update+`}`)
				r.id = r.must("a", "run.retry", "", `{"id":"`+r.id+`","keep_steps":true`+test.data+`}`)

				steps := r.journalSteps()
				if len(steps) != 1 || steps[0].Fingerprint != order.Fingerprint || !maps.Equal(steps[0].Checksums, order.Checksums) {
					t.Errorf("the rerun keeps %+v, want %+v", steps, order)
				}
				r.tell(`run.get {"id":"$r"} => {"steps":[{"checksums":null}]}`)
			})
		})
	}
}

func TestTheChecksumsOfARunHaveALimit(t *testing.T) {
	var done []eventlog.RunStep
	for n := range 5 {
		large := eventlog.Checksums{strings.Repeat("x", 15<<10): 1}
		done = append(done, eventlog.RunStep{Name: fmt.Sprint(n), Kind: eventlog.StepWork, Checksums: large})
	}

	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.end(command.EndedCompleted, command.Reported{Done: done})

		steps := r.journalSteps()
		if len(steps) != len(done) || steps[3].Checksums == nil || steps[4].Checksums != nil {
			t.Errorf("the run has %d steps, want 5, of which only the last is without checksums", len(steps))
		}
	})
}

func TestAStepKeepsNoChecksumsDuringAnUpgrade(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.eventLevel.Store(eventlog.LevelSafeDefaults - 1)
		r.claim()
		r.end(command.EndedCompleted, command.Reported{
			Done: []eventlog.RunStep{{Name: "order", Kind: eventlog.StepWork, Checksums: eventlog.Checksums{"1": 9}}},
		})

		steps := r.journalSteps()
		if len(steps) != 1 || steps[0].Checksums != nil {
			t.Errorf("the run has %+v, want one step without checksums", steps)
		}
	})
}
