package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// End is the time and the commit of the event that ended a job. It is zero for an open job.
type End struct {
	Time eventlog.Time `json:"time"`
	Seq  uint64        `json:"seq"`
}

// End returns the job's end. Live must be set.
func (job *Job) End() End {
	if !job.Status.Final() {
		return End{}
	}
	return End{job.Live.Modified, job.Seq}
}

// End returns the end of the entry's job.
func (e *Entry) End() End {
	if !e.Status.Final() {
		return End{}
	}
	return End{e.Modified, e.Seq}
}

// BeganAfter reports whether a run began after another one ended. Only such a run can resolve a failure.
// The commits decide where they can, because the clock may have gone back.
func (job *Job) BeganAfter(end End) bool {
	return job.Fired > end.Seq || job.Seq >= end.Seq && job.FirstClaimed >= end.Time
}

const hourMS eventlog.Time = 3_600_000

// longRuns are durations. Each has a scope with the runs that lasted longer, from creation to end. An index by end would
// cost every run another row.
func longRuns() [3]eventlog.Time { return [...]eventlog.Time{hourMS, 24 * hourMS, 30 * 24 * hourMS} }

// ofLongRuns selects the ended runs that lasted longer than longRuns()[class].
func ofLongRuns(class int) Scope { return Scope{kind: '1' + rune(class)} }

// EndedSince returns the parts of a range of RunsByStart that contain the runs that ended since a time, in the order of
// the range. The parts contain other runs too, also from other scopes.
func (r Range) EndedSince(since eventlog.Time) []Range {
	var parts []Range
	for class, duration := range longRuns() {
		border := Cursor{Time: since - duration} // a run before it must have lasted longer
		if border.Compare(r.From) <= 0 {
			break
		}

		if r.To == (Cursor{}) || border.Compare(r.To) < 0 {
			part := r
			part.From = border
			parts = append(parts, part)
			r.To = border
		}
		r.Scope = ofLongRuns(class)
	}
	parts = append(parts, r)

	if r.Ascending {
		slices.Reverse(parts)
	}
	return parts
}
