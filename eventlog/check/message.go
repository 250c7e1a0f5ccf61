package check

import (
	"cmp"
	"hash/maphash"
	"slices"
	"time"
)

// Effect is one thing that a rule did with a message.
type Effect struct {
	Rule  string    `json:"rule"`
	Did   string    `json:"did"`
	Key   string    `json:"key"`
	Item  string    `json:"item"`
	Due   time.Time `json:"run_date_time"`
	Until time.Time `json:"until"` // of a remembered cancel; logs from before holds lack it
	Times int       `json:"times"` // of a failure that stands for several events
}

// The kinds of effects.
const (
	didCreate    = "created"
	didKeep      = "kept"
	didReplace   = "replaced"
	didCancel    = "canceled"
	didStop      = "stopping"
	didRemember  = "remembered"
	didNothing   = "nothing"
	didWithhold  = "withheld"
	didFail      = "failed"
	didSignal    = "signaled"
	didFindNoRun = "no_run"
)

// defaultHolds is how long a cancel that found no item waits for its message, unless the rule says otherwise.
const defaultHolds = time.Minute

// heard is what rules can act on: a message of a caller, or an event of Belfry.
type heard struct {
	what     string // for reports
	at       place
	cause    string // of an event
	time     time.Time
	subject  []string
	asRun    []string // another subject for the end of a successor
	ledBy    []string
	only     *rule   // that reads a trigger, or that a message names; nil if all rules hear it
	must     []*rule // those that have to act on it, and have not yet
	answered bool    // a message.sent stands for it

	original *missedMessage // of a resend or a replay
	position int            // among all messages; a resend has that of its original

	actedOn map[string][]string // by job: the rules that lead to all its events of this message
}

// feedKey identifies an event for rules. A rule.read stands for several, with a subject each.
type feedKey struct{ event, subject string }

// messages judges what rules make of messages and events. The judge evaluates no expression, so it cannot
// know whether a condition holds, or which key and data an item should get.
type messages struct {
	findings *Findings
	rules    *rules
	effects  *effects
	resends  *resends
	seed     maphash.Seed
	past     *past
	named    map[uint64]uint64 // the sequences of messages, by a hash of the subject and the id that the sender gave
	latest   time.Time         // of all messages

	// Of the current commit:
	feed   map[feedKey]*heard
	open   []*heard      // those on which a rule has to act
	noRoom map[*rule]int // on how many events each rule has failed without naming them
}

// offer notes an event that rules can act on later in the commit. ledBy are the rules that led to it.
func (m *messages) offer(e *Event, ledBy []string) {
	switch e.Entity {
	case "message", "node", "partitions":
	case "history":
		if !slices.Contains([]string{"begun", "restated", "padded", "cleared"}, e.verb) {
			m.offerAs(feedSubject(e.Entity, e.Subject, e.verb), e, nil, nil)
		}
	case "rule":
		m.followDeploy(e)
		for _, id := range e.Data.Triggers {
			m.offerAs(feedSubject("trigger", id, "created"), e, ledBy, m.rules.byID[e.Subject])
		}
		m.offerAs(feedSubject(e.Entity, e.Subject, e.verb), e, []string{e.Subject}, nil)
	default:
		mayBeDeployed := e.CauseIndex != nil && e.Entity != "item" // the same deploy may create the first rule
		if len(m.rules.living) > 0 || mayBeDeployed {
			m.offerAs(feedSubject(e.Entity, e.Subject, e.verb), e, ledBy, nil)
		}
	}
}

// deferEnd follows the offer of a job's event. Rules may see the end of a run that hands its work on only with its successor's.
func (m *messages) deferEnd(e *Event, l *Job) {
	if l == nil || !l.ended() || len(m.feed) == 0 {
		return
	}

	switch h := m.feed[feedKey{e.ID, feedSubject(e.Entity, e.Subject, e.verb)}]; {
	case h == nil:
	case l.handsOn && e.Entity == "run":
		h.must = nil
	case !l.handsOn && l.firstRun != "" && e.Entity == "item":
		h.asRun = words(feedSubject("run", l.firstRun, e.verb))
	}
}

