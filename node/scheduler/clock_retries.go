package scheduler

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// stalledRetries has the runs that wait for an attempt because the clock was ahead. They are searched only
// once after that.
type stalledRetries struct {
	latest   eventlog.Time // the latest time in the log that was ahead
	searched bool          // since then
	runs     []string      // ids of the jobs
}

// count returns how many runs wait because the clock was ahead, and the last one's time.
func (r *stalledRetries) count(state *projection.State, now eventlog.Time) (n int, last eventlog.Time) {
	if !r.searched {
		r.runs = nil
		for _, job := range state.RetriesAfter(now + command.ClockAheadMax) {
			r.runs = append(r.runs, job.ID)
		}
		r.searched = true // only now, as the read may fail
	}
	r.runs = slices.DeleteFunc(r.runs, func(id string) bool {
		job := state.Job(id)
		if job == nil || !command.RetryStalled(job, now) {
			return true
		}
		n, last = n+1, max(last, job.Live.Due)
		return false
	})
	return n, last
}
