package query

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// readWork is Read for a view of the item or the run with an id. It also fails if the caller's token is for other functions.
func (rd *Reader) readWork(ctx context.Context, by Caller, id string, view scheduler.View) error {
	if by.Functions == nil {
		return rd.Read(ctx, by, view)
	}

	var refusal error
	err := rd.Read(ctx, by, func(st *projection.State) {
		refusal = access.CheckWork(st, by.Functions, st.JobOf(id))
		if refusal == nil {
			view(st)
		}
	})
	return cmp.Or(err, refusal)
}

// allowedTargets returns the ids of the functions of the caller's token, or nil if it allows all work.
func (rd *Reader) allowedTargets(ctx context.Context, by Caller) (map[string]bool, error) {
	if by.Functions == nil {
		return nil, nil
	}

	allowed := map[string]bool{}
	err := rd.Read(ctx, by, func(st *projection.State) {
		for _, r := range st.Records(eventlog.EntityFunction) {
			f := r.(*projection.Function)
			allowed[f.ID] = access.CheckFunction(by.Functions, f.Name, st.TaskAliases(f)...) == nil
		}
	})
	return allowed, err
}
