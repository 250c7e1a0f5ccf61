package check

import (
	"slices"
	"time"
)

// undoesClaim says that an event hands back an attempt whose code never began.
func undoesClaim(e *Event) bool { return e.verb == "interrupted" && e.Data.Unstarted }

// begun says that the code of a job may have begun.
func (l *Job) begun() bool { return len(l.Claims) > l.unstarted }

// began is the time of the first claim that was not undone; zero if there is none.
func (l *Job) began() time.Time {
	for n := range l.Claims {
		if !l.Claims[n].unstarted {
			return l.Claims[n].At
		}
	}
	return time.Time{}
}

// undoClaim judges R3 of a hand-back before the start, and applies it. Call it while the claim is open.
func (j *jobs) undoClaim(l *Job, e *Event) {
	if !l.open || !undoesClaim(e) {
		return
	}

	c := &l.Claims[len(l.Claims)-1]
	if c.worked || e.Data.Reason != "handed_back" {
		j.findings.fail("R3", e.place(), "attempt %d of %s %s ends at %d as unstarted, and its code may have begun", c.Attempt, l.Kind, l.ID, e.Seq)
	}
	c.unstarted = true
	l.unstarted++
}

// declined says why a version of a task could not take a run.
type declined struct {
	Error string `json:"error"`
}

// judgeDecline judges R3 of a decline: the run keeps its attempts. Only a replay has run code by then.
func (j *jobs) judgeDecline(l *Job, e *Event) {
	d := e.Data.Declined
	if d != nil && (e.Data.Reason != "handed_back" || !e.Data.Unstarted && d.Error != "ReplayDiffers") {
		j.findings.fail("R3", e.place(), "%s %s is declined at %d, and loses an attempt", l.Kind, l.ID, e.Seq)
	}
}

// noteWork notes that the code of the open attempt has stored something. The job may be nil.
func (l *Job) noteWork() {
	if l != nil && l.open {
		l.Claims[len(l.Claims)-1].worked = true
	}
}

// refund forgets a claim that has started nothing.
func (b *allowance) refund(group string, claimed time.Time) {
	if n := slices.IndexFunc(b.claims[group], claimed.Equal); n >= 0 {
		b.claims[group] = slices.Delete(b.claims[group], n, n+1)
	}
}

// refund takes the last claim of a job out of the rates that have counted it.
func (s *limits) refund(l *Job) {
	if used, ok := s.charged[l]; ok {
		claimed := l.Claims[len(l.Claims)-1].At
		used.limit.all.refund("", claimed)
		used.limit.each.refund(used.group, claimed)
	}
}

// charge names the limit and the group of an open claim, as they were at that time.
type charge struct {
	limit *limit
	group string
}

// handBack is the last hand-back after which an item waits again. The same commit may cancel the item or another one of its
// key, and count the messages of that one in the item that stays.
type handBack struct {
	item, canceled *Job
	seq            uint64
}

// causes says that an event may follow from the hand-back.
func (h *handBack) causes(l *Job, e *Event) bool {
	if h.seq != e.Seq || e.Actor != system || e.verb != "canceled" && e.verb != "updated" {
		return false
	}
	return l == h.item || l.Key() != "" && familyOf(l.Key()) == familyOf(h.item.Key())
}

// waitAgain applies the hand-back of an item's first attempt.
func (f *effects) waitAgain(l *Job, e *Event) {
	f.handBack = handBack{item: l, seq: e.Seq}

	family := familyOf(l.Key())
	if r := l.from().rule; r != nil {
		r.waiting++
		f.rules.changed = append(f.rules.changed, r) // it may be deleted
		if r.started[family] == l {
			r.started[family] = l.origin.startedBefore
		}
	}

	// The times of these items count from the claim, and their rule may have changed since.
	if open := f.keys.open[family]; len(open) > 1 {
		for _, item := range open {
			item.origin.spacing = 0
		}
	}
}

// judgeMerge judges M1 of an update that follows from a hand-back: no message is lost or counted twice.
func (f *effects) judgeMerge(l *Job, e *Event) {
	if e.Data.Count == 0 {
		return
	}

	o := l.ensureOrigin()
	if dropped := f.handBack.canceled; dropped != nil {
		o.count = max(o.count, 1) + max(dropped.from().count, 1)
		if e.Data.LedBy != nil {
			o.ledBy = joined(o.ledBy, dropped.from().ledBy)
		}
		f.handBack.canceled = nil
	}
	if e.Data.Count != o.count {
		f.findings.fail("M1", e.place(), "%s of %s at %d has the count %d, and stands for %d messages", e.Type, l.ID, e.Seq, e.Data.Count, o.count)
	}
}
