package check

import (
	"strings"
	"time"
)

// Run is a run of a trigger or of a call.
type Run struct {
	Job
	Trigger      string // "": somebody called
	ScheduledFor time.Time
	Manual       bool

	try        bool      // rules do not see it
	released   time.Time // when its occurrence was fired, if that may have waited for another run
	life       *Trigger  // its trigger, before any deletion; nil for a call
	reruns     []*Run
	successors []*Job // the items that continue its work
	otherUser  bool   // its success does not settle a due time
}

func (j *jobs) run(e *Event) {
	r, known := j.runs[e.Subject]
	at := e.Data.ScheduledFor
	if e.verb == "created" {
		if known || j.items["sci_"+strings.TrimPrefix(e.Subject, "run_")] != nil {
			j.findings.fail("R1", e.place(), "run %s is created again at %d", e.Subject, e.Seq)
		}
		r := &Run{Job: Job{
			Kind: "run", ID: e.Subject, Due: at, Status: queued,
			partition: e.Partition, born: e.Seq, target: e.Data.target(), run: e.Subject, runner: runner(e),
			first: e.Data.FirstScheduledFor, priority: e.Data.priorityOr(0), draft: bool(e.Data.Draft),
		}, ScheduledFor: at, try: e.Data.Try, otherUser: e.Data.OtherUser}
		j.judgeRetry(&r.Job, e)
		if of := j.runs[e.Data.RetryOf]; of != nil {
			of.reruns = append(of.reruns, r)
		}
		j.judgeKept(&r.Job, e)
		if by := e.Data.CalledBy; by != nil {
			j.steps.called(&r.Job, j.get(by.Run), e)
			j.judgeContext("S6", &r.Job, j.get(by.Run), e)
		}
		j.runs[e.Subject] = r
		return
	}
	if !known {
		j.findings.fail("R1", e.place(), "%s at %d is of run %s, which was never created", e.Type, e.Seq, e.Subject)
		return
	}
	if e.verb == "signaled" || e.verb == "cancel_requested" || e.verb == "retry_advanced" || e.verb == "handed_over" || e.verb == "work_copied" { // they name no attempt
		j.judgeAttempt(&r.Job, e)
		return
	}
	if e.Data.Run != r.ID {
		j.findings.fail("R2", e.place(), "%s of run %s at %d says that it is of run %q", e.Type, r.ID, e.Seq, e.Data.Run)
	}
	if !at.Equal(r.ScheduledFor) {
		j.findings.fail("C6", e.place(), "%s of run %s at %d says %s, it is scheduled for %s", e.Type, r.ID, e.Seq, timeText(at), timeText(r.ScheduledFor))
	}
	if r.life != nil && e.verb == "claimed" {
		j.judgeStart(r, e)
	}
	j.judgeAttempt(&r.Job, e)
}

// add adds a run that a trigger has fired. It returns whether the run is new.
func (j *jobs) add(r *Run) bool {
	_, known := j.runs[r.ID]
	j.runs[r.ID] = r
	return !known
}

// judgeRetry judges L2 of a run that repeats another one. That one has ended, and both run the
// same function. The new one knows when the first run was due. Its request may name any user.
func (j *jobs) judgeRetry(l *Job, e *Event) {
	of := e.Data.RetryOf
	if of == "" {
		return
	}
	before := j.get(of)
	switch {
	case before == nil || before.run != of || !before.ended():
		j.findings.fail("L2", e.place(), "run %s at %d repeats run %s, which has not ended", l.ID, e.Seq, of)
	case l.target != before.target:
		j.findings.fail("L2", e.place(), "run %s at %d repeats run %s and runs %s, that ran %s", l.ID, e.Seq, of, l.target, before.target)
	default:
		j.judgeContext("L2", l, before, e)
	}
}

// judgeStart judges a claim by the state of the trigger (C5, C7).
func (j *jobs) judgeStart(r *Run, e *Event) {
	switch t := r.life; {
	case r.lasts(): // it goes on, whatever happens to its trigger
	case t.Status == deleted || t.replaced:
		j.findings.fail("C7", e.place(), "run %s is claimed at %d, after trigger %s was deleted", r.ID, e.Seq, t.ID)
	case t.Status == paused && !r.Manual && !r.begun():
		j.findings.fail("C5", e.place(), "run %s is claimed at %d, while trigger %s is paused", r.ID, e.Seq, t.ID)
	}
}

// judgeWaiting judges that a pause or a deletion ends waiting runs in the same commit.
func (s *schedules) judgeWaiting(t *Trigger, seq uint64) {
	for _, r := range t.openRuns() {
		switch {
		case r.Status != queued || r.lasts():
		case t.Status == deleted:
			s.findings.fail("C7", t.place(seq), "run %s still waits after trigger %s was deleted at %d", r.ID, t.ID, seq)
		case !r.Manual && !r.begun():
			s.findings.fail("C5", t.place(seq), "run %s still waits after trigger %s was paused at %d", r.ID, t.ID, seq)
		}
	}
}
