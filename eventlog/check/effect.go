package check

import (
	"cmp"
	"slices"
	"time"
)

// promise is an effect whose event has to follow its message.
type promise struct {
	Effect
	of   *heard
	rule *rule
}

// effects compares the effects of messages with the events of items and runs, and follows which rules led to each.
type effects struct {
	findings *Findings
	jobs     *jobs
	keys     *keys
	rules    *rules
	handBack handBack

	stopped *Job // that a rule had stopped, if the last event of a job has canceled it

	// Of the current message:
	promised []promise // in the order of their events
	replaced []*Job    // items that waited, and that the next new item replaces
	begun    []*Job    // likewise, jobs that had begun
	created  []*Job
	canceled []promise // the effects of cancel_on that are carried out
	unheard  []promise // the signals that found no run
	signaled *promise  // of the last event, if that was a signal
}

// verbOf returns the verb of an effect's event; "" if it has none.
func verbOf(did string) string {
	switch did {
	case didCreate:
		return "created"
	case didKeep:
		return "updated"
	case didReplace, didCancel:
		return "canceled"
	case didStop:
		return "cancel_requested"
	case didSignal:
		return "signaled"
	}
	return ""
}

// expect notes an effect of the current message.
func (f *effects) expect(h *heard, r *rule, x Effect) {
	if verbOf(x.Did) != "" {
		f.promised = append(f.promised, promise{x, h, r})
		h.noteActor(x.Item, r)
	}
	if x.Did == didFindNoRun {
		f.unheard = append(f.unheard, promise{x, h, r})
	}
	if x.Did == didRemember || x.Did == didNothing || x.Did == didCancel {
		f.canceled = append(f.canceled, promise{x, h, r})
	}
}

// hasRun says that the item of an effect has its key, and has started and ended.
func (f *effects) hasRun(x *Effect) bool {
	l := f.jobs.get(x.Item)
	return l != nil && familyOf(l.Key()) == x.Key && l.begun() && l.ended()
}

// take returns the effect that an event carries out; nil if there is none. Any other event ends the current message.
func (f *effects) take(e *Event) *promise {
	last := f.signaled
	f.signaled = nil
	if last != nil && last.Item == e.Subject && e.verb == "step_ended" && e.Data.Signal != "" {
		return last
	}

	if len(f.promised) == 0 || f.promised[0].Item != e.Subject || verbOf(f.promised[0].Did) != e.verb {
		f.judgeMessage()
		return nil
	}
	p := &f.promised[0]
	f.promised = f.promised[1:]
	return p
}

// judgeMessage judges the end of a message: each effect had its event (M1), and cancel_on has left no item queued (M2).
func (f *effects) judgeMessage() {
	for _, p := range f.promised {
		f.findings.fail("M1", p.of.at, "%s at %d says that rule %s has %s %s, and that event does not follow", p.of.what, p.of.at.seq, p.Rule, p.Did, p.Item)
	}
	for _, p := range f.canceled {
		for _, l := range f.keys.open[familyOf(p.Key)] {
			if l.Status == queued && !slices.Contains(f.created, l) && !p.of.precedes(l) {
				f.findings.fail("M2", p.of.at, "%s at %d cancels the key %q, and %s %s stays queued", p.of.what, p.of.at.seq, p.Key, l.Kind, l.ID)
			}
		}
	}
	f.judgeUnheard()

	f.promised, f.replaced, f.created, f.canceled = nil, nil, nil, nil
	f.begun = nil
}

// before is what the judge knew of a job before an event.
type before struct {
	queued, waits bool
	overdue       bool // a resume skips it
}

