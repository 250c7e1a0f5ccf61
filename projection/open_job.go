package projection

// openJobRowsMax bounds the index rows that OpenJobAs reads, since the leader's loop waits meanwhile.
const openJobRowsMax = 50_000

// OpenJobAs returns one open item or run of a target that runs as a user, as an example for a message. It returns nil if there
// is none, and may do so if the target has very many open jobs of other users.
func (s *State) OpenJobAs(target, user string) *Job {
	fits := func(job *Job) bool {
		return job != nil && job.Target == target && job.Runner == user && !job.Status.Final()
	}

	found := s.jobsAmong(s.storedOpenJob(target, fits), fits)
	if len(found) == 0 {
		return nil
	}
	return found[0]
}

// storedOpenJob returns the id of the first stored open job of a target that fits, or no id.
func (s *State) storedOpenJob(target string, fits func(*Job) bool) []string {
	rows := 0
	for _, prefix := range []string{
		listPrefix(RunsByStart, OfTarget(target), Processing),
		listPrefix(RunsByStart, OfTarget(target), Queued),
		listPrefix(ItemsByCreation, OfTarget(target), Queued),
	} {
		for _, value := range scan(s.backing.rows, prefix, after(prefix)) {
			rows++
			if rows > openJobRowsMax {
				return nil
			}

			var entry Entry
			entry.decode(value)
			if fits(&entry.Job) && fits(s.Job(entry.ID)) { // memory may be ahead of the index
				return []string{entry.ID}
			}
		}
	}
	return nil
}
