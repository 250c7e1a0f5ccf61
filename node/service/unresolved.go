package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// unresolved finds the runs since a time that have failed and still need attention: see is called for each, the newest
// first, with the state's lock. A failure is resolved
//   - when a run that repeats it, or a later run of the same trigger, has completed. A later run that has failed and is
//     resolved itself counts, too;
//   - when a run that repeats it has failed, because that one needs attention in its place;
//   - when somebody is done with it.
//
// Tries and runs of deleted functions need no attention. Nor does a run that a step has called: its caller handles the
// failure, or fails in its place. What ended after the commit upTo is ignored, unless that is 0, so that a bulk change
// finds the same runs until it is done.
func (h *failures) unresolved(ctx context.Context, r *request, since eventlog.Time, upTo uint64, see func(*projection.Job)) error {
	var done map[string]*projection.Resolutions
	if _, err := h.reader.read(ctx, r, func(st *projection.State) { done = resolutions(st) }); err != nil {
		return err
	}
	resolved, repeated := map[string]bool{}, map[string]bool{} // resolved has runs and triggers
	resolve := func(job *projection.Job) {
		for _, id := range []string{job.RetryOf, job.Trigger} {
			if id != "" {
				resolved[id] = true
			}
		}
	}
	return visit(ctx, h.reader, r, (*projection.State).ScanRuns, func(job *projection.Job) bool {
		if upTo != 0 && job.Seq > upTo {
			return true
		}
		switch job.Status {
		case projection.Completed:
			resolve(job)
		case projection.Failed, projection.Canceled:
			run := job.RunID()
			if resolved[run] || resolved[job.Trigger] {
				resolve(job)
				break
			}
			if job.Status == projection.Canceled || job.Try || job.Caller != "" {
				break
			}
			if job.RetryOf != "" {
				repeated[job.RetryOf] = true
			}
			if of := done[job.Target]; of != nil && !repeated[run] && job.Seq > of.Of(job.Failure).UntilSeq {
				see(job)
			}
		case projection.Queued, projection.Processing:
		}
		return job.RunSince() >= since
	})
}

// resolutions returns what people have said of the failures of each function and automation, by its id.
func resolutions(st *projection.State) map[string]*projection.Resolutions {
	all := map[string]*projection.Resolutions{}
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation} {
		for _, of := range st.Records(entity) {
			all[of.Header().ID] = projection.ResolutionsOf(of)
		}
	}
	return all
}

// like makes a filter for the runs that failed with the same function and the same error as one run.
func (h *failures) like(ctx context.Context, r *request, run string) (func(*projection.Job) bool, error) {
	v, _, err := h.failedRun(ctx, r, "failure", run)
	return func(job *projection.Job) bool { return job.Failure == v.job.Failure && job.Target == v.job.Target }, err
}

// failedRun finds a failed run that a field of a request names.
func (h *failures) failedRun(ctx context.Context, r *request, field, run string) (view, scheduler.OpenCommits, error) {
	v, open, err := h.reader.findRun(ctx, r, run)
	switch {
	case api.Is(err, api.NotFound):
		err = api.InField(err, field)
	case err == nil && v.job.Status != projection.Failed:
		err = api.Errorf(api.Invalid, field, "%s is %s: give the id of a run that failed", run, v.job.Status)
	}
	return v, open, err
}
