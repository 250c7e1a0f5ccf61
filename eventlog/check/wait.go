package check

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// Wait is the step in which an attempt has ended.
type Wait struct {
	Step    string    `json:"step"`
	Kind    string    `json:"kind"`
	Until   time.Time `json:"until"` // zero: without an end
	Signals []string  `json:"signals"`
	By      []string  `json:"by"` // empty: the signals of all users count
}

func (w *Wait) admits(user string) bool { return len(w.By) == 0 || slices.Contains(w.By, user) }

// wait is an open wait.
type wait struct {
	Wait
	seq   uint64
	calls *calls // nil unless it waits for other runs
}

// signal is a signal, as the result of the step that takes it has it.
type signal struct {
	Name string          `json:"name"`
	Data json.RawMessage `json:"data"`
	User string          `json:"user"`
	Time time.Time       `json:"time"`
}

func (x *signal) equal(y *signal) bool {
	return x.Name == y.Name && x.User == y.User && x.Time.Equal(y.Time) && bytes.Equal(normalized(x.Data), normalized(y.Data))
}

// suspended opens a wait, after jobs has judged the end of the attempt.
func (s *steps) suspended(l *Job, e *Event) {
	d := &e.Data
	if d.Waiting == nil || d.Waiting.Kind == kindStep {
		s.findings.fail("S3", e.place(), "%s %s is suspended at %d, and does not say for what it waits", l.Kind, l.ID, e.Seq)
		return
	}
	if n := len(l.Claims); n > 0 {
		s.pin(l, &l.Claims[n-1], e, d.FunctionVersion)
	}
	l.ensureProgress().wait = &wait{Wait: *d.Waiting, seq: e.Seq, calls: newCalls(s.askedCalls(l, e))}
	s.touched = append(s.touched, l)
}

// PassedOn says which run had a signal before, and who sent it at what time.
type PassedOn struct {
	Run  string    `json:"run"`
	User string    `json:"user"`
	Time time.Time `json:"time"`
}

// signaled keeps a signal. giver is the job that may have passed it on, or nil.
func (s *steps) signaled(l, giver *Job, e *Event) {
	p, x := l.ensureProgress(), signal{Name: e.Data.name(), Data: e.Data.Data, User: e.Actor, Time: e.Time}
	if from := e.Data.PassedOn; from != nil {
		x.User, x.Time = from.User, from.Time
		s.passOn(giver, l, e, x)
	}
	p.signals = append(p.signals, x)
	s.touched = append(s.touched, l)
}

// heritage has the signals that a rerun may still get from the run that it repeats.
type heritage struct {
	run     string
	signals []signal
}

// mayInherit notes the kept signals of the run that a new one repeats. of may be nil.
func (l *Job) mayInherit(of *Job) {
	if of != nil && len(of.made().signals) > 0 {
		l.ensureProgress().heritage = &heritage{of.run, slices.Clone(of.made().signals)}
	}
}

// passOn judges S4: a kept signal goes once to the successor under its run's key, with that run's end, or to a rerun or a
// replacement, with its creation.
func (s *steps) passOn(from, to *Job, e *Event, x signal) {
	if h := to.made().heritage; h != nil && h.run == e.Data.PassedOn.Run && to.born == e.Seq {
		h.signals = s.withoutPassed(h.signals, to, e, x)
		return
	}

	succeeds := from != nil && from.run == e.Data.PassedOn.Run && from.ends == e.Seq && to.Key() != "" && familyOf(from.Key()) == familyOf(to.Key())
	if !succeeds && !to.replaces(from, e) {
		s.findings.fail("S4", e.place(), "%s %s gets a signal of %s at %d, and is not the successor of a run that ends there", to.Kind, to.ID, e.Data.PassedOn.Run, e.Seq)
		return
	}
	p := from.ensureProgress()
	p.signals = s.withoutPassed(p.signals, to, e, x)
}

// withoutPassed takes a signal that a job gets out of those that were kept.
func (s *steps) withoutPassed(signals []signal, to *Job, e *Event, x signal) []signal {
	n := slices.IndexFunc(signals, func(kept signal) bool {
		kept.Name, x.Name = strings.TrimSpace(kept.Name), strings.TrimSpace(x.Name)
		return kept.equal(&x)
	})
	if n < 0 {
		s.findings.fail("S4", e.place(), "%s %s gets the signal %q at %d, which %s has not kept", to.Kind, to.ID, x.Name, e.Seq, e.Data.PassedOn.Run)
		return signals
	}
	return slices.Delete(signals, n, n+1)
}

