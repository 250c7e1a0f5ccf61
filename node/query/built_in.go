package query

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// withoutBuiltIn leaves out the jobs of built-in tasks, unless they have failed.
func (rd *Reader) withoutBuiltIn(ctx context.Context, by Caller, s selection) (selection, error) {
	isBuiltIn := map[string]bool{}
	err := rd.Read(ctx, by, func(st *projection.State) {
		for _, r := range st.Records(eventlog.EntityFunction) {
			if title.IsBuiltIn(r.(*projection.Function)) {
				isBuiltIn[r.Header().ID] = true
			}
		}
	})
	if err != nil || len(isBuiltIn) == 0 {
		return s, err
	}

	return s.inGroups(func(g projection.Group) bool { return !isBuiltIn[g.Target] || g.Status == projection.Failed }), nil
}