// judge judges an event that jobs and keys have applied. p is its effect, or nil. It returns the rules that led to the event.
func (f *effects) judge(l *Job, was before, e *Event, p *promise) (ledBy []string) {
	d := &e.Data
	stopped := f.stopped
	f.stopped = nil
	if l.stopping && e.verb == "canceled" {
		f.stopped = l
	}

	switch {
	case p != nil && p.Did == didSignal:
		ledBy = p.of.ledBy
		f.judgeSignal(l, e, p)
	case p != nil:
		ledBy = joined(p.of.ledBy, p.rule.self)
		f.judgePromised(l, was, e, p, ledBy)
	case undoesClaim(e) && l.waits():
		f.waitAgain(l, e)
	case f.handBack.causes(l, e) && e.verb == "canceled":
		f.handBack.canceled = l
	case f.handBack.causes(l, e):
		ledBy = l.from().ledBy // rules see the item as it was before
		f.judgeMerge(l, e)
		if r := l.from().rule; r != nil && was.waits && !l.waits() {
			r.waiting--
		}
		return ledBy
	case e.verb == "updated" && takesCountOf(l, stopped, e):
		l.ensureOrigin().count = d.Count
	case d.Rule != "" && d.Rule != f.jobs.get(d.RetryOf).from().firstRule() || e.verb == "updated" && d.Count != 0 || e.verb == "cancel_requested" || f.isCancelOfRule(l, was, e),
		f.isSignalOfRule(e):
		f.findings.fail("M1", e.place(), "%s of %s at %d is the work of a rule, and no message before it has that effect", e.Type, l.ID, e.Seq)
		return d.LedBy
	case e.verb == "created":
		if d.Rule != "" {
			l.ensureOrigin().repeatsRule = d.Rule
			l.origin.count = d.Count
		}
		if inherited := f.jobs.get(d.parent()).from().ledBy; inherited != nil {
			l.ensureOrigin().ledBy = inherited
		}
	case e.verb == "updated" && !d.RunDateTime.IsZero() && l.origin != nil:
		l.origin.spacing = 0
	}
	if p != nil {
		ledBy = joined(ledBy, p.of.actedOn[l.ID])
	}

	now := l.from()
	if (e.verb == "created" || d.LedBy != nil) && !sameIDs(d.LedBy, now.ledBy) {
		f.findings.fail("M4", e.place(), "%s of %s at %d says that the rules %v led to it; by the log they are %v", e.Type, l.ID, e.Seq, d.LedBy, now.ledBy)
	}
	if now.rule != nil && was.waits && !l.waits() {
		if now.rule.waiting--; e.verb == "claimed" {
			f.rules.judgeStart(l, e)
			f.judgeOneAtATime(l, e)
		}
	}
	return joined(ledBy, now.ledBy)
}

// takesCountOf says that an update adds the messages of a stopped job, which may be nil, to an item of its key that waits.
func takesCountOf(l, stopped *Job, e *Event) bool {
	if stopped == nil || stopped.ends != e.Seq || !l.waits() || familyOf(l.Key()) != familyOf(stopped.Key()) {
		return false
	}
	return e.Data.Count == l.from().count+stopped.from().count
}

// judgeOneAtATime judges Q6 of the first claim of a rule's item.
func (f *effects) judgeOneAtATime(l *Job, e *Event) {
	if other := f.keys.underWay(l); other != nil {
		f.findings.fail("Q6", e.place(), "item %s begins at %d while %s with the same key is under way; rule %s allows one at a time", l.ID, e.Seq, other.ID, l.Rule())
	}
}

// isCancelOfRule says that Belfry itself cancels a queued item, which only rules, a resume, an expiry and the end of a caller
// do. Rules may have asked for it earlier.
func (f *effects) isCancelOfRule(l *Job, was before, e *Event) bool {
	if caller := l.firstOfWork().made().caller; caller != nil && caller.ended() {
		return false
	}
	return len(f.rules.byID) > 0 && e.verb == "canceled" && l.Kind == "item" && was.queued && !was.overdue && e.Actor == system && !expires(e) && !l.stopping && !f.succeedsStopped(l, e)
}

// succeedsStopped says that this commit creates a job as the successor of a run that a rule has stopped. It may be canceled
// for that. Earlier releases let it run, so it need not be.
func (f *effects) succeedsStopped(l *Job, e *Event) bool {
	by := f.jobs.get(l.scheduledBy)
	return by != nil && by.stopping && l.born == e.Seq && familyOf(l.Key()) == familyOf(by.Key())
}

