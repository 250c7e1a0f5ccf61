// Package samework finds the runs that do the same work: the reruns of one run, and equal calls of those reruns.
package samework

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/projection"
)

// Runs reads whole jobs from a state or a snapshot. Each function takes the id of a run, which may be pruned.
type Runs struct {
	Get    func(run string) *projection.Job
	Reruns func(run string) []*projection.Job // see projection.Job.Original
	Calls  func(run string) []*projection.Job
}

// In reads a state until its next event.
func In(state *projection.State) Runs {
	return Runs{Get: state.Run, Reruns: state.Reruns(), Calls: state.CalledBy}
}

// first follows the originals of a run to the first one, or to a pruned one.
func (r Runs) first(run string) string {
	for job := r.Get(run); job != nil && job.Original() != ""; job = r.Get(run) {
		run = job.Original()
	}
	return run
}

// Caller returns the run that has called a job or its original; "" if there is none. The job may be nil.
func (r Runs) Caller(job *projection.Job) string {
	for ; job != nil; job = r.Get(job.RetryOf) { // reruns of earlier releases have no FirstCaller
		if caller := cmp.Or(job.Caller, job.Live.FirstCaller); caller != "" || job.RetryOf == "" {
			return caller
		}
	}
	return ""
}

// Others lists the other runs that do the work of a run. Its own reruns count with any data, the rest only with the same data.
func (r Runs) Others(run string) []*projection.Job {
	seen := map[string]bool{run: true}
	others := r.withReruns(r.Reruns(run), seen)

	of := r.Get(run)
	if of == nil {
		return others
	}

	differs := func(job *projection.Job) bool {
		return job.Target != of.Target || !bytes.Equal(job.Live.Data, of.Live.Data)
	}

	first := r.first(run)
	related := slices.Clone(r.Reruns(first))
	if job := r.Get(first); job != nil {
		related = append(related, job)
	}

	if caller := r.Caller(of); caller != "" { // a caller's rerun without keep_steps does not name the earlier calls
		for _, other := range r.Others(caller) {
			related = append(related, slices.DeleteFunc(slices.Clone(r.Calls(other.RunID())), differs)...)
		}
	}
	return append(others, slices.DeleteFunc(r.withReruns(related, seen), differs)...)
}

// withReruns lists jobs and their reruns at any depth. It skips those in seen, and adds the rest to it.
func (r Runs) withReruns(jobs []*projection.Job, seen map[string]bool) (all []*projection.Job) {
	for queue := slices.Clone(jobs); len(queue) > 0; queue = queue[1:] {
		if run := queue[0].RunID(); !seen[run] {
			seen[run] = true
			all = append(all, queue[0])
			queue = append(queue, r.Reruns(run)...)
		}
	}
	return all
}

// Successors lists the runs that count in place of an ended run. With one of them, a rerun would do the work twice.
func (r Runs) Successors(of *projection.Job) []*projection.Job {
	return slices.DeleteFunc(r.Others(of.RunID()), func(other *projection.Job) bool { return !succeeds(other, of) })
}

// succeeds is never true in both directions, so one run of the same work stays.
func succeeds(other, of *projection.Job) bool {
	endedLater := cmp.Or(cmp.Compare(other.Seq, of.Seq), cmp.Compare(other.ID, of.ID)) > 0

	switch {
	case !other.Status.Final():
		return true
	case other.Status == projection.Completed: // a user who reruns completed work wants it again
		return endedLater || of.Status != projection.Completed && other.End().Time > of.Created
	case other.Try && !of.Try:
		return false
	}
	return endedLater && (other.Status == of.Status || of.Status == projection.Canceled)
}
