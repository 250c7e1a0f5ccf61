package projection

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// openRuns has the ids of the open runs that a trigger has fired or a step has called.
type openRuns struct {
	byOwner    idSets              // see Job.owner
	orphans    map[string]struct{} // those whose caller has ended
	successors openSuccessors
}

func newOpenRuns() openRuns {
	successors := openSuccessors{runOf: map[string]string{}, byRun: idSets{}, byTrigger: idSets{}}
	return openRuns{byOwner: idSets{}, orphans: map[string]struct{}{}, successors: successors}
}

// idSets has neither an empty set, nor one for the key "".
type idSets map[string]map[string]struct{}

func (x idSets) add(key, id string) {
	if key == "" {
		return
	}
	if x[key] == nil {
		x[key] = map[string]struct{}{}
	}
	x[key][id] = struct{}{}
}

func (x idSets) remove(key, id string) {
	delete(x[key], id)
	if len(x[key]) == 0 {
		delete(x, key)
	}
}

// owner is the id of the trigger that has fired a job, or of the run that waits for it; "" for other jobs.
func (job *Job) owner() string { return cmp.Or(job.Trigger, job.awaitingRun()) }

// awaitingRun is the Caller of a job, or of the run whose successor it is; else "".
func (job *Job) awaitingRun() string {
	if by := job.partOf().CalledBy; by != nil {
		return by.Run
	}
	return job.Caller
}

// keep notes a job after an event.
func (x *openRuns) keep(job *Job) {
	part := job.partOf()
	if !job.Status.Final() {
		x.byOwner.add(job.owner(), job.ID)
		x.successors.add(job.ID, part.Run, part.Trigger)
		return
	}

	if job.HasSteps() {
		maps.Copy(x.orphans, x.byOwner[job.RunID()])
	}

	delete(x.orphans, job.ID)
	x.byOwner.remove(job.owner(), job.ID)
	x.successors.remove(job.ID, part.Run, part.Trigger)
}

// appendOpenRow adds the row from which readOpenJobs learns of a job.
func appendOpenRow(rows []indexRow, job *Job) []indexRow {
	part := job.partOf()
	isAwaited := job.owner() != "" || part.Run != ""
	if job.Status.Final() || job.Status == Queued && !isAwaited {
		return rows
	}

	value := string(rune(job.Status)) + job.owner()
	if part.Run != "" {
		value += "\x00" + part.Run + "\x00" + part.Trigger
	}
	return append(rows, indexRow{prefixOpen + job.ID, value})
}

// readOpenJobs reads the jobs that run, and the ids of open runs.
func (s *State) readOpenJobs() {
	for key, value := range scan(s.backing.rows, prefixOpen, after(prefixOpen)) {
		id := string(key[len(prefixOpen):])
		owner, part, _ := strings.Cut(string(value[1:]), "\x00")
		run, trigger, _ := strings.Cut(part, "\x00")

		s.open.byOwner.add(owner, id)
		s.open.successors.add(id, run, trigger)
		if Status(value[0]) == Processing {
			s.jobs.readOne(id)
		}
	}
	s.findOrphans()
}

func (s *State) findOrphans() {
	clear(s.open.orphans)
	for owner, runs := range s.open.byOwner {
		if !strings.HasPrefix(owner, eventlog.PrefixRun) {
			continue
		}

		if hasEnded(s.Run(owner)) {
			maps.Copy(s.open.orphans, runs)
		}
		s.keepDraining(owner)
	}
}

func hasEnded(job *Job) bool { return job == nil || job.Status.Final() }

// OpenRuns lists the ids of a trigger's runs whose work has not ended, in order. A run with open successors may have ended
// itself, or be pruned: see OpenJobOf. A trigger that comes back after its deletion has the runs of its former life, too.
func (s *State) OpenRuns(trigger string) []string {
	runs := slices.Collect(maps.Keys(s.open.byOwner[trigger]))
	runs = slices.AppendSeq(runs, maps.Keys(s.open.successors.byTrigger[trigger]))

	slices.Sort(runs)
	return slices.Compact(runs)
}

// CountOpenRuns is the length of OpenRuns.
func (s *State) CountOpenRuns(trigger string) int {
	open := s.open.byOwner[trigger]

	count := len(open)
	for run := range s.open.successors.byTrigger[trigger] {
		if _, isCounted := open[run]; !isCounted {
			count++
		}
	}
	return count
}

// Orphans lists the ids of the open runs whose caller has ended, and of their successors, in order. The leader cancels them.
func (s *State) Orphans() []string { return slices.Sorted(maps.Keys(s.open.orphans)) }
