package projection

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// FormerlyNamed lists the definitions that have a name among their FormerNames, in the order of their ids.
func (s *State) FormerlyNamed(name string, entities ...eventlog.Entity) (found []Record) {
	for _, entity := range entities {
		d := s.definitions[entity]
		if d == nil {
			continue
		}

		for id := range d.renamed {
			if r := d.byID.get(id); slices.Contains(FormerNames(r), name) {
				found = append(found, r)
			}
		}
	}

	slices.SortFunc(found, func(a, b Record) int { return cmp.Compare(a.Header().ID, b.Header().ID) })
	return found
}

// NamesOfRenamed has a list for each function or automation with FormerNames: its name, and then these. The lists are sorted.
func (s *State) NamesOfRenamed() (lists [][]string) {
	for _, d := range s.definitions {
		for id := range d.renamed {
			r := d.byID.get(id)
			lists = append(lists, append([]string{r.Header().Name}, FormerNames(r)...))
		}
	}

	slices.SortFunc(lists, slices.Compare)
	return lists
}

// FormerNames lists the names that a project has given a function or an automation before.
func FormerNames(r Record) []string {
	var applied *eventlog.Applied
	switch r := r.(type) {
	case *Function:
		applied = r.Applied
	case *Automation:
		applied = r.Spec.Applied
	}

	if applied == nil {
		return nil
	}
	return applied.Was
}

// TaskAliases lists the other names under which programs know a renamed task. It is empty for stored code, and if f is nil.
func (s *State) TaskAliases(f *Function) (aliases []string) {
	if f == nil || !f.IsTask() || f.Applied == nil {
		return nil
	}

	names := f.Applied.Was
	if f.Applied.Pruned { // a first send may have created the function of its new name
		names = append(slices.Clone(names), f.Task.Name)
	}

	for _, name := range names {
		holder := s.FunctionByRef(name, false)
		if holder == nil || holder.ID != f.ID && holder.Task.Name == f.Task.Name && !holder.Task.OfOtherApp(f.Task) {
			aliases = append(aliases, name)
		}
	}
	return aliases
}
