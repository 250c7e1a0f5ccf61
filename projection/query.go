package projection

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Partition is one partition's state.
func (s *State) Partition(p int) *Partition { return s.partitions[p] }

// Cluster is what is known of the nodes; read only.
func (s *State) Cluster() *Cluster { return &s.cluster }

// defined has the records of a kind with unique names. It is empty for other kinds.
func (s *State) defined(entity eventlog.Entity) definitions {
	if d := s.partitions[eventlog.DefinitionPartition].definitions[entity]; d != nil {
		return *d
	}
	return definitions{}
}

// Named finds a function, a user or an automation by its unique name; nil if there is none.
func (s *State) Named(entity eventlog.Entity, name string) Record {
	d := s.defined(entity)
	return d.byID[d.byName[name]]
}

// Superusers counts the users that may do everything.
func (s *State) Superusers() int {
	n := 0
	for _, u := range s.defined(eventlog.EntityUser).byID {
		if u.(*User).Superuser() {
			n++
		}
	}
	return n
}

// Deletion is the last event of a record that is deleted now; zero for any other.
func (s *State) Deletion(entity eventlog.Entity, id string) Deletion {
	return s.partitions[eventlog.PartitionOf(entity, id)].deleted[entityID{entity, id}]
}

// Job finds a job by its id; nil if there never was one. It is read-only; Copy it to keep it.
func (s *State) Job(id string) *Job {
	return s.partitions[eventlog.PartitionOf(eventlog.EntityItem, id)].jobs[id]
}

// Run finds the item or the run that a run's id names; nil if there is none.
func (s *State) Run(id string) *Job {
	jobs := s.partitions[eventlog.PartitionOf(eventlog.EntityRun, id)].jobs
	if i := jobs[id]; i != nil && i.Kind != KindItem {
		return i
	}
	if i := jobs[eventlog.ItemOfRun(id)]; i != nil && i.FirstClaimed != 0 && i.RunID() == id {
		return i
	}
	return nil
}

// JobOf finds a job by the id of its item or its run, also if that has not begun; nil if there is none.
func (s *State) JobOf(id string) *Job {
	if job := s.Job(id); job != nil || !strings.HasPrefix(id, eventlog.PrefixRun) {
		return job
	}
	return s.Job(eventlog.ItemOfRun(id))
}

// Trigger finds a trigger by its id; nil if there is none. It is read-only; Copy it to keep it.
func (s *State) Trigger(id string) *Trigger {
	return s.partitions[eventlog.PartitionOf(eventlog.EntityTrigger, id)].triggers[id]
}

// Triggers calls f with every trigger, in no order, until f returns false.
func (s *State) Triggers(f func(*Trigger) bool) {
	for _, p := range s.partitions {
		for _, t := range p.triggers {
			if !f(t) {
				return
			}
		}
	}
}

// Record finds a function, a user or an automation by its id or, unless idOnly, its unique
// name; nil if there is none. Its value never changes: updates replace it.
func (s *State) Record(entity eventlog.Entity, ref string, idOnly bool) Record {
	return s.defined(entity).find(ref, idOnly)
}

// Find finds a function, a user, an automation or a trigger by its id; nil if there is none.
func (s *State) Find(entity eventlog.Entity, id string) Record {
	return s.partitions[eventlog.PartitionOf(entity, id)].find(entity, id)
}

// FunctionByRef finds a function by id or, unless idOnly, by its unique name; nil if there is none.
func (s *State) FunctionByRef(ref string, idOnly bool) *Function {
	f, _ := s.Record(eventlog.EntityFunction, ref, idOnly).(*Function)
	return f
}

// Next returns the function that a job runs next, or ran last if it has ended. It is nil if the function was deleted, and
// for automations, which the leader carries out itself. Only this function knows how a job leads to its code. A job with
// steps keeps the version of the code that Job.Pinned names.
func (s *State) Next(job *Job) *Function { return s.FunctionByRef(job.Target, true) }

// Target returns the function or the automation of a job; nil if it was deleted.
func (s *State) Target(job *Job) Record {
	if f := s.Next(job); f != nil {
		return f
	}
	return s.Record(eventlog.EntityAutomation, job.Target, true)
}

