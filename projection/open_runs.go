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
	byOwner map[string]map[string]struct{} // see Job.owner
	orphans map[string]struct{}            // those whose caller has ended
}

// owner is the id of the trigger or the run that waits for a job; "" for other jobs.
func (job *Job) owner() string { return cmp.Or(job.Trigger, job.Caller) }

// keep notes a job after an event.
func (x *openRuns) keep(job *Job) {
	owner := job.owner()
	if !job.Status.Final() {
		x.add(owner, job.ID)
		return
	}
	if job.HasSteps() {
		maps.Copy(x.orphans, x.byOwner[job.RunID()])
	}
	delete(x.orphans, job.ID)
	if delete(x.byOwner[owner], job.ID); len(x.byOwner[owner]) == 0 {
		delete(x.byOwner, owner)
	}
}

func (x *openRuns) add(owner, id string) {
	if owner == "" {
		return
	}
	if x.byOwner[owner] == nil {
		x.byOwner[owner] = map[string]struct{}{}
	}
	x.byOwner[owner][id] = struct{}{}
}

// readOpenJobs reads the jobs that run, and the ids of open runs.
func (s *State) readOpenJobs() {
	for key, value := range scan(s.backing.rows, prefixOpen, after(prefixOpen)) {
		id := string(key[len(prefixOpen):])
		if s.open.add(string(value[1:]), id); Status(value[0]) == Processing {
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

// OpenRuns lists the ids of a trigger's runs that have not ended, in order. A trigger that comes back after its deletion
// has those of its former life, too.
func (s *State) OpenRuns(trigger string) []string {
	return slices.Sorted(maps.Keys(s.open.byOwner[trigger]))
}

// CountOpenRuns is the length of OpenRuns.
func (s *State) CountOpenRuns(trigger string) int { return len(s.open.byOwner[trigger]) }

// Orphans lists the ids of the open runs whose caller has ended, in order. The leader cancels them.
func (s *State) Orphans() []string { return slices.Sorted(maps.Keys(s.open.orphans)) }
