package record

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// EventWork names the work of a job that has ended. The job must be whole, not an entry of an index.
func EventWork(job *projection.Job, state *projection.State) api.EventWork {
	function, _ := Target(state, job.Target)
	w := api.EventWork{
		Function: function.Name, FunctionID: function.ID, CalledBy: job.Caller,
		Key: encrypted.MaskString(projection.FamilyOf(job.Live.Key)),
	}
	if w.Function == "" && w.FunctionID != "" {
		w.Function = state.Deletion(eventlog.EntityFunction, w.FunctionID).Name
	}

	w.Trigger, _ = TriggerOf(job, state)
	if t := state.Trigger(w.Trigger); t != nil {
		w.TriggerKey = t.Key
	}
	return w
}

// TriggerOf returns the id of the schedule whose work a job does, or "". A rerun or a successor does the work of its first
// run. inBackfill says that this first run is one of a backfill.
func TriggerOf(job *projection.Job, state *projection.State) (id string, inBackfill bool) {
	if job.HandsOn && job.Kind == projection.KindItem { // its successor says how the trigger's run has ended
		return "", false
	}

	first := job
	if job.RetryOf != "" || job.Kind == projection.KindItem && job.Original() != "" {
		first = cmp.Or(state.Run(state.Work(job).Runs[0].ID), job)
	}
	return cmp.Or(first.Trigger, job.Live.FirstTrigger), first.Backfill
}
