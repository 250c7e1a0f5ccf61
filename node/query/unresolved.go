package query

import (
	"math"

	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// unresolved finds the failed runs in the time of a filter that still need attention: see is called for each, the newest
// first. A failure is resolved
//   - when its work is done or settled, or a later failure of that work stands in its place: see work.Row.Resolves;
//   - when a later run of its trigger began after the failure, and that run or its rerun has completed. This does not apply
//     to a backfill or under catch_up all, where each occurrence is its own work;
//   - by run.resolve.
//
// Tries and runs of deleted functions need no attention. Nor does a run that a step has called: its caller handles the
// failure, or fails in its place.
func (v *snapshot) unresolved(f *runFilter, see func(*projection.Entry)) {
	runs := selection{runs: true}.that(func(e *projection.Entry) bool { return f.upTo == 0 || e.Seq <= f.upTo })
	succeeded := runs.only(projection.Completed).that(func(e *projection.Entry) bool { return v.outcome(e) == projection.Completed })
	completed := &successes{v: v, runs: succeeded, byTrigger: map[string]*triggerSuccesses{}}
	runs = runs.startedIn(period{from: f.all.started.from}).endedIn(period{from: f.all.ended.from})

	workOf := func(e *projection.Entry) work.Row {
		return v.works().of(e).Without(func(r work.Run) bool { return f.upTo != 0 && r.Seq > f.upTo })
	}

	for _, e := range v.newestFirst(runs.only(projection.Failed, projection.Canceled), projection.Cursor{}) {
		said := f.resolutions[e.Target]

		switch run := e.RunID(); {
		case e.Trigger != "" && e.Repeated && !f.repeatedLater[run] && workOf(e).SuccessFor(run).RetryOf != "":
			completed.add(e)
		case e.Status != projection.Failed, e.Try, e.Caller != "", completed.supersede(v.asRunOfTrigger(e)):
		case said != nil && e.Seq > resolutionOf(said, e).UntilSeq && !workOf(e).Resolves(run):
			see(e)
		}
	}
}

// resolutionOf returns the resolution of a run's group that reaches furthest. One of 0.5.0 covers an error at every place.
func resolutionOf(said *projection.Resolutions, e *projection.Entry) projection.Resolution {
	ofGroup := said.Of(e.FailureGroup)
	if ofError := said.Of(e.Failure); ofError.UntilSeq > ofGroup.UntilSeq {
		return ofError
	}
	return ofGroup
}

// successes looks up the completed runs that resolve failures. Ask about the newest failure first.
type successes struct {
	v         *snapshot
	runs      selection
	byTrigger map[string]*triggerSuccesses
}

// triggerSuccesses is a scan of a trigger's completed runs, which each failure continues only as far as it needs.
type triggerSuccesses struct {
	latest projection.Job    // of the runs that were read, the one that began last
	read   projection.Cursor // the last run that was read
	unread projection.Cursor // no unread run is newer
}

func (s *successes) scan(scope projection.Scope, before projection.Cursor) entries {
	return s.v.matching(s.runs, s.v.Scan(projection.Range{Order: projection.RunsByStart, Scope: scope, Statuses: s.runs.statuses, To: before}))
}

func (s *successes) of(trigger string) *triggerSuccesses {
	if s.byTrigger[trigger] == nil {
		s.byTrigger[trigger] = &triggerSuccesses{unread: projection.Cursor{Time: math.MaxInt64}}
	}
	return s.byTrigger[trigger]
}

// add counts a run as a success of its trigger.
func (s *successes) add(e *projection.Entry) {
	if e.Trigger == "" || e.Backfill {
		return
	}

	t := s.of(e.Trigger)
	if max(e.FirstClaimed, e.Created) > max(t.latest.FirstClaimed, t.latest.Created) { // a canceled run may have no claim
		t.latest = e.Job
	}
}

// supersede reports whether a later run of its trigger resolves a failure.
func (s *successes) supersede(failed *projection.Entry) bool {
	if failed.Trigger == "" || failed.Backfill || failed.CatchUpAll {
		return false
	}

	t := s.of(failed.Trigger)
	place := projection.RunsByStart.Place(&failed.Job)
	resolved := func() bool { return t.latest.BeganAfter(failed.End()) }
	if resolved() || t.unread.Compare(place) < 0 {
		return resolved()
	}

	for e := range s.scan(projection.OfTrigger(failed.Trigger), t.read) {
		t.unread = projection.RunsByStart.Place(&e.Job)
		if t.unread.Compare(place) < 0 {
			return false
		}

		t.read = t.unread
		s.add(e)
		if resolved() {
			return true
		}
	}

	t.unread = projection.Cursor{}
	return false
}
