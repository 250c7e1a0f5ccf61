package projection

import "github.com/belfryhq/belfry/eventlog"

// ClaimUndo has what an open claim has overwritten or used up. A hand-back before the start of the code restores it.
// The first claim of a job without a rate and a key needs none. Its value never changes.
type ClaimUndo struct {
	// Of the attempt before.
	Executor string        `json:"executor" cbor:"1,keyasint,omitempty"`
	Claimed  eventlog.Time `json:"claimed" cbor:"2,keyasint,omitempty"`
	ClaimSeq uint64        `json:"claim_seq" cbor:"3,keyasint,omitempty"`
	RetryAt  eventlog.Time `json:"retry_at" cbor:"4,keyasint,omitempty"`
	Took     uint32        `json:"took" cbor:"5,keyasint,omitempty"`

	// The rates of which the claim has used a start, each with its Bound.Step.
	Limit     string `json:"limit" cbor:"6,keyasint,omitempty"`
	Group     string `json:"group" cbor:"7,keyasint,omitempty"`
	Step      int64  `json:"step" cbor:"8,keyasint,omitempty"`
	GroupStep int64  `json:"group_step" cbor:"9,keyasint,omitempty"`

	KeyBegan keyBegan `json:"key_began" cbor:"10,keyasint,omitzero"`
}

// Attempts is the attempt number that code and users see. It counts an open claim, and no claim that was handed back unstarted.
func (r *Execution) Attempts() int { return r.Attempt - r.UnstartedClaims }

func (r *Execution) undo() ClaimUndo {
	if r.Undo == nil {
		return ClaimUndo{}
	}
	return *r.Undo
}

// saveAttempt keeps the fields that the next claim overwrites.
func (job *Job) saveAttempt() {
	if job.FirstClaimed != 0 {
		r := job.run()
		r.Undo = &ClaimUndo{Executor: r.Executor, Claimed: r.Claimed, ClaimSeq: r.ClaimSeq, RetryAt: r.RetryAt, Took: job.Took}
	}
}

// saveRateAndKey keeps what a claim takes from other rows. Call it before these change.
func (s *State) saveRateAndKey(job *Job, claim *eventlog.Claimed, beginsKey bool) {
	undo := job.run().undo()
	if beginsKey {
		undo.KeyBegan = s.keysBegan.get(FamilyOf(job.Key))
	}
	if claim.NextStart != 0 || claim.GroupNextStart != 0 {
		l := s.Limit(claim.Limit)
		undo.Limit = claim.Limit
		undo.Group = claim.Group
		undo.Step = l.boundOf(nil).Step
		undo.GroupStep = l.boundOf(&claim.Group).Step
	}

	if undo != (ClaimUndo{}) {
		job.run().Undo = new(undo)
	}
}

// undoClaim makes the job what it was before its open claim. Only the number of the claim stays used.
func (job *Job) undoClaim() {
	r := job.run()
	r.UnstartedClaims++
	job.Status = Queued

	if r.Attempts() == 0 {
		job.FirstClaimed = 0
		*r = Execution{Attempt: r.Attempt, UnstartedClaims: r.UnstartedClaims, Claimed: r.Claimed, Declined: r.Declined}
		return
	}

	if undo := r.Undo; undo != nil { // a row that an earlier release has restated lacks it
		r.Executor = undo.Executor
		r.Claimed = undo.Claimed
		r.ClaimSeq = undo.ClaimSeq
		r.RetryAt = undo.RetryAt
		job.Took = undo.Took
	}
	r.Open = false
	r.Undo = nil
}

// undoRateAndKey returns what the open claim of a job took from other rows. Call it before undoClaim.
func (s *State) undoRateAndKey(job *Job, d *eventlog.Interrupted) {
	refund := func(group *string, next int64) {
		if next != 0 {
			key := gateKey(d.Limit, group)
			row := s.gates.get(key)
			row.Next = next
			s.gates.put(key, row)
		}
	}
	refund(nil, d.NextStart)
	refund(&d.Group, d.GroupNextStart)

	if !s.beganKeyLast(job) {
		return
	}
	if before := job.run().undo().KeyBegan; before.Time != 0 {
		s.keysBegan.put(FamilyOf(job.Key), before)
	} else {
		s.keysBegan.delete(FamilyOf(job.Key))
	}
}

// readsOfHandBack names the rows that undoRateAndKey reads.
func (s *State) readsOfHandBack(job *Job, d *eventlog.Interrupted, need func(statedTable, string)) {
	if job == nil || !d.Unstarted {
		return
	}

	need(s.keysBegan, FamilyOf(job.Key))
	if d.Limit != "" {
		need(s.gates, gateKey(d.Limit, nil))
		need(s.gates, gateKey(d.Limit, &d.Group))
	}
}

// beganKeyLast says that at_most_every counts from the open claim of a job.
func (s *State) beganKeyLast(job *Job) bool {
	return job.run().Attempts() == 1 && s.keysBegan.get(FamilyOf(job.Key)).Job == job.ID
}

// FamilyBeganWithout is FamilyBegan of a job's key, as it is once the job's open claim is undone.
func (s *State) FamilyBeganWithout(job *Job) eventlog.Time {
	if s.beganKeyLast(job) {
		return job.Live.Run.undo().KeyBegan.Time
	}
	return s.FamilyBegan(FamilyOf(job.Key))
}

// Refund returns the next starts under the rates of a job, without its open claim. It is zero if they stay as they are.
func (s *State) Refund(job *Job) eventlog.Limited {
	r := job.Live.Run
	undo := r.undo()
	if l := s.Limit(undo.Limit); l == nil || l.CreatedDate > r.Claimed {
		return eventlog.Limited{}
	}

	next := s.gates.peek(gateKey(undo.Limit, nil)).nextWithout(r.Claimed, undo.Step)
	groupNext := s.gates.peek(gateKey(undo.Limit, &undo.Group)).nextWithout(r.Claimed, undo.GroupStep)
	if next == 0 && groupNext == 0 {
		return eventlog.Limited{}
	}
	return eventlog.Limited{Limit: undo.Limit, Group: undo.Group, NextStart: next, GroupNextStart: groupNext}
}

// nextWithout is Next without one claim, or 0 if nothing can be refunded. Later claims may have used the time that has
// passed since that claim, so this time is deducted. A whole step would let the next start follow them too closely.
func (r gateRow) nextWithout(claimed eventlog.Time, step int64) int64 {
	passed := micros(r.Claimed - claimed)
	if r.Step != step || passed < 0 || passed >= step {
		return 0
	}
	return r.Next - (step - passed)
}

// PausesClaim says that a pause or a snooze would prevent the open claim of a job, if that were made now.
func (s *State) PausesClaim(job *Job, now eventlog.Time) bool {
	if s.isPaused(job.Target) || job.Live.Run.Attempts() == 1 && s.Rule(job.Rule).holds() {
		return true
	}

	closed := func(owner string, group *string) bool {
		g := s.Gate(owner, group, now)
		return g.Paused != 0 || g.Snoozed != 0
	}
	l := s.LimitOf(job.Target)
	if l == nil {
		return closed(job.Target, nil)
	}
	return closed(l.ID, nil) || l.GroupBy != "" && closed(l.ID, new(s.GroupOf(l, job.ID)))
}