// awaited returns the place of the oldest kept signal that ends the open wait; -1 if there is none.
func (p *progress) awaited() int {
	if p.wait == nil {
		return -1
	}
	return slices.IndexFunc(p.signals, func(x signal) bool { return slices.Contains(p.wait.Signals, x.Name) && p.wait.admits(x.User) })
}

// endWait judges S3: the open wait ends by its time, a signal, a caller's skip or its calls.
func (s *steps) endWait(l *Job, e *Event) {
	d, p := &e.Data, l.progress
	w, awaited := p.wait, p.awaited()
	p.wait = nil
	switch {
	case d.name() != w.Step || d.Kind != w.Kind:
		s.findings.fail("S3", e.place(), "the %s %q of %s %s ends at %d, open is the %s %q", d.Kind, d.name(), l.Kind, l.ID, e.Seq, w.Kind, w.Step)
	case d.Signal != "" || awaited >= 0:
		s.judgeSender(l, w, e, awaited)
		s.take(l, e, awaited)
	case w.calls != nil:
		s.judgeCalled(l, w.calls, e)
	case d.Error != nil && w.seq == e.Seq: // the code asked for something wrong
	case d.Skipped && e.Actor != system:
	case w.Until.IsZero() || e.Time.Before(w.Until):
		s.findings.fail("S3", e.place(), "the %s %q of %s %s ends at %d at %s, before its time", w.Kind, w.Step, l.Kind, l.ID, e.Seq, timeText(e.Time))
	}
}

// judgeSender judges S8: a wait with by takes only a signal that one of these users has sent. n is as in take.
func (s *steps) judgeSender(l *Job, w *wait, e *Event, n int) {
	var got signal
	_ = json.Unmarshal(e.Data.Result, &got) // a signal that is too large leaves no result
	if len(w.By) > 0 && (n < 0 || got.User != "" && !w.admits(got.User)) {
		s.findings.fail("S8", e.place(), "step %q of %s %s ends at %d with a signal that none of %q has sent", w.Step, l.Kind, l.ID, e.Seq, w.By)
	}
}

// take judges S4: a wait takes the oldest kept signal of its names and users, which is at the place n.
func (s *steps) take(l *Job, e *Event, n int) {
	d, p := &e.Data, l.progress
	if n < 0 {
		s.findings.fail("S4", e.place(), "step %q of %s %s takes the signal %q at %d, and none of its signals is kept", d.name(), l.Kind, l.ID, d.Signal, e.Seq)
		return
	}
	oldest, got := p.signals[n], signal{}
	_ = json.Unmarshal(d.Result, &got) // a step without a result differs

	if d.Signal != oldest.Name || d.Error == nil && !got.equal(&oldest) { // a signal that is too large fails its step
		s.findings.fail("S4", e.place(), "step %q of %s %s ends at %d, and not with the oldest kept signal, %q of %s",
			d.name(), l.Kind, l.ID, e.Seq, oldest.Name, timeText(oldest.Time))
	}
	p.signals = slices.Delete(p.signals, n, n+1)
}

// judgeClaim judges S3: no claim comes while a wait is open.
func (s *steps) judgeClaim(l *Job, e *Event) {
	if w := l.made().wait; w != nil {
		s.findings.fail("S3", e.place(), "%s %s is claimed at %d, while its %s %q of %d is open", l.Kind, l.ID, e.Seq, w.Kind, w.Step, w.seq)
		l.progress.wait = nil
	}
}

// judgeCommit judges S4: no run goes on waiting for a signal that it has.
func (s *steps) judgeCommit(seq uint64) {
	for _, l := range s.touched {
		if n := l.progress.awaited(); n >= 0 && !l.ended() {
			s.findings.fail("S4", l.place(seq), "%s %s still waits at %d, and has the signal %q", l.Kind, l.ID, seq, l.progress.signals[n].Name)
		}
	}
	s.touched, s.retried = s.touched[:0], nil
}

// sleeps says that a job is in a wait for which nothing has to be decided up to a moment.
func (l *Job) sleeps(until time.Time) bool {
	switch w := l.made().wait; {
	case w == nil:
		return false
	case w.calls != nil:
		missing, open, _ := w.calls.count()
		return missing == 0 && open > 0
	default:
		return w.Until.IsZero() || w.Until.After(until)
	}
}