// followDeploy releases a changed rule from the earlier events of the same request that it no longer has to match. Rules act
// on the events of a deploy as they are after it.
func (m *messages) followDeploy(e *Event) {
	for _, h := range m.open {
		if h.cause != "" && h.cause == e.Cause {
			h.must = slices.DeleteFunc(h.must, func(r *rule) bool { return r.id == e.Subject && !r.mustMatch(h.subject) })
		}
	}
}

// offerAs notes an event under one of its subjects.
func (m *messages) offerAs(subject string, e *Event, ledBy []string, only *rule) {
	if key := (feedKey{e.ID, subject}); m.feed[key] == nil { // a rule may fail twice on one message
		m.feed[key] = &heard{what: "event " + e.ID + " (" + subject + ")", at: e.place(), cause: e.Cause, time: e.Time, subject: words(subject), ledBy: ledBy, only: only}
		m.expect(m.feed[key])
	}
}

// expect notes which rules have to act.
func (m *messages) expect(h *heard) {
	for _, r := range m.rules.living {
		if cmp.Or(h.only, r) == r && r.mustMatch(h.subject) && !slices.Contains(h.ledBy, r.id) {
			h.must = append(h.must, r)
		}
	}
	if len(h.must) > 0 {
		m.open = append(m.open, h)
	}
}

// event judges a message.sent.
func (m *messages) event(e *Event) {
	d := &e.Data
	if e.verb != "sent" || len(d.Subject) != 1 || len(d.Effects) == 0 {
		m.findings.fail("M1", e.place(), "%s of %s at %d is not a message with a subject and effects", e.Type, e.Subject, e.Seq)
		return
	}
	if e.Revision > 1 {
		m.findings.fail("L2", e.place(), "message %s is sent again at %d", e.Subject, e.Seq)
	}
	m.latest = later(m.latest, e.Time)
	if d.Effects[0].Times > 0 {
		for _, x := range d.Effects {
			m.noRoom[m.rules.byID[x.Rule]] += x.Times
		}
		return
	}
	h := m.heardIn(e)
	if h == nil {
		return
	}

	h.original = m.resends.event(e)
	h.position = m.resends.count
	if h.original != nil {
		h.position = h.original.position
	}

	for _, id := range d.Dropped {
		if r := m.rules.byID[id]; r == nil || r.makesItems() || !r.subject.match(h.subject) {
			m.findings.fail("M2", e.place(), "rule %s drops %s at %d; its current revision does not allow that", id, h.what, e.Seq)
		}
	}

	var asked []*rule // for an item
	for _, x := range d.Effects {
		r := m.rules.byID[x.Rule]
		if r == nil || r.status == deleted {
			m.findings.fail("M2", e.place(), "rule %s acts on %s at %d, and does not exist", x.Rule, h.what, e.Seq)
			continue
		}
		if x.Did == didCreate || x.Did == didKeep || x.Did == didWithhold || x.ofSignal() {
			if slices.Contains(asked, r) {
				m.findings.fail("M3", e.place(), "rule %s acts twice on %s at %d", r.id, h.what, e.Seq)
			}
			asked = append(asked, r)
		}
		if x.Did != didReplace && x.Did != didStop { // the new item has to follow
			h.must = slices.DeleteFunc(h.must, func(other *rule) bool { return other == r })
		}
		m.judgeEffect(e, h, r, &x)
		m.effects.expect(h, r, x)
		if x.Did == didFail {
			m.offerAs(feedSubject("rule", r.id, "failed"), e, joined(h.ledBy, r.self), nil)
		}
	}
}

