package projection

import (
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// evolveJob folds an event of an item or of a run.
func (s *State) evolveJob(e *eventlog.Event, seq uint64) {
	job := s.Job(e.Subject)
	if job == nil {
		job = &Job{ID: e.Subject}
		if e.Entity == eventlog.EntityRun {
			job.Kind = KindCall
		}
		job.apply(e, seq)
		s.arrivals.stamp(job, e, seq)
		s.addJob(job)
		s.noteOriginal(job)
		s.noteSuccessor(e)
	} else {
		job = s.jobs.edit(job.ID)
		was, due, pinned := groupOf(job), job.RunDateTime, job.pin()
		begins := job.beginsKey()
		point := flowPointOf(job, e.Time)
		if d, ok := e.Data.(*eventlog.Interrupted); ok && d.Unstarted {
			s.undoRateAndKey(job, d)
		}
		job.apply(e, seq)
		if d, claimed := e.Data.(*eventlog.Claimed); claimed {
			s.saveRateAndKey(job, d, begins)
			s.noteClaim(job, begins)
		}
		s.noteFlow(point, job, e)
		s.movePin(pinned, job.pin())
		if now := groupOf(job); now != was {
			s.count(was, -1)
			s.count(now, 1)
		}
		if job.RunDateTime != due {
			s.noteMove(job.ID, due, seq)
		}
	}
	s.keepSteps(job, e)
	s.noteTaskSteps(job, e)
	s.keepCallRows(job, e)
	s.keepScheduled(e)
	s.keepMergedID(e)
	s.keepGates(e)
	s.noteArrival(job, e)
	s.countFailure(job)
	s.tellCaller(job, e)
	s.noteCallRerun(job)
	if job.Status.Final() {
		s.updateWork(job)
	}
	s.keepJob(job)
	s.wakeTrigger(job)
}

// noteOriginal tells a run that a new job reruns or continues it.
func (s *State) noteOriginal(job *Job) {
	if of := s.JobOf(job.Original()); of != nil {
		of = s.jobs.edit(of.ID)
		of.Live.Forked = of.Repeated
		of.Repeated = true
	}
}

// noteClaim keeps what holds for an attempt, also if its function changes meanwhile.
func (s *State) noteClaim(job *Job, beginsKey bool) {
	if name := FamilyOf(job.Key); beginsKey {
		s.keysBegan.put(name, keyBegan{max(s.FamilyBegan(name), job.FirstClaimed), job.Rule, job.ID})
	}
	r, target := job.run(), s.Target(job)
	r.Version = versionOf(target).Version
	r.Timeout = 0
	if f, ok := target.(*Function); ok {
		f = withDraft(f, job.Live.Draft)
		r.Timeout = f.Timeout
		r.KillAfter = f.KillAfter
		r.RunsPerWorker = job.RunsPerWorker(f)
	}
}

// adoptJob takes a restated job.
func (s *State) adoptJob(id string, job *Job) {
	if old := s.jobs.get(id); old != nil {
		s.count(groupOf(old), -1)
		s.movePin(old.pin(), pin{})
	}
	job.noteCanvas() // an earlier release has not
	s.addJob(job)
	s.movePin(pin{}, job.pin())
	s.keepJob(job)
}

// forgetJob follows the deletion of a job that has ended with history.
func (s *State) forgetJob(job *Job) {
	s.count(groupOf(job), -1)
	s.forgetKey(job)
	s.leaveWork(job)
}

// addJob takes a new job. keepJob must follow.
func (s *State) addJob(job *Job) {
	if highest := s.local.Highest.like(job.ID); job.ID > *highest {
		*highest = job.ID
		s.jobs.insert(job.ID, job)
	} else {
		s.jobs.put(job.ID, job)
	}
	s.count(groupOf(job), 1)
	s.joinWork(job)
}

// keepJob notes a job after an event, in the indexes that decisions read.
func (s *State) keepJob(job *Job) {
	s.keepKey(job)
	s.open.keep(job)
	s.due.keep(job)
	s.keepQueue(job)
}

// noteMove remembers the due time that an item had before a commit: see Snapshot.MovedSince.
func (s *State) noteMove(id string, from eventlog.Time, seq uint64) {
	if key := numberKey(seq) + id; s.moves.cached(key) == nil {
		s.moves.insert(key, from)
	}
}

// releaseJob lets a saved job leave memory, unless it runs.
func (s *State) releaseJob(job *Job) bool {
	s.due.release(job.ID)
	s.work.noteSaved(job)
	return job.Status != Processing
}

// Job finds a job by its id, or returns nil. The job is read-only; Copy it to keep it. Later events may change it or
// not, so find it again after them.
func (s *State) Job(id string) *Job {
	if id > *s.local.Highest.like(id) {
		return nil
	}
	return s.jobs.get(id)
}

// highestIDs are the highest ids of jobs. Generated ids ascend, so a create needs no read to know that its id is free.
type highestIDs struct {
	Item string `cbor:"1,keyasint"`
	Run  string `cbor:"2,keyasint"`
}

func (h *highestIDs) like(id string) *string {
	if strings.HasPrefix(id, eventlog.PrefixRun) {
		return &h.Run
	}
	return &h.Item
}

// Run finds the item or the run that a run's id names, or returns nil.
func (s *State) Run(id string) *Job {
	if job := s.JobOf(id); job != nil && job.RunID() == id && (job.Kind != KindItem || job.FirstClaimed != 0) {
		return job
	}
	return nil
}

// JobOf finds a job by the id of its item or its run, also if that has not begun. It returns nil for an unknown id.
func (s *State) JobOf(id string) *Job {
	if !strings.HasPrefix(id, eventlog.PrefixRun) {
		return s.Job(id)
	}
	if job := s.Job(id); job != nil {
		return job
	}
	return s.Job(eventlog.ItemOfRun(id))
}

// OpenClaims calls f with every job that has an open attempt.
func (s *State) OpenClaims(f func(*Job)) {
	for _, job := range s.jobs.inMemory() {
		if job.Live.Run != nil && job.Live.Run.Open {
			f(job)
		}
	}
}

// jobsAmong lists the matching jobs by id. stored are the ids that an index of the store has for the match. That index
// lacks what is not saved yet, so all jobs in memory are candidates, too.
func (s *State) jobsAmong(stored []string, match func(*Job) bool) (jobs []*Job) {
	found := map[string]*Job{}
	for _, id := range stored {
		if job := s.Job(id); job != nil && match(job) {
			found[id] = job
		}
	}
	for id, job := range s.jobs.inMemory() {
		if match(job) {
			found[id] = job
		}
	}
	for _, id := range slices.Sorted(maps.Keys(found)) {
		jobs = append(jobs, found[id])
	}
	return jobs
}
