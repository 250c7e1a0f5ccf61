package projection

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// WithFailureHandlers lists the functions that have an on_failure, in the order of their ids.
func (s *State) WithFailureHandlers() (found []*Function) {
	for _, r := range s.definitions[eventlog.EntityFunction].byID.inMemory() {
		if f := r.(*Function); f.OnFailure != nil {
			found = append(found, f)
		}
	}

	slices.SortFunc(found, func(a, b *Function) int { return cmp.Compare(a.ID, b.ID) })
	return found
}

func (f *Function) refersTo(id string) string {
	if f.OnFailure != nil && f.OnFailure.ID == id {
		return "on_failure of the function"
	}
	return ""
}
