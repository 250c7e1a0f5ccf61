package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
)

// retry repeats a run that has ended, as a run of its own.
func (h *runs) retry(ctx context.Context, r *request, in api.Call) (any, error) {
	if in.ID == "" {
		return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id of the run to repeat")
	}
	job, err := h.reader.JobOfRun(ctx, r.caller(), in.ID)
	if err != nil {
		return nil, err
	}
	c, err := command.NewRetry(h.changer.by(r), in, &job, h.changer.newRunID(job.ID))
	if err == nil && in.KeepSteps {
		err = h.keepSteps(ctx, &c, &job)
	}
	if err != nil {
		return nil, err
	}
	return h.changer.startRun(ctx, r, c, c.Run)
}

// errRepeated is the error if a run is to be repeated once, and another run repeats it already. It names the latest one.
func errRepeated(ctx context.Context, rd *query.Reader, r *request, of string) error {
	run, err := rd.LatestRetry(ctx, r.caller(), of)
	if err != nil {
		return err
	}
	return api.Errorf(api.Conflict, "once", "%s has run it again already, and %s is %s: to run it once more all the same, leave once out", run.CreatedBy, run.ID, run.Status)
}
