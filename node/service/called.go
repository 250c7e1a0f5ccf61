package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// showPlaces is the type of lister.show.
type showPlaces = func(context.Context, []projection.Cursor) ([]record.Record, error)

// withCalled adds to each run of a list how many runs it has called.
func (h *runs) withCalled(show showPlaces) showPlaces {
	return func(ctx context.Context, places []projection.Cursor) ([]record.Record, error) {
		records, err := show(ctx, places)
		if err != nil || len(places) == 0 {
			return records, err
		}
		callers := map[string]*api.Run{}
		for _, rec := range records {
			if run, ok := rec.(*api.Run); ok {
				callers[run.ID] = run
			}
		}
		oldest := places[len(places)-1].Time // a called run is never older than its caller
		return records, look(h.reader, (*projection.State).ScanRuns, projection.Cursor{}, func(job *projection.Job) bool {
			if caller := callers[job.Caller]; caller != nil {
				caller.Called.Runs++
				if job.Status == projection.Failed {
					caller.Called.Failed++
				}
			}
			return job.RunSince() >= oldest
		})
	}
}
