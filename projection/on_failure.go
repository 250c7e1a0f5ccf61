package projection

import "github.com/belfryhq/belfry/eventlog"

// HandledBy lists the functions whose on_failure is a handler, in the order of their ids.
func (s *State) HandledBy(handler string) (found []*Function) {
	d := s.definitions[eventlog.EntityFunction]

	first, _ := d.byHandler.search(handler, "")
	for _, entry := range d.byHandler[first:] {
		if entry.key != handler {
			break
		}
		found = append(found, d.byID.get(entry.id).(*Function))
	}
	return found
}

func (f *Function) refersTo(id string) string {
	if f.OnFailure != nil && f.OnFailure.ID == id {
		return "on_failure of the function"
	}
	return ""
}
