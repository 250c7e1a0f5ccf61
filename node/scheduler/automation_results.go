package scheduler

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// readLargeResults gives their results to the steps whose calls are rows, the latest first. A step that does not fit keeps
// none. Call it outside of the loop.
func (t *attempts) readLargeResults(job *projection.Job, steps []eventlog.RunStep) {
	room := api.EachBytesMax
	for n := range slices.Backward(steps) {
		step := &steps[n]
		if step.FanOut.Calls > 0 {
			t.readResults(job, step, room)
			room -= len(step.Result)
		}
	}
}

// readResults leaves the step as it is unless all results are there, and fit room, in bytes.
func (t *attempts) readResults(job *projection.Job, step *eventlog.RunStep, room int) {
	var masks eventlog.Masks
	results := make([]jsontext.Value, step.FanOut.Calls)

	for n := range results {
		var row eventlog.CallRow
		_, err := t.decider.look(func(state *projection.State) { row = state.CallRow(job, step.FanOut.First+n) })

		room -= len(row.Result)
		if err != nil || room < 0 || row.Result == nil && row.Failure == nil {
			return
		}

		results[n] = row.Result // that of a failed call becomes null
		masks = append(masks, row.Masks.InList(n)...)
	}

	step.Result, _ = json.Marshal(results) // they were read from JSON
	step.Masks = masks
}
