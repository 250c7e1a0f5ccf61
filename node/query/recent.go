package query

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Recent answers run.recent with the newest runs of some triggers.
func (rd *Reader) Recent(ctx context.Context, by Caller, in api.Recent) (any, error) {
	limit, err := limitOf("limit", in.Limit, api.RecentDefault, api.RecentMax)
	switch {
	case err != nil:
		return nil, err
	case len(in.Triggers) == 0:
		return nil, api.Errorf(api.Invalid, "triggers", "triggers is missing: give the ids of 1 to %d schedules", api.RecentTriggersMax)
	case len(in.Triggers) > api.RecentTriggersMax:
		return nil, api.Errorf(api.Invalid, "triggers", "these are %d schedules: give at most %d in a request", len(in.Triggers), api.RecentTriggersMax)
	}
	var unknown string
	var refusal error
	if err := rd.Read(ctx, by, func(st *projection.State) {
		unknown = "" // a view may be called again
		refusal = nil
		for _, id := range in.Triggers {
			if st.Trigger(id) == nil && st.Deletion(eventlog.EntityTrigger, id).Seq == 0 {
				unknown = id
			}
			refusal = cmp.Or(refusal, by.Scope.CheckProject(st, st.Find(eventlog.EntityTrigger, id)))
		}
	}); err != nil || refusal != nil {
		return nil, cmp.Or(err, refusal)
	}
	if unknown != "" {
		return nil, api.Errorf(api.NotFound, "triggers", "there is no schedule with the id %q: see trigger.list", unknown)
	}
	answer := api.RecentRuns{Recent: map[string][]api.LastRun{}}
	err = rd.query(ctx, by, func(v *snapshot) {
		for _, id := range in.Triggers {
			runs := []api.LastRun{}
			for e := range v.Scan(projection.Range{Order: projection.RunsByStart, Scope: projection.OfTrigger(id)}) {
				if v.begins.Ended(&e.Job) || e.FailedFor != "" {
					continue
				}

				runs = append(runs, api.LastRun{ID: e.ID, Status: api.Status(v.outcome(e).String()), ScheduledFor: e.RunDateTime})
				if len(runs) == limit {
					break
				}
			}
			if answer.Recent[id] = runs; len(runs) < limit {
				answer.HistorySince = v.begins.shortens(0)
			}
		}
	})
	return answer, err
}
