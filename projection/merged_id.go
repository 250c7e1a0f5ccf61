package projection

import "github.com/belfryhq/belfry/eventlog"

// MergedInto returns the item that stands for an id since an eventlog.ItemMerged, or nil.
func (s *State) MergedInto(id string) *Job {
	item := s.mergedIDs.get(id)
	if item == "" || s.Job(id) != nil { // a different request may have taken the id since
		return nil
	}
	return s.Job(item)
}

func (s *State) keepMergedID(e *eventlog.Event) {
	if d, ok := e.Data.(*eventlog.ItemMerged); ok {
		s.mergedIDs.put(d.ID, e.Subject)
	}
}

// mayRestateMergedID says that the item is open, or has ended since the last mark. Otherwise the copy would outlast it.
func (s *State) mayRestateMergedID(_, item string, _ eventlog.Time) bool {
	job := s.jobs.peek(item)
	return job != nil && !s.history.LastMark().Ended(job)
}