// UsesSteps says that an id is that of an automation, or of a function whose newest code uses steps.
func (s *State) UsesSteps(target string) bool {
	f := s.FunctionByRef(target, true)
	return f != nil && f.UsesSteps || s.AutomationByRef(target, true) != nil
}

// AutomationByRef is FunctionByRef for an automation.
func (s *State) AutomationByRef(ref string, idOnly bool) *Automation {
	a, _ := s.Record(eventlog.EntityAutomation, ref, idOnly).(*Automation)
	return a
}

// Hook finds a hook by its id. It returns nil for an unknown id.
func (s *State) Hook(id string) *Hook {
	h, _ := s.Record(eventlog.EntityHook, id, true).(*Hook)
	return h
}

// UserByRef is FunctionByRef for a user.
func (s *State) UserByRef(ref string, idOnly bool) *User {
	u, _ := s.Record(eventlog.EntityUser, ref, idOnly).(*User)
	return u
}

// HookOf returns the newest hook that sends as a user, or nil.
func (s *State) HookOf(user string) *Hook {
	for _, r := range s.Records(eventlog.EntityHook) {
		if h := r.(*Hook); string(h.Spec.Sender) == user {
			return h
		}
	}
	return nil
}

// Records lists all functions, users or automations, newest first.
func (s *State) Records(entity eventlog.Entity) []Record {
	list := slices.Collect(maps.Values(s.defined(entity).byID))
	slices.SortFunc(list, func(a, b Record) int {
		x, y := a.Header(), b.Header()
		return cmp.Or(cmp.Compare(y.CreatedDate, x.CreatedDate), cmp.Compare(y.ID, x.ID))
	})
	return list
}

// Referrer finds a definition that refers to a record, and the part that does; nil if there is none.
func (s *State) Referrer(id string) (by Record, part string) {
	for _, kind := range eventlog.Kinds() {
		if !kind.Definition {
			continue
		}
		for _, r := range s.Records(kind.Entity) {
			if r, ok := r.(interface{ refersTo(id string) string }); ok {
				if part = r.refersTo(id); part != "" {
					return r.(Record), part
				}
			}
		}
	}
	return nil, ""
}

// OpenJobs counts the open items and runs that refer to a function or an automation, by the user they run as. The map
// must not be changed.
func (s *State) OpenJobs(target string) map[string]int { return s.refs[target] }

// OpenJobsOf counts the open items and runs that run as a user.
func (s *State) OpenJobsOf(user string) (n int) {
	for _, byUser := range s.refs {
		n += byUser[user]
	}
	return n
}

// CountItems counts the items of a status.
func (s *State) CountItems(status Status) int { return s.counts[status] }

// ScanItems returns matching items that are older than c, newest first. It looks at most at
// steps items, so that a reader holds its lock for a bounded time. A zero c begins at the
// newest. done says that the oldest was reached.
func (s *State) ScanItems(c Cursor, steps, limit int, match func(*Job) bool) (found []Job, next Cursor, done bool) {
	refs, next, done := s.newest.scan(c, steps, limit, match)
	return copies(refs, (*Job).Copy), next, done
}

// ScanRuns is ScanItems over runs, by Job.RunSince.
func (s *State) ScanRuns(c Cursor, steps, limit int, match func(*Job) bool) (found []Job, next Cursor, done bool) {
	refs, next, done := s.runs.scan(c, steps, limit, match)
	return copies(refs, (*Job).Copy), next, done
}

// ScanTriggers is ScanItems over triggers.
func (s *State) ScanTriggers(c Cursor, steps, limit int, match func(*Trigger) bool) (found []Trigger, next Cursor, done bool) {
	refs, next, done := s.triggers.scan(c, steps, limit, match)
	return copies(refs, (*Trigger).Copy), next, done
}

func copies[T any](refs []*T, copyOf func(*T) T) []T {
	list := make([]T, len(refs))
	for n, r := range refs {
		list[n] = copyOf(r)
	}
	return list
}

// OpenClaims calls f with every job that has an open attempt.
func (s *State) OpenClaims(f func(*Job)) {
	for _, p := range s.partitions {
		for _, job := range p.jobs {
			if job.Live != nil && job.Live.Run != nil && job.Live.Run.Open {
				f(job)
			}
		}
	}
}
