package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// NewestItemOf returns when the newest open item of a rule was created, among those created up to a time; 0 if it has none.
func (s *State) NewestItemOf(rule string, upTo eventlog.Time) (newest eventlog.Time) {
	counts := func(job *Job) bool {
		return job != nil && job.Rule == rule && !job.Status.Final() && job.Created <= upTo
	}

	var stored []string
	for _, status := range []Status{Queued, Processing} {
		prefix := listPrefix(ItemsByCreation, OfRule(rule), status)
		for key := range scanBackward(s.backing.rows, prefix, after(timeKey(prefix, upTo, ""))) {
			if id := parseTimeKey(key[len(prefix):]).ID; counts(s.Job(id)) { // the index is as old as the last checkpoint
				stored = append(stored, id)
				break
			}
		}
	}

	for _, job := range s.jobsAmong(stored, counts) {
		newest = max(newest, job.Created)
	}
	return newest
}

// KeyOpenSince says that a key has open jobs which were created up to a time, or which follow a rule's item of that age, as
// its successor and its rerun do.
func (s *State) KeyOpenSince(key string, at eventlog.Time) bool {
	open := s.OpenFamily(key)
	if len(open) == 0 {
		return false
	}

	isOld := func(job *Job) bool { return job != nil && job.Created <= at }
	isItemOfRule := func(job *Job) bool { return job.Rule != "" }
	return slices.ContainsFunc(open, isOld) || !slices.ContainsFunc(open, isItemOfRule) && isOld(s.Job(s.keysBegan.get(key).Job))
}
