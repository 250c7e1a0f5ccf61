package query

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// readWork is Read for a view of the item, the run or the schedule with an id. It also fails if that is outside the caller's scope.
func (rd *Reader) readWork(ctx context.Context, by Caller, id string, view scheduler.View) error {
	if !by.Scope.IsLimited() {
		return rd.Read(ctx, by, view)
	}

	var refusal error
	err := rd.Read(ctx, by, func(st *projection.State) {
		refusal = cmp.Or(by.Scope.CheckJob(st, st.JobOf(id)), by.Scope.CheckSchedule(st, st.Trigger(id)))
		if refusal == nil {
			view(st)
		}
	})
	return cmp.Or(err, refusal)
}

// allowedTargets returns the functions and automations of the caller's scope, or nil if it allows all work.
func (rd *Reader) allowedTargets(ctx context.Context, by Caller) (allowed *access.Targets, err error) {
	if !by.Scope.IsLimited() {
		return nil, nil
	}

	err = rd.Read(ctx, by, func(st *projection.State) { allowed = by.Scope.Targets(st) })
	return allowed, err
}
