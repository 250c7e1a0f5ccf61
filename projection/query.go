package projection

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Cluster is what is known of the nodes; read only.
func (s *State) Cluster() *Cluster { return &s.cluster }

// Named finds a function, a user or an automation by its unique name; nil if there is none.
func (s *State) Named(entity eventlog.Entity, name string) Record {
	return s.definitions[entity].named(name)
}

// Superusers counts the users that may do everything. One whose hand-over has begun may do nothing.
func (s *State) Superusers() int {
	n := 0
	for _, u := range s.definitions[eventlog.EntityUser].byID.inMemory() {
		if u := u.(*User); u.Superuser() && u.Successor == "" {
			n++
		}
	}
	return n
}

// HasDeleted says whether a record that is deleted now had this name. It reads all deletions.
func (s *State) HasDeleted(entity eventlog.Entity, name string) bool {
	for _, d := range s.Deletions(entity) {
		if d.Name == name {
			return true
		}
	}
	return false
}

// Deletion is the last event of a record that is deleted now; zero for any other.
func (s *State) Deletion(entity eventlog.Entity, id string) Deletion {
	return s.deleted.get(entityKey(entity, id))
}

// Deletions visits the records of an entity that are deleted now, by id and in no order. It reads all deletions.
func (s *State) Deletions(entity eventlog.Entity) iter.Seq2[string, Deletion] {
	prefix := entityKey(entity, "")

	return func(yield func(string, Deletion) bool) {
		for key, d := range s.deleted.inMemory() {
			if id, ok := strings.CutPrefix(key, prefix); ok && !yield(id, d) {
				return
			}
		}
	}
}

// Trigger finds a trigger by its id; nil if there is none. It is read-only; Copy it to keep it.
func (s *State) Trigger(id string) *Trigger {
	return s.triggers.get(id)
}

// Triggers calls f with every trigger, the oldest first, until f returns false.
func (s *State) Triggers(f func(*Trigger) bool) {
	for _, t := range s.triggersByAge {
		if !f(t) {
			return
		}
	}
}

// Record finds a function, a user or an automation by its id or, unless idOnly, its unique
// name; nil if there is none. Its value never changes: updates replace it.
func (s *State) Record(entity eventlog.Entity, ref string, idOnly bool) Record {
	if r := s.definitions[entity].find(ref, idOnly); r != nil {
		return r
	}
	return s.assume(entity, ref)
}

// Find finds a function, a user, an automation or a trigger by its id; nil if there is none.
func (s *State) Find(entity eventlog.Entity, id string) Record {
	if t := s.triggers.get(id); entity == eventlog.EntityTrigger && t != nil {
		return t
	}
	return s.definitions[entity].find(id, true)
}

// FunctionByRef finds a function by id or, unless idOnly, by its unique name; nil if there is none.
func (s *State) FunctionByRef(ref string, idOnly bool) *Function {
	f, _ := s.Record(eventlog.EntityFunction, ref, idOnly).(*Function)
	return f
}

// FunctionOf returns the function that a job runs next, or ran last if it has ended. It is nil if the function was deleted, and
// for automations, which the leader carries out itself. Only this function knows how a job leads to its code. A job with
// steps keeps the version of the code that Job.Pinned names.
func (s *State) FunctionOf(job *Job) *Function { return s.FunctionByRef(job.Target, true) }

// Target returns the function or the automation of a job; nil if it was deleted.
func (s *State) Target(job *Job) Record { return s.target(job.Target) }

func (s *State) target(id string) Record {
	if f := s.FunctionByRef(id, true); f != nil {
		return f
	}
	return s.Record(eventlog.EntityAutomation, id, true)
}

// UsesSteps says that an id is that of an automation, of a function whose newest code uses steps, or of a task that has used some.
func (s *State) UsesSteps(target string) bool {
	f := s.FunctionByRef(target, true)
	switch {
	case f == nil:
		return s.AutomationByRef(target, true) != nil
	case f.IsTask():
		return f.TaskUsedSteps
	}
	return f.UsesSteps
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
	d := s.definitions[entity]
	if d == nil || len(d.byAge) == 0 {
		return nil
	}

	list := make([]Record, 0, len(d.byAge))
	for _, entry := range slices.Backward(d.byAge) {
		list = append(list, d.byID.get(entry.id))
	}
	return list
}

func newestFirst(a, b Record) int {
	return cmp.Or(cmp.Compare(b.Header().CreatedDate, a.Header().CreatedDate), cmp.Compare(b.Header().ID, a.Header().ID))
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
