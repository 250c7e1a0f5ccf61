package check

import (
	"bytes"
	"encoding/json"
)

// Calls are the runs that a step asks for.
type Calls struct {
	Function   Reference `json:"function"`
	Automation Reference `json:"automation"`
	List       []Call    `json:"list"`
	Staged     int       `json:"staged"` // in place of List
}

// Call is one of Calls. One with a result does not run.
type Call struct {
	Data   json.RawMessage `json:"data"`
	Result json.RawMessage `json:"result"`
}

// CalledBy names the step that has created a run.
type CalledBy struct {
	Run   string `json:"run"`
	Step  string `json:"step"`
	Index int    `json:"index"`
	Depth int    `json:"depth"`
}

// calls are the calls of an open wait.
type calls struct {
	asked *Calls
	runs  []*Job // by index; nil until it is created
}

func newCalls(asked *Calls) *calls {
	if asked == nil {
		return nil
	}
	return &calls{asked, make([]*Job, len(asked.List))}
}

// stage judges S6 of a calls_staged: the portions of an attempt follow each other.
func (s *steps) stage(l *Job, e *Event) {
	p := l.ensureProgress()
	if p.stagedIn != e.Data.Attempt {
		p.stagedIn = e.Data.Attempt
		p.staged = nil
	}

	if e.Data.Offset != len(p.staged) {
		s.findings.fail("S6", e.place(), "%s %s stages call %d at %d, after %d calls", l.Kind, l.ID, e.Data.Offset, e.Seq, len(p.staged))
	}
	p.staged = append(p.staged, e.Data.List...)
}

// askedCalls returns the calls of a wait with their list, or nil. It judges S6: the same attempt has staged them all.
func (s *steps) askedCalls(l *Job, e *Event) *Calls {
	p := l.ensureProgress()
	staged := p.staged
	p.staged = nil

	asked := e.Data.Calls
	if asked == nil || asked.Staged == 0 {
		return asked
	}

	if p.stagedIn != e.Data.Attempt || asked.Staged != len(staged) {
		s.findings.fail("S6", e.place(), "%s %s waits at %d for %d calls that its attempt has not staged", l.Kind, l.ID, e.Seq, asked.Staged)
	}
	return &Calls{Function: asked.Function, Automation: asked.Automation, List: staged}
}

// Called says that a step has created a run.
func (l *Job) Called() bool { return l.made().caller != nil }

// count returns how many calls are not created yet, are open, and have failed or were canceled.
func (c *calls) count() (missing, open, unsuccessful int) {
	for n, run := range c.runs {
		switch {
		case c.asked.List[n].Result != nil:
		case run == nil:
			missing++
		case !run.workEnded():
			open++
		case !run.hasResult():
			unsuccessful++
		}
	}
	return missing, open, unsuccessful
}

// called judges S6 of a new run with a caller, which is nil if the log lacks it. The caller waits for this call, which is
// created once, as it was asked for.
func (s *steps) called(l, caller *Job, e *Event) {
	by := e.Data.CalledBy
	if caller == nil || caller.ended() || caller.made().wait == nil || caller.progress.wait.Step != by.Step || caller.progress.wait.calls == nil {
		s.findings.fail("S6", e.place(), "run %s at %d is called by step %q of %s, which does not wait for calls", l.ID, e.Seq, by.Step, by.Run)
		return
	}
	c, p := caller.progress.wait.calls, l.ensureProgress()
	p.caller, p.depth = caller, caller.progress.depth+1
	if by.Index < 0 || by.Index >= len(c.runs) || c.runs[by.Index] != nil || c.asked.List[by.Index].Result != nil {
		s.findings.fail("S6", e.place(), "run %s at %d is call %d of step %q of %s, which is not left to create", l.ID, e.Seq, by.Index, by.Step, by.Run)
		return
	}
	c.runs[by.Index] = l
	switch {
	case l.runner != caller.runner:
		s.findings.fail("S6", e.place(), "run %s at %d runs as %s, its caller %s as %s", l.ID, e.Seq, l.runner, by.Run, caller.runner)
	case l.target != c.asked.Function.ID+c.asked.Automation.ID || !bytes.Equal(normalized(e.Data.Data), normalized(c.asked.List[by.Index].Data)):
		s.findings.fail("S6", e.place(), "run %s at %d has another target or other data than call %d of step %q of %s", l.ID, e.Seq, by.Index, by.Step, by.Run)
	case by.Depth != p.depth:
		s.findings.fail("S6", e.place(), "run %s at %d has the depth %d, and %d callers above it", l.ID, e.Seq, by.Depth, p.depth)
	case l.partition != caller.partition:
		s.findings.fail("L7", e.place(), "run %s lives in partition %d, its caller %s in %d", l.ID, l.partition, by.Run, caller.partition)
	}
}

// judgeCalled judges S6 of the end of a step: all its calls have ended, and it fails if one has failed.
func (s *steps) judgeCalled(l *Job, c *calls, e *Event) {
	switch missing, open, unsuccessful := c.count(); {
	case missing+open > 0:
		s.findings.fail("S6", e.place(), "step %q of %s %s ends at %d, while %d calls are not created and %d are open", e.Data.name(), l.Kind, l.ID, e.Seq, missing, open)
	case unsuccessful > 0 && e.Data.Error == nil:
		s.findings.fail("S6", e.place(), "step %q of %s %s succeeds at %d, although %d calls have not", e.Data.name(), l.Kind, l.ID, e.Seq, unsuccessful)
	}
}

// judgeCancel judges S6: Belfry itself cancels a call only after its caller has ended, or for a resume.
func (s *steps) judgeCancel(l *Job, e *Event) {
	if caller := l.made().caller; caller != nil && !caller.ended() && l.Status == queued && e.Actor == system && !s.hold.skips(l) {
		s.findings.fail("S6", e.place(), "run %s is canceled at %d, while its caller %s waits for it", l.ID, e.Seq, caller.ID)
	}
}

// judgeOrphan judges S6: no call or successor of it stays queued after its caller has ended. One that runs may need time to stop.
func (s *steps) judgeOrphan(l *Job) {
	if caller := l.firstOfWork().made().caller; caller != nil && caller.ended() && l.Status == queued {
		s.findings.fail("S6", l.place(caller.ends), "run %s is still queued, and its caller %s has ended at %d", l.ID, caller.ID, caller.ends)
	}
}
