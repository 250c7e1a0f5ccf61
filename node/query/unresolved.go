package query

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// unresolved finds the runs since a time that have failed and still need attention: see is called for each, the newest
// first. A failure is resolved
//   - when a run that repeats it, or a later run of the same trigger, has completed. A later run that has failed and is
//     resolved itself counts, too;
//   - when a run that repeats it has failed, because that one needs attention in its place;
//   - when somebody is done with it.
//
// Tries and runs of deleted functions need no attention. Nor does a run that a step has called: its caller handles the
// failure, or fails in its place. What ended after the commit upTo is ignored, unless that is 0, so that a bulk change
// finds the same runs until it is done.
func (v *snapshot) unresolved(done map[string]*projection.Resolutions, since eventlog.Time, upTo uint64, see func(*projection.Entry)) {
	runs := selection{runs: true}.startedIn(period{from: since}).that(func(e *projection.Entry) bool { return upTo == 0 || e.Seq <= upTo })
	completed := map[projection.Scope]projection.Cursor{} // the place of the newest completed run
	completedAfter := func(scope projection.Scope, at projection.Cursor) bool {
		if _, known := completed[scope]; !known {
			completed[scope] = projection.Cursor{}
			for e := range v.matching(runs, v.Scan(projection.Range{Order: projection.RunsByStart, Scope: scope, Statuses: []projection.Status{projection.Completed}})) {
				completed[scope] = projection.RunsByStart.Place(&e.Job)
				break
			}
		}
		return completed[scope].Compare(at) > 0
	}
	resolved, repeated := map[string]bool{}, map[string]bool{} // resolved has runs and triggers
	for at, e := range v.newestFirst(runs.only(projection.Failed, projection.Canceled), projection.Cursor{}) {
		switch run := e.RunID(); {
		case resolved[run], e.Repeated && completedAfter(projection.OfRetry(run), at),
			e.Trigger != "" && (resolved[e.Trigger] || completedAfter(projection.OfTrigger(e.Trigger), at)):
			resolved[e.RetryOf], resolved[e.Trigger] = true, true
		case e.Status == projection.Failed && !e.Try && e.Caller == "":
			repeated[e.RetryOf] = true
			if of := done[e.Target]; of != nil && !repeated[run] && e.Seq > of.Of(e.Failure).UntilSeq {
				see(e)
			}
		}
	}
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

// FailedRun finds the job of a failed run that a field of a request names.
func (rd *Reader) FailedRun(ctx context.Context, by Caller, field, run string) (projection.Job, error) {
	job, err := rd.JobOfRun(ctx, by, run)
	switch {
	case api.Is(err, api.NotFound):
		err = api.InField(err, field)
	case err == nil && job.Status != projection.Failed:
		err = api.Errorf(api.Invalid, field, "%s is %s: give the id of a run that failed", run, job.Status)
	}
	return job, err
}
