package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// retry repeats a run that has ended, as a run of its own.
func (h *runs) retry(ctx context.Context, r *request, in api.Call) (any, error) {
	if in.ID == "" {
		return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id of the run to repeat")
	}
	v, open, err := h.reader.findRun(ctx, r, in.ID)
	if err != nil {
		return nil, err
	}
	if v.job.Live == nil {
		if v.job, err = readEnded(ctx, h.log, v.job, open); err != nil {
			return nil, err
		}
	}
	c, err := command.NewRetry(h.changer.by(r), in, &v.job, h.changer.newRunID(v.job.ID))
	if err == nil && in.KeepSteps {
		err = keepSteps(ctx, h.log, &c, &v.job, open)
	}
	if err != nil {
		return nil, err
	}
	return h.changer.startRun(ctx, r, c, c.Run)
}

// errRepeated is the error if a run is to be repeated once, and another run repeats it already. It names the latest one.
func errRepeated(ctx context.Context, rd *reader, r *request, of string) error {
	latest := ""
	err := visit(ctx, rd, r, (*projection.State).ScanRuns, func(job *projection.Job) bool {
		if job.RetryOf == of {
			latest = job.RunID()
		}
		return latest == ""
	})
	if err != nil {
		return err
	}
	run, err := rd.run(ctx, r, latest)
	if err != nil {
		return err
	}
	return api.Errorf(api.Conflict, "once", "%s has run it again already, and %s is %s: to run it once more all the same, leave once out", run.CreatedBy, run.ID, run.Status)
}
