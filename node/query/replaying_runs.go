package query

import (
	"context"

	"github.com/belfryhq/belfry/projection"
)

// ReplayingRuns counts the unfinished runs of a task that have steps, and returns the ids of the oldest ones.
// They replay these steps in the code that their next executor has.
func (rd *Reader) ReplayingRuns(ctx context.Context, by Caller, task string, idsMax int) (ids []string, count int, err error) {
	runs := selection{runs: true, target: task}.only(open()...).that(func(e *projection.Entry) bool { return e.Pinned != 0 })

	err = rd.query(ctx, by, func(v *snapshot) {
		for _, e := range v.oldestFirst(runs) {
			count++
			if len(ids) < idsMax {
				ids = append(ids, e.RunID())
			}
		}
	})
	return ids, count, err
}
