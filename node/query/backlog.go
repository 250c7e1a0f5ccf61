package query

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Backlog answers run.backlog. It reads the due index, since only that has the pools of jobs.
func (rd *Reader) Backlog(ctx context.Context, by Caller, _ api.ReadInput) (api.Backlog, error) {
	pools, err := rd.poolsOfTasks(ctx, by)
	if err != nil {
		return api.Backlog{}, err
	}

	backlog := api.Backlog{Pools: map[string]int{}}
	err = rd.query(ctx, by, func(v *snapshot) {
		for _, due := range v.DueBy(rd.scheduler.Live().Now()) {
			if v.isLate() {
				return
			}
			if pool, isTask := pools[due.Target]; isTask {
				backlog.Pools[cmp.Or(due.Pool, pool)]++
			}
		}
	})
	return backlog, err
}

// poolsOfTasks returns the pool of each task that the caller's token allows, by the id of its function.
func (rd *Reader) poolsOfTasks(ctx context.Context, by Caller) (map[string]string, error) {
	allowed, err := rd.allowedTargets(ctx, by)
	if err != nil {
		return nil, err
	}

	pools := map[string]string{}
	err = rd.Read(ctx, by, func(st *projection.State) {
		for _, r := range st.Records(eventlog.EntityFunction) {
			f := r.(*projection.Function)
			if f.IsTask() && (allowed == nil || allowed[f.ID]) {
				pools[f.ID] = f.Pool
			}
		}
	})
	return pools, err
}
