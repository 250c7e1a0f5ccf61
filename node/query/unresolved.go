package query

import (
	"cmp"
	"math"
	"strings"

	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// unresolved visits the failed runs in the time of a filter that still need attention, the newest first.
func (v *snapshot) unresolved(f *runFilter) ordered {
	failed := f.inTime().only(projection.Failed).that(func(e *projection.Entry) bool { return v.needsAttention(f, e) })
	failed.allowed = f.all.allowed
	return v.newestFirst(failed, projection.Cursor{})
}

// needsAttention says that a run in the time of a filter has failed, and that this failure is unresolved. It is resolved
//   - when its work is done or settled, or a later failure of that work stands in its place: see work.Row.Resolves;
//   - when a later run of its trigger began after the failure, and that run or its rerun has completed. This does not apply
//     to a backfill or under catch_up all, where each occurrence is its own work;
//   - by run.resolve.
//
// Tries and runs of deleted functions need no attention. Nor does a run that a step has called: its caller handles the
// failure, or fails in its place.
func (v *snapshot) needsAttention(f *runFilter, e *projection.Entry) bool {
	said := f.resolutions[e.Target]

	switch {
	case e.Status != projection.Failed, e.Try, e.Caller != "", !f.covers(e):
		return false
	case said == nil, e.Seq <= resolutionOf(said, e).UntilSeq:
		return false
	case v.supersededIn(f, cmp.Or(e.Trigger, e.FailedFor))[e.ID]:
		return false
	}
	return !v.workUpTo(f, e).Resolves(e.RunID())
}

func (f *runFilter) covers(e *projection.Entry) bool { return f.upTo == 0 || e.Seq <= f.upTo }

// inTime selects all runs from the beginning of the filter's time.
func (f *runFilter) inTime() selection {
	return selection{runs: true}.that(f.covers).startedIn(period{from: f.all.started.from}).endedIn(period{from: f.all.ended.from})
}

func (v *snapshot) workUpTo(f *runFilter, e *projection.Entry) work.Row {
	row := v.works().of(e)
	if f.upTo == 0 {
		return row
	}
	return row.Without(func(r work.Run) bool { return r.Seq > f.upTo })
}

// supersededIn returns the failures of a trigger that its later runs resolve, by the ids of their jobs. trigger may be "".
func (v *snapshot) supersededIn(f *runFilter, trigger string) map[string]bool {
	if superseded, known := f.superseded[trigger]; known || trigger == "" {
		return superseded
	}

	succeeded := selection{runs: true}.that(f.covers).only(projection.Completed).
		that(func(e *projection.Entry) bool { return v.outcome(e) == projection.Completed })
	completed := &successes{v: v, runs: succeeded, unread: projection.Cursor{Time: math.MaxInt64}}

	undone := f.inTime().only(projection.Failed, projection.Canceled).ofTriggerOrFailedFor(trigger)
	plan := projection.Range{Order: projection.RunsByStart, Scope: *undone.scope, Statuses: undone.statuses, From: projection.Cursor{Time: undone.started.from}}

	superseded := map[string]bool{}
	for e := range v.matching(undone, v.scanPlan(undone, plan)) {
		switch run := e.RunID(); {
		case e.Trigger != "" && e.Repeated && !f.repeatedLater[run] && v.workUpTo(f, e).SuccessFor(run).RetryOf != "":
			completed.add(e)
		case e.Status == projection.Failed && completed.supersede(v.asRunOfTrigger(e)):
			superseded[strings.Clone(e.ID)] = true
		}
	}

	if v.expired { // the set is not complete
		return superseded
	}
	if f.superseded == nil {
		f.superseded = map[string]map[string]bool{}
	}
	f.superseded[trigger] = superseded
	return superseded
}

// resolutionOf returns the resolution of a run's group that reaches furthest. One of 0.5.0 covers an error at every place.
func resolutionOf(said *projection.Resolutions, e *projection.Entry) projection.Resolution {
	ofGroup := said.Of(e.FailureGroup)
	if ofError := said.Of(e.Failure); ofError.UntilSeq > ofGroup.UntilSeq {
		return ofError
	}
	return ofGroup
}

// successes is a scan of a trigger's completed runs, which each failure continues only as far as it needs. Ask about the
// newest failure first.
type successes struct {
	v      *snapshot
	runs   selection
	latest projection.Job    // of the runs that were read, the one that began last
	read   projection.Cursor // the last run that was read
	unread projection.Cursor // no unread run is newer
}

// add counts a run as a success of the trigger.
func (s *successes) add(e *projection.Entry) {
	if e.Trigger == "" || e.Backfill {
		return
	}

	if max(e.FirstClaimed, e.Created) > max(s.latest.FirstClaimed, s.latest.Created) { // a canceled run may have no claim
		s.latest = e.Job
	}
}

// supersede reports whether a later run of the trigger resolves a failure.
func (s *successes) supersede(failed *projection.Entry) bool {
	if failed.Trigger == "" || failed.Backfill || failed.CatchUpAll {
		return false
	}

	place := projection.RunsByStart.Place(&failed.Job)
	resolved := func() bool { return s.latest.BeganAfter(failed.End()) }
	if resolved() || s.unread.Compare(place) < 0 {
		return resolved()
	}

	unread := projection.Range{Order: projection.RunsByStart, Scope: projection.OfTrigger(failed.Trigger), Statuses: s.runs.statuses, To: s.read}
	for e := range s.v.matching(s.runs, s.v.Scan(unread)) {
		s.unread = projection.RunsByStart.Place(&e.Job)
		if s.unread.Compare(place) < 0 {
			return false
		}

		s.read = s.unread
		s.add(e)
		if resolved() {
			return true
		}
	}

	s.unread = projection.Cursor{}
	return false
}
