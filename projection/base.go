package projection

import "github.com/belfryhq/belfry/eventlog"

// A life whose creation has ended with history begins with a base: an event with a whole restatement. Its time and its
// sequence are 0, as it holds from the beginning of history.

// Base returns the record or the job with which a life begins. Both are nil unless it has a base.
//
// It leaves out what the events of other records have changed, as the fold of a whole life does. The restatement may be
// later than the time that a reader asks for.
func Base(life []eventlog.Event) (Record, *Job) {
	if len(life) == 0 {
		return nil, nil
	}
	d, is := life[0].Data.(*eventlog.HistoryRestated)
	if !is {
		return nil, nil
	}
	r, job, err := FromRestated(d)
	if err != nil {
		return nil, nil
	}
	if t, ok := r.(*Trigger); ok {
		b := &t.Backfill
		b.Ended, b.Failed, b.Canceled = max(b.Started-1, 0), 0, 0
	}
	if job != nil && job.Progress().Calls != nil {
		calls := job.Live.Progress.Calls
		calls.Asked.List, calls.Open = nil, len(calls.Results)
		calls.HandedOn = nil
	}
	return r, job
}
