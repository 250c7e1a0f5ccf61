package projection

import (
	"cmp"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// A family is a FIFO queue while one of its jobs comes from a rule with one_at_a_time. Only the head of a queue may begin.
// In any other family, only the jobs with Follows wait for the head. So a keyed job without that flag costs no read.

// keyQueues has what the leader needs to start the next job of a queue. Its maps are by family, unless they say otherwise.
type keyQueues struct {
	// blocked has the due jobs that Hold has taken back.
	blocked map[string]*blockedJobs
	// draining has the runs that have ended while their calls are open, each with the rule of the job that had the key.
	draining map[string]map[string]string
	// drains is the family of each of these runs.
	drains map[string]string
}

type blockedJobs struct {
	// turn saves Hold from reading the family for each job. Invariant: it equals State.turnOf.
	turn turn
	byID map[string]*Due
}

// turn says for which job the others of a family wait. It is zero if none waits.
type turn struct {
	id      string
	ofQueue bool // else only the jobs with Follows wait
}

func (t turn) blocks(id string, follows bool) bool {
	return t.id != "" && t.id != id && (follows || t.ofQueue)
}

// head returns the id of the job that has begun, or else of the first one to arrive. It is "" without open jobs.
func (f family) head() string {
	// A job that an earlier release has restated has no Arrival. Those releases keep the order in the due times.
	byArrival := !slices.ContainsFunc(f.Open, func(job KeyedJob) bool { return job.Arrival == 0 })

	// The item of a caller, or a successor, may be due next week. It takes its turn by that time.
	var arrived, timed *KeyedJob
	for n := range f.Open {
		if job := &f.Open[n]; job.Rule != "" || job.Rerun {
			arrived = firstOf(arrived, job, byArrival)
		} else {
			timed = firstOf(timed, job, false)
		}
	}

	return cmp.Or(firstOf(arrived, timed, false), new(KeyedJob)).ID
}

// firstOf returns the job that stands before the other one. Each may be nil.
func firstOf(a, b *KeyedJob, byArrival bool) *KeyedJob {
	var inOrder bool
	switch {
	case a == nil || b == nil:
		inOrder = a != nil
	case a.Begun != b.Begun:
		inOrder = a.Begun
	case !byArrival && a.RunDateTime != b.RunDateTime:
		inOrder = a.RunDateTime < b.RunDateTime
	default:
		inOrder = cmp.Or(cmp.Compare(a.Arrival, b.Arrival), cmp.Compare(a.ID, b.ID)) < 0
	}

	if inOrder {
		return a
	}
	return b
}

func (s *State) isQueue(name string, f family) bool {
	for _, rule := range s.queues.draining[name] {
		if s.rules.oneAtATime[rule] {
			return true
		}
	}
	return slices.ContainsFunc(f.Open, func(job KeyedJob) bool { return s.rules.oneAtATime[job.Rule] })
}

func (f family) hasFollower() bool {
	return slices.ContainsFunc(f.Open, func(job KeyedJob) bool { return job.Follows })
}

// turnOf returns the turn of a family: that of the head, or before it that of a run whose calls have outlasted it.
func (s *State) turnOf(name string) turn {
	f := s.families.peek(name)
	isQueue := s.isQueue(name, f)

	switch runs := s.queues.draining[name]; {
	case !isQueue && !f.hasFollower():
		return turn{}
	case len(runs) > 0:
		return turn{slices.Min(slices.Collect(maps.Keys(runs))), isQueue}
	}
	return turn{f.head(), isQueue}
}

// HasFollower says that an open job of a key has Follows.
func (s *State) HasFollower(key string) bool { return s.families.get(key).hasFollower() }

// HasKeyQueues says that one_at_a_time may block some jobs with a key.
func (s *State) HasKeyQueues() bool { return len(s.rules.oneAtATime) > 0 }

// JoinsQueue says whether a new job with a key and a rule would be in a queue. The rule may be "".
func (s *State) JoinsQueue(key, rule string) bool {
	return key != "" && (s.rules.oneAtATime[rule] || s.isQueue(key, s.families.get(key)))
}

// QueueHead returns the open job at the head of a key's queue. It is nil if the key is no queue, or has a number.
func (s *State) QueueHead(key string) *Job {
	f := s.families.get(key)
	if !s.isQueue(key, f) {
		return nil
	}
	return s.Job(f.head())
}

// mayQueue says that a job has a key and has not begun.
func (job *Job) mayQueue() bool { return job.Key != "" && job.FirstClaimed == 0 }

// QueuedBehind returns the id of the item or the run for which a job waits in the queue of its key; "" if there is none.
func (s *State) QueuedBehind(job *Job) string { return s.turnBefore(job).id }

// turnBefore returns the turn that blocks a job, or zero.
func (s *State) turnBefore(job *Job) turn {
	if !job.mayQueue() || !job.Follows && !s.HasKeyQueues() {
		return turn{}
	}

	var current turn
	name := FamilyOf(job.Key)
	if blocked := s.queues.blocked[name]; blocked != nil {
		current = blocked.turn
	} else {
		current = s.turnOf(name)
	}

	if !current.blocks(job.ID, job.Follows) {
		return turn{}
	}
	return current
}

// WaitsForKey says that a job does not begin because of one_at_a_time or Follows: see QueuedBehind.
func (s *State) WaitsForKey(job *Job) bool { return s.QueuedBehind(job) != "" }

// holdBehindKey is the part of Hold for queues.
func (s *State) holdBehindKey(d *Due) (held bool) {
	if !d.mayQueue || !d.follows && !s.HasKeyQueues() { // it saves a read
		return false
	}

	job := s.jobs.peek(d.ID)
	before := s.turnBefore(job)
	if before.id == "" {
		return false
	}

	name := FamilyOf(job.Key)
	if s.queues.blocked[name] == nil {
		s.queues.blocked[name] = &blockedJobs{turn: before, byID: map[string]*Due{}}
	}
	s.queues.blocked[name].byID[d.ID] = d
	return true
}

// keepQueue follows each event of a job, after keepKey and openRuns.keep.
func (s *State) keepQueue(job *Job) {
	if job.Status.Final() && job.HasSteps() {
		s.keepDraining(job.RunID())
	}
	if caller := job.awaitingRun(); caller != "" {
		s.keepDraining(caller)
	}

	if job.Key == "" {
		return
	}

	name := FamilyOf(job.Key)
	if blocked := s.queues.blocked[name]; blocked != nil {
		delete(blocked.byID, job.ID) // the entry is stale
	}
	s.advanceQueue(name)
}

// advanceQueue returns the blocked jobs of a family that may begin now to the due index.
func (s *State) advanceQueue(name string) {
	blocked := s.queues.blocked[name]
	if blocked == nil {
		return
	}

	blocked.turn = s.turnOf(name)
	if !blocked.turn.ofQueue {
		for id, d := range blocked.byID {
			if !blocked.turn.blocks(id, d.follows) {
				s.PutBack(d)
				delete(blocked.byID, id)
			}
		}
	}

	if head := blocked.byID[blocked.turn.id]; head != nil {
		s.PutBack(head)
		delete(blocked.byID, head.ID)
	}

	if len(blocked.byID) == 0 {
		delete(s.queues.blocked, name)
	}
}

// keepDraining notes whether a run has ended while its calls are open. These block the key of the topmost caller.
func (s *State) keepDraining(run string) {
	q := &s.queues
	name, noted := q.drains[run]
	calls := s.open.byOwner[run]

	switch drains := len(calls) > 0 && hasEnded(s.Run(run)); {
	case noted && !drains:
		delete(q.drains, run)
		delete(q.draining[name], run)
		if len(q.draining[name]) == 0 {
			delete(q.draining, name)
		}
		s.advanceQueue(name)

	case !noted && drains:
		top := s.topKeyOfCalls(run)
		if top.Key == "" {
			return
		}

		name = top.Key
		if q.draining[name] == nil {
			q.draining[name] = map[string]string{}
		}
		q.draining[name][run] = top.Rule
		q.drains[run] = name
		s.advanceQueue(name)
	}
}

// topKeyOfCalls is the TopKey of the open calls of a run, which all have the same one. That run may be pruned.
func (s *State) topKeyOfCalls(run string) eventlog.RuleKey {
	for id := range s.open.byOwner[run] {
		if call := s.Job(id); call.Caller != "" { // a successor has a key of its own
			return s.TopKey(call)
		}
	}
	return s.TopKey(s.Run(run))
}

// TopKey returns the key for which a job works: its own, or that of its topmost caller. It is zero if there is none.
func (s *State) TopKey(job *Job) eventlog.RuleKey {
	for ; job != nil; job = s.Run(cmp.Or(job.Caller, job.RetryOf)) { // calls of earlier releases have no CallerKey
		if key := job.ruleKey(); key.Key != "" {
			return key
		}
	}
	return eventlog.RuleKey{}
}

func (job *Job) ruleKey() eventlog.RuleKey {
	if job.Live.CallerKey != nil {
		return *job.Live.CallerKey
	}
	return eventlog.RuleKey{Key: FamilyOf(job.Live.Key), Rule: string(job.Live.Rule)}
}
