package check

import (
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// kindStep is the kind of a step that an attempt does. All other kinds wait.
const kindStep = "step"

// progress is what steps and signals add to an item or a run. Other jobs have none, which saves memory.
type progress struct {
	version  int                   // of the code, from the first step or wait on
	steps    map[string]storedStep // by name
	wait     *wait                 // nil if none is open
	signals  []signal              // those that no step has taken, the oldest first
	heritage *heritage             // nil unless it is the rerun of a run with such signals
	caller   *Job                  // the run whose step has created this one
	depth    int                   // how many callers it has above it

	staged   []Call // for the next wait
	stagedIn int    // their attempt
	copyFrom string // the job whose work it has yet to copy
}

// storedStep is a step that has ended.
type storedStep struct {
	seq     uint64
	attempt int  // that was the last one then; 0 for a step that a repeated run has kept
	worked  bool // its function has run to its end in that attempt
}

func (l *Job) ensureProgress() *progress {
	if l.progress == nil {
		l.progress = &progress{steps: map[string]storedStep{}}
	}
	return l.progress
}

// made returns the progress of a job, or an empty one.
func (l *Job) made() progress {
	if l.progress == nil {
		return progress{}
	}
	return *l.progress
}

// Steps returns how many steps of an item or a run have ended.
func (l *Job) Steps() int { return len(l.made().steps) }

// lasts says that a run has stored a step or begun a wait. It then keeps its code, and outlives its trigger.
func (l *Job) lasts() bool { return l.made().version != 0 }

// steps judges the steps, waits, signals and calls of items and runs.
type steps struct {
	findings *Findings
	hold     *hold
	touched  []*Job // by a wait or a signal in this commit
	retried  *Job   // its attempt has just failed in this commit, so its steps in progress may fail for good
}

// keep judges S1 of the steps that a new run keeps: they are steps of the run that it repeats, which may be nil.
func (s *steps) keep(l, repeated *Job, e *Event) {
	if e.Data.Steps == nil {
		return
	}
	var kept []struct{ Name string }
	if err := json.Unmarshal(e.Data.Steps, &kept); err != nil || repeated == nil {
		s.findings.fail("S1", e.place(), "run %s is created at %d with steps that are not those of a run that it repeats", l.ID, e.Seq)
		return
	}
	for _, step := range kept {
		if _, has := repeated.made().steps[step.Name]; !has {
			s.findings.fail("S1", e.place(), "run %s at %d keeps the step %q, which %s does not have", l.ID, e.Seq, step.Name, repeated.ID)
		}
		s.store(l, e, step.Name, storedStep{seq: e.Seq})
	}
}

// store judges S1: names are unique.
func (s *steps) store(l *Job, e *Event, name string, step storedStep) {
	p := l.ensureProgress()
	if before, twice := p.steps[name]; twice {
		s.findings.fail("S1", e.place(), "step %q of %s %s ends at %d, and has ended at %d", name, l.Kind, l.ID, e.Seq, before.seq)
		return
	}
	p.steps[name] = step
}

// ended judges a step_ended of an open job.
func (s *steps) ended(l *Job, e *Event) {
	d, p := &e.Data, l.ensureProgress()
	if d.Number != len(p.steps)+1 {
		s.findings.fail("S1", e.place(), "%s %s has step %d at %d, after %d", l.Kind, l.ID, d.Number, e.Seq, len(p.steps))
	}
	s.store(l, e, d.name(), storedStep{seq: e.Seq, attempt: d.Attempt, worked: d.Kind == kindStep && d.Error == nil})
	n := len(l.Claims)
	if n == 0 || d.Attempt != l.Claims[n-1].Attempt || d.Executor != l.Claims[n-1].Executor || d.Run != l.run {
		s.findings.fail("S2", e.place(), "step %q of %s %s at %d is of attempt %d of %s on %s, which is not the last one", d.name(), l.Kind, l.ID, e.Seq, d.Attempt, d.Run, d.Executor)
		return
	}
	c := &l.Claims[n-1]
	if !d.Choices {
		s.pin(l, c, e, d.version())
	}
	switch {
	case p.wait != nil && d.Kind != kindStep:
		s.endWait(l, e)
	case d.Kind != kindStep:
		if !l.open || !c.automation || !d.Skipped && d.Error == nil { // an automation passes steps that it cannot begin
			s.findings.fail("S3", e.place(), "the %s %q of %s %s ends at %d, and no wait is open", d.Kind, d.name(), l.Kind, l.ID, e.Seq)
		}
	case !l.open && (s.retried != l || d.Error == nil):
		s.findings.fail("S2", e.place(), "step %q of %s %s is stored at %d, after attempt %d has ended", d.name(), l.Kind, l.ID, e.Seq, d.Attempt)
	}
	l.retry = time.Time{}
}

// pin judges the version of a step or a wait. The first one has the newest code of its claim (C6), and it stays (S5).
func (s *steps) pin(l *Job, c *Claim, e *Event, version int) {
	switch p := l.ensureProgress(); {
	case p.version != 0:
		s.judgePinned(l, e, version)
	case c.version != 0 && version != c.version:
		s.findings.fail("C6", e.place(), "%s %s begins its steps at %d with version %d of %s, the newest at its claim was %d", l.Kind, l.ID, e.Seq, version, c.target, c.version)
		fallthrough
	default:
		p.version = version
	}
}

// judgePinned judges S5.
func (s *steps) judgePinned(l *Job, e *Event, version int) {
	if version != l.progress.version {
		s.findings.fail("S5", e.place(), "%s of %s %s at %d has version %d, its steps began with version %d", e.Type, l.Kind, l.ID, e.Seq, version, l.progress.version)
	}
}

// judgeSteps judges the steps that an attempt began by the functions' journal. None runs again after its end was
// stored (S7), and the log has each one that the code was told is stored (L1).
func (j *journal) judgeSteps(l *Job, c *Claim, x *Line) {
	for _, ran := range x.Steps {
		stored, has := l.made().steps[ran.Name]
		here := stepOfAttempt{c, ran.Name}
		switch j.began[here]++; {
		case has && stored.attempt < c.Attempt:
			j.findings.fail("S7", l.place(c.Seq), "step %q of %s %s ran in attempt %d, after its end was stored at %d", ran.Name, l.Kind, l.ID, x.Attempt, stored.seq)
		case j.began[here] > 1:
			j.findings.fail("S7", l.place(c.Seq), "step %q of %s %s ran twice in attempt %d", ran.Name, l.Kind, l.ID, x.Attempt)
		case ran.Stored && (!has || stored.attempt != c.Attempt):
			j.findings.fail("L1", l.place(max(c.Seq, stored.seq)), "attempt %d of %s %s was told that its step %q is stored, and the log does not have it", x.Attempt, l.Kind, l.ID, ran.Name)
		}
	}
}

// stepOfAttempt identifies one try of a step.
type stepOfAttempt struct {
	claim *Claim
	name  string
}

// judgeWork judges S7: each step with a result ran in the attempt that has stored it.
func (j *journal) judgeWork(l *Job) {
	steps := l.made().steps
	for _, name := range slices.Sorted(maps.Keys(steps)) {
		step := steps[name]
		n := slices.IndexFunc(l.Claims, func(c Claim) bool { return c.Attempt == step.attempt })
		if step.worked && n >= 0 && j.began[stepOfAttempt{&l.Claims[n], name}] == 0 {
			j.findings.fail("S7", l.place(step.seq), "step %q of %s %s has a result at %d, and did not run in attempt %d", name, l.Kind, l.ID, step.seq, step.attempt)
		}
	}
}
