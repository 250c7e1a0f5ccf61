package projection

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Assuming returns a view of the state in which each of these ids that has no record stands for an empty definition. The view
// is only for reading, and only while the state does not change.
func (s *State) Assuming(ids []string) *State {
	view := *s
	view.assumed = make(map[string]bool, len(ids))
	for _, id := range ids {
		view.assumed[id] = true
	}
	return &view
}

// assume returns the empty definition for an assumed id, or nil. Users cannot be assumed, since they have rights.
func (s *State) assume(entity eventlog.Entity, id string) (r Record) {
	switch {
	case !s.assumed[id]:
		return nil
	case entity == eventlog.EntityFunction && strings.HasPrefix(id, eventlog.PrefixFunction),
		entity == eventlog.EntityAutomation && strings.HasPrefix(id, eventlog.PrefixAutomation),
		entity == eventlog.EntityCalendar && strings.HasPrefix(id, eventlog.PrefixCalendar):
		r = newRecord(entity)
		r.Header().ID, r.Header().Name = id, id
	}
	return r
}

// After returns a definition or a trigger as it would be after events that are not stored; nil if they delete it.
func (s *State) After(entity eventlog.Entity, id string, events []eventlog.Event) Record {
	r := newRecord(entity)
	if now := s.Find(entity, id); now != nil {
		r = now.clone()
	}
	for n := range events {
		if e := &events[n]; e.Subject == id {
			if _, deleted := e.Data.(*eventlog.Deleted); deleted {
				return nil
			}
			fold(r, e, r.Header().Seq)
		}
	}
	return r
}
