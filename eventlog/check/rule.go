package check

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// The values of again that restrict items.
const (
	againKeep    = "keep"
	againReplace = "replace"
)

// rule is the current revision of a rule.
type rule struct {
	id     string
	self   []string // only its id: most of its items share this as their ledBy
	status string   // active, paused or deleted
	keeps  bool     // its last pause has keep_messages

	name, target, creator, user string
	subject                     patterns
	conditional, keyed          bool     // it has a when; a key
	mayCancel, mustCancel       patterns // of all entries of cancel_on; of those without a when
	cancelOn                    []CancelOn
	again                       string
	signal                      string // "" if it makes items
	after, atMostEvery          time.Duration
	startWithin                 time.Duration
	oneAtATime                  bool

	waiting int                  // its items that are queued, and have never started
	started map[string]*Job      // by family: the item that started last, while it has at_most_every
	early   map[string]time.Time // by key: until when a cancel holds that found no item
	unread  map[string]*Trigger  // the triggers that it has yet to read
	reading bool                 // its last rule.read has left some for the next one
}

// rules holds all rules.
type rules struct {
	findings *Findings
	triggers map[string]*Trigger
	byID     map[string]*rule
	living   []*rule // by creation
	changed  []*rule // in the current commit
}

// event applies an event of a rule.
func (s *rules) event(e *Event) {
	r, d := s.byID[e.Subject], &e.Data
	if r == nil && e.verb == "created" {
		r = &rule{id: e.Subject, status: deleted}
		s.byID[r.id] = r
	}
	if r == nil {
		s.findings.fail("R1", e.place(), "%s at %d is of rule %s, which was never created", e.Type, e.Seq, e.Subject)
		return
	}
	was := r.status
	madeItems := r.makesItems()
	switch {
	case e.verb == "created" && was == deleted: // items of a former life point to r, too
		*r = rule{id: r.id, self: []string{r.id}, status: paused, creator: e.Actor, waiting: r.waiting, started: map[string]*Job{}, early: r.early}
		if r.change(d); d.Active {
			r.status = active
		}
		s.living = append(s.living, r)
	case e.verb == "updated":
		r.change(d)
	case e.verb == "paused" && (was == active || was == paused && d.KeepMessages != r.keeps):
		r.status = paused
		r.keeps = d.KeepMessages
	case e.verb == "resumed" && was == paused:
		r.status = active
	case e.verb == "deleted":
		r.status = deleted
		s.living = slices.DeleteFunc(s.living, func(other *rule) bool { return other == r })
	case e.verb == "read" && madeItems:
		r.reading = !d.Before.IsZero()
		for _, id := range d.Triggers {
			delete(r.unread, id)
		}
	default:
		s.findings.fail("R1", e.place(), "%s of rule %s at %d, while it was %s", e.Type, r.id, e.Seq, was)
	}
	if r.makesItems() != madeItems || d.Subject != nil || d.When != nil || d.Key != nil {
		s.expectReading(r)
	}
	s.changed = append(s.changed, r)
}

func (r *rule) makesItems() bool { return r.status == active || r.status == paused && r.keeps }

// change applies the fields that an event sets.
func (r *rule) change(d *Facts) {
	r.target = cmp.Or(d.target(), r.target)
	if d.target() != "" || d.Signal != "" {
		r.signal = d.Signal
	}
	r.name, r.user, r.again = *cmp.Or(d.Name, &r.name), *cmp.Or(d.RunningUser, &r.user), *cmp.Or(d.Again, &r.again)
	if d.Subject != nil {
		r.subject = patternsOf(d.Subject)
	}
	if d.When != nil {
		r.conditional = *d.When != ""
	}
	if d.Key != nil {
		r.keyed = *d.Key != ""
	}
	if d.After != nil {
		r.after = durationOf(d.After)
	}
	if d.AtMostEvery != nil {
		r.atMostEvery = durationOf(d.AtMostEvery)
	}
	if d.StartWithin != nil {
		r.startWithin = durationOf(d.StartWithin)
	}
	r.oneAtATime = *cmp.Or(d.OneAtATime, &r.oneAtATime)
	if d.CancelOn != nil {
		r.cancelOn, r.mayCancel, r.mustCancel = d.CancelOn, nil, nil
	}
	for _, c := range d.CancelOn {
		if r.mayCancel = append(r.mayCancel, patternsOf(c.Subject)...); c.When == "" {
			r.mustCancel = append(r.mustCancel, patternsOf(c.Subject)...)
		}
	}
}

// mayHold says that an entry of cancel_on matches a subject, and holds for so long. Times are rounded up.
func (r *rule) mayHold(subject []string, span time.Duration) bool {
	return slices.ContainsFunc(r.cancelOn, func(c CancelOn) bool {
		holds := defaultHolds
		if c.Holds != nil {
			holds = durationOf(c.Holds)
		}
		return patternsOf(c.Subject).match(subject) && holds <= span && span < holds+time.Millisecond
	})
}

// mayMatch says that a subject may ask the rule for an item.
func (r *rule) mayMatch(subject []string) bool {
	return r.makesItems() && r.subject.match(subject) && !r.mustCancel.match(subject)
}

// mustMatch says that a subject asks the rule for an item, whatever its expressions say.
func (r *rule) mustMatch(subject []string) bool {
	return !r.conditional && r.mayMatch(subject) && !r.mayCancel.match(subject)
}

// expectReading notes which triggers a new, changed or resumed rule has to read.
func (s *rules) expectReading(r *rule) {
	r.unread, r.reading = map[string]*Trigger{}, false
	for id, t := range s.triggers {
		if r.makesItems() && t.Status != deleted && r.subject.match(words(feedSubject("trigger", id, "created"))) {
			r.unread[id] = t
		}
	}
}

// judgeCommit judges the rules that a commit has changed. A deletion cancels their waiting items (C7), and they read
// each trigger that they match (M3).
func (s *rules) judgeCommit(seq uint64) {
	for _, r := range s.changed {
		at := place{seq, r.id, 0}
		if r.status == deleted && r.waiting > 0 {
			s.findings.fail("C7", at, "%d items still wait after rule %s was deleted at %d", r.waiting, r.id, seq)
		}
		if r.reading {
			continue
		}
		for _, id := range slices.Sorted(maps.Keys(r.unread)) {
			if t := r.unread[id]; t.Status != deleted && !t.replaced {
				s.findings.fail("M3", at, "rule %s has not read trigger %s by %d", r.id, id, seq)
			}
		}
		r.unread = nil
	}
	s.changed = s.changed[:0]
}

// judgeStart judges the first claim of a rule's item: the rule is not paused (M6), and the last start with the same
// key is long enough ago (M5).
func (s *rules) judgeStart(l *Job, e *Event) {
	r, family := l.origin.rule, familyOf(l.Key())
	if r.status == paused {
		s.findings.fail("M6", e.place(), "item %s is claimed at %d, while its rule %s is paused", l.ID, e.Seq, r.id)
	}
	// An item that is newer than this one was made under another revision of the rule, or a caller has moved it.
	if last, spacing := r.started[family], l.origin.spacing; spacing > 0 && last != nil && last != l && last.born <= l.born && e.Time.Sub(last.began()) < spacing {
		s.findings.fail("M5", e.place(), "item %s is claimed at %d, %s after item %s with the same key; rule %s allows one every %s",
			l.ID, e.Seq, e.Time.Sub(last.began()), last.ID, r.id, spacing)
	}
	if r.atMostEvery > 0 {
		l.origin.startedBefore = r.started[family]
		r.started[family] = l
	}
}
