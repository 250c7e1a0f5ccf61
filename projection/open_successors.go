package projection

import (
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// The work of a run is open while the run or one of its successors is: see eventlog.PartOf. Only an open job can send a
// successor, so there is no gap. And a chord that never sends its body blocks nothing.

// openSuccessors has the ids of the open items with a PartOf.
type openSuccessors struct {
	runOf     map[string]string // PartOf.Run, by item
	byRun     idSets            // items, by PartOf.Run
	byTrigger idSets            // the keys of byRun, by PartOf.Trigger
}

func (x *openSuccessors) add(item, run, trigger string) {
	if run == "" {
		return
	}

	x.runOf[item] = run
	x.byRun.add(run, item)
	x.byTrigger.add(trigger, run)
}

func (x *openSuccessors) remove(item, run, trigger string) {
	if run == "" {
		return
	}

	delete(x.runOf, item)
	x.byRun.remove(run, item)
	if len(x.byRun[run]) == 0 {
		x.byTrigger.remove(trigger, run)
	}
}

// partOf is zero for a job that is no such successor.
func (job *Job) partOf() eventlog.PartOf {
	if job.Live == nil || job.Live.PartOf == nil {
		return eventlog.PartOf{}
	}
	return *job.Live.PartOf
}

// awaitedBy is the call whose work the job does, itself or as a successor; else nil.
func (job *Job) awaitedBy() *eventlog.CalledBy {
	if job.Live.PartOf != nil {
		return job.Live.PartOf.CalledBy
	}
	return job.Live.CalledBy
}

// OpenSuccessors lists the ids of the open items that do the work which a job has handed on, in order.
func (s *State) OpenSuccessors(job *Job) []string {
	run := job.RunID()
	if job.Live.PartOf != nil && job.Live.Successor != "" {
		run = job.Live.PartOf.Run
	}
	return slices.Sorted(maps.Keys(s.open.successors.byRun[run]))
}

// OpenJobOf returns the job that keeps one of OpenRuns open: that run, or else its oldest open successor.
func (s *State) OpenJobOf(run string) *Job {
	job := s.Job(run)
	if successors := s.open.successors.byRun[run]; hasEnded(job) && len(successors) > 0 {
		return s.Job(slices.Min(slices.Collect(maps.Keys(successors))))
	}
	return job
}