// heardIn returns what a message.sent stands for; nil if the commit lacks its event. Rules act on each only once (M3).
func (m *messages) heardIn(e *Event) *heard {
	d, subject := &e.Data, e.Data.Subject[0]
	if d.Event != "" {
		h := m.feed[feedKey{d.Event, subject}]
		if h == nil {
			m.findings.fail("M3", e.place(), "message %s at %d stands for event %s (%s), which is not earlier in its commit", e.Subject, e.Seq, d.Event, subject)
			return nil
		}
		if h.answered {
			m.findings.fail("M3", e.place(), "rules act on %s again at %d", h.what, e.Seq)
		}
		h.answered = true
		return h
	}
	h := &heard{what: "message " + e.Subject + " (" + subject + ")", at: e.place(), time: e.Time, subject: words(subject)}
	if isOwn(h.subject) {
		m.findings.fail("M3", e.place(), "%s at %d has a subject of Belfry, and names no event", h.what, e.Seq)
	}
	if d.ID != "" {
		id := maphash.String(m.seed, subject+" "+d.ID)
		if seq, twice := m.named[id]; twice && seq >= m.past.cut {
			m.findings.fail("M3", e.place(), "%s at %d has the id %q of an earlier one", h.what, e.Seq, d.ID)
		}
		m.named[id] = e.Seq
	}
	h.only = m.rules.byID[d.Rule]
	if d.Original == "" {
		m.expect(h)
	}
	return h
}

// judgeEffect judges that the current revision of a rule allows an effect (M2), and that the rule has not led to what
// it acts on (M4).
func (m *messages) judgeEffect(e *Event, h *heard, r *rule, x *Effect) {
	if slices.Contains(h.ledBy, r.id) {
		m.findings.fail("M4", e.place(), "rule %s acts on %s at %d, and has led to it", r.id, h.what, e.Seq)
	}
	matches := r.mayMatch(h.subject) || r.mayMatch(h.asRun)
	cancels := r.mayCancel.match(h.subject) || r.mayCancel.match(h.asRun)
	own := isOwn(h.subject)
	until, remembered := r.early[familyOf(x.Key)]
	// Nodes may forget an early cancel at the first message after its end, also if the clock goes back afterwards.
	withholds := remembered && !own && !m.latest.After(until)

	arrived := e.Time
	if h.original != nil {
		arrived = h.original.time
	}

	hasNewer := h.original != nil && slices.ContainsFunc(m.effects.keys.open[familyOf(x.Key)], h.precedes)

	allowed := false
	switch x.Did {
	case didCreate:
		allowed = matches && !withholds
	case didKeep:
		allowed = matches && !withholds && r.again == againKeep
	case didReplace:
		allowed = matches && r.again == againReplace
	case didWithhold:
		allowed = matches && (remembered && !own && !arrived.After(until) || m.resends.canceledAfter(x.Key, h.original) || hasNewer && r.again == againReplace)
	case didCancel:
		allowed = cancels
	case didStop:
		allowed = cancels || matches && r.again == againReplace
	case didRemember:
		end := arrived.Add(defaultHolds)
		if allowed = !own; !x.Until.IsZero() {
			end, allowed = x.Until, allowed && x.Until.After(arrived) && (!m.effects.keys.ran[x.Key] || m.effects.keys.ended[x.Key] < m.past.cut)
		}
		allowed = allowed && r.mayHold(h.subject, end.Sub(arrived))
		r.remember(x.Key, end)
	case didNothing:
		allowed = !own && (cancels && (m.effects.hasRun(x) || hasNewer) || x.Item == "" && r.mayHold(h.subject, 0))
	case didSignal:
		allowed = matches && r.status == active
	case didFindNoRun:
		allowed = matches
	case didFail:
		allowed = cancels || matches
	}

	fitsAction := x.Did == didFail || x.ofSignal() == (r.signal != "")
	if !allowed || !fitsAction || cmp.Or(h.only, r) != r {
		m.findings.fail("M2", e.place(), "%s at %d has the effect %q of rule %s, which is %s; its current revision does not allow that", h.what, e.Seq, x.Did, r.id, r.status)
	}
}

// remember notes a cancel that found no item.
func (r *rule) remember(key string, until time.Time) {
	if r.early == nil {
		r.early = map[string]time.Time{}
	}
	r.early[key] = later(r.early[key], until)
}

// judgeCommit judges M3: each rule has acted on all that it must match, or has counted a failure for it.
func (m *messages) judgeCommit(seq uint64) {
	for _, h := range m.open {
		for _, r := range h.must {
			if m.noRoom[r]--; m.noRoom[r] < 0 {
				m.findings.fail("M3", h.at, "rule %s has missed %s at %d", r.id, h.what, seq)
			}
		}
	}
	m.open = nil
	clear(m.feed)
	clear(m.noRoom)
}