// judgePromised judges that an event is what its effect says (M1), and applies it.
func (f *effects) judgePromised(l *Job, was before, e *Event, p *promise, ledBy []string) {
	if p.Key != l.Key() || l.Kind == "item" && !p.Due.Equal(l.Due) {
		f.findings.fail("M1", e.place(), "%s at %d says that %s has the key %q and is due at %s; it has %q and %s",
			p.of.what, e.Seq, l.ID, p.Key, timeText(p.Due), l.Key(), timeText(l.Due))
	}
	if !was.queued && p.Did != didCreate && p.Did != didStop || !was.waits && p.Did == didKeep {
		f.findings.fail("M2", e.place(), "rule %s has %s %s %s at %d, which had started", p.Rule, p.Did, l.Kind, l.ID, e.Seq)
	}
	f.judgeSpared(l, e, p)

	o := l.ensureOrigin()
	switch p.Did {
	case didCancel, didStop:
		return
	case didReplace:
		if was.waits && p.rule.atMostEvery > 0 { // a limit drops nothing
			f.replaced = append(f.replaced, l)
		} else if p.rule.atMostEvery > 0 {
			f.begun = append(f.begun, l)
		}
		return
	case didKeep:
		known := len(o.ledBy)
		o.count, o.ledBy = max(o.count, 1)+1, joined(o.ledBy, ledBy)
		if e.Data.LedBy == nil && len(o.ledBy) > known {
			f.findings.fail("M4", e.place(), "%s of %s at %d does not add the rules %v, which led to it", e.Type, l.ID, e.Seq, ledBy)
		}
	case didCreate:
		o.rule, o.count, o.ledBy = p.rule, 1, ledBy
		o.position = p.of.position
		for _, old := range f.replaced {
			o.count, o.ledBy = o.count+max(old.origin.count, 1), joined(o.ledBy, old.origin.ledBy)
		}
		for _, old := range f.begun { // it counts only if it waited for a retry, and never under an earlier release
			if count := o.count + max(old.origin.count, 1); count <= e.Data.Count {
				o.count = count
				o.ledBy = joined(o.ledBy, old.origin.ledBy)
			}
		}
		f.begun = nil
		if p.rule.again == againKeep || p.rule.again == againReplace {
			o.spacing = p.rule.atMostEvery
		}
		p.rule.waiting++
		f.replaced, f.created = nil, append(f.created, l)
		f.judgeItem(l, e, p)
	}
	if e.Data.Count != o.count {
		f.findings.fail("M1", e.place(), "%s of %s at %d has the count %d, and stands for %d messages", e.Type, l.ID, e.Seq, e.Data.Count, o.count)
	}
}

// judgeItem judges M2 of a new item: it is what the current revision of its rule asks for.
func (f *effects) judgeItem(l *Job, e *Event, p *promise) {
	r := p.rule
	same := func(field, has, want string) {
		if has != want {
			f.findings.fail("M2", e.place(), "item %s at %d has the %s %q, the current revision of rule %s says %q", l.ID, e.Seq, field, has, r.id, want)
		}
	}
	same("rule", e.Data.Rule, r.id)
	same("name", e.Data.name(), r.name)
	same("target", l.target, r.target)
	same("user", l.runner, cmp.Or(r.user, r.creator))
	same("start_within", durationOf(e.Data.StartWithin).String(), r.startWithin.String())
	if r.keyed && l.Key() == "" {
		f.findings.fail("M2", e.place(), "item %s at %d has no key, and rule %s gives one", l.ID, e.Seq, r.id)
	}
	slack := time.Millisecond
	if r.oneAtATime { // each item of a key has its own millisecond
		slack *= time.Duration(max(1, len(f.keys.open[familyOf(l.Key())])))
	}
	if late := l.Due.Sub(p.of.time.Add(r.after)); late < 0 || late >= slack && r.atMostEvery == 0 { // times are rounded up
		f.findings.fail("M2", e.place(), "item %s at %d is due at %s, and rule %s says %s after %s", l.ID, e.Seq, timeText(l.Due), r.id, r.after, timeText(p.of.time))
	}
	for _, other := range f.keys.open[familyOf(l.Key())] {
		if other != l && (r.again == againKeep && other.waits() || r.again == againReplace && (r.keyed || r.atMostEvery > 0) && other.Status == queued) {
			f.findings.fail("M2", e.place(), "item %s is created at %d beside %s, which is queued with the same key; rule %s says %q", l.ID, e.Seq, other.ID, r.id, r.again)
		}
	}
}
