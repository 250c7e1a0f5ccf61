package check

import "slices"

// PartOf names the run whose work ends only with its last successor, and the trigger or the step that waits for it.
type PartOf struct {
	Run      string    `json:"run"`
	Trigger  string    `json:"trigger"`
	CalledBy *CalledBy `json:"called_by"`
	Decides  bool      `json:"decides"`
}

// handover is what a job has to do with the successors for which a schedule, a caller or a cancel waits.
type handover struct {
	partOf *PartOf // nil for the first run
	first  *Job    // of a successor; nil if the log lacks it
	parts  []*Job  // of the first run
}

// parts returns the successors that keep the work of a run open.
func (l *Job) parts() []*Job {
	if l.handover == nil {
		return nil
	}
	return l.handover.parts
}

// firstOfWork returns the run whose work a successor keeps open, or else the job itself.
func (l *Job) firstOfWork() *Job {
	if l.handover == nil || l.handover.first == nil {
		return l
	}
	return l.handover.first
}

// workEnded says that a run and its last successor have ended.
func (l *Job) workEnded() bool {
	return l.ended() && !slices.ContainsFunc(l.parts(), func(part *Job) bool { return !part.ended() })
}

// hasResult says that a run has completed with a result of its own, or that a deciding successor has.
func (l *Job) hasResult() bool {
	if len(l.parts()) == 0 {
		return l.Status == completed
	}

	isResult := func(l *Job) bool { return l.Status == completed && !l.handsOn }
	return isResult(l) || slices.ContainsFunc(l.parts(), func(part *Job) bool { return part.handover.partOf.Decides && isResult(part) })
}

// joinWork judges a successor: it names the first run of its sender, with the trigger (C9) and the call (S6) of that run.
func (j *jobs) joinWork(l *Job, e *Event) {
	part := e.Data.PartOf
	sender := j.get(e.Data.ScheduledBy)
	if part == nil {
		return
	}

	l.handover = &handover{partOf: part}
	first := j.get(part.Run)
	if first == nil || first.born == 0 { // the log has lost its creation
		return
	}

	l.handover.first = first
	if first.handover == nil {
		first.handover = new(handover)
	}
	first.handover.parts = append(first.handover.parts, l)

	var trigger string
	if r := j.runs[part.Run]; r != nil {
		trigger = r.Trigger
	}

	switch {
	case sender == nil || sender.firstOfWork() != first || part.Trigger != trigger:
		j.findings.fail("C9", e.place(), "item %s at %d is part of %s of trigger %q, which is not the work of its sender", l.ID, e.Seq, part.Run, part.Trigger)
	case !isCall(first, part.CalledBy):
		j.findings.fail("S6", e.place(), "item %s at %d is part of %s, and names another call than that run", l.ID, e.Seq, part.Run)
	}
}

// isCall says whether by is the call that has created a run. It is nil for other runs.
func isCall(l *Job, by *CalledBy) bool {
	caller := l.made().caller
	if caller == nil || by == nil {
		return caller == nil // the log may have lost the caller
	}

	wait := caller.made().wait
	if caller.ended() || wait == nil || wait.calls == nil {
		return caller.run == by.Run
	}
	return caller.run == by.Run && by.Index >= 0 && by.Index < len(wait.calls.runs) && wait.calls.runs[by.Index] == l
}
