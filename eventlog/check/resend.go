package check

import (
	"slices"
	"strings"
	"time"
)

// missedMessage is a message that some rules have dropped or failed on.
type missedMessage struct {
	rules    []string // that still miss it
	time     time.Time
	position int
}

// resends judges M7: a resend or a replay reaches only rules that miss its original, and revives no canceled key.
type resends struct {
	findings *Findings
	count    int                       // of all messages
	missed   map[string]*missedMessage // by id
	canceled map[string]int            // by key: the position of its last cancel
}

// event judges and applies a message.sent. It returns the original of a resend or a replay, or else nil.
func (s *resends) event(e *Event) *missedMessage {
	d := &e.Data
	s.count++

	if d.Original != "" {
		return s.judgeResend(e)
	}

	if rule, rest, ok := strings.Cut(d.ID, "/"); ok && rule != "" && rule == d.Rule { // the replay of an earlier release
		id, at, _ := strings.Cut(rest, "/")
		sent, _ := time.Parse(time.RFC3339, at) // another id matches no message
		if m := s.missed[id]; m != nil && m.time.Equal(sent) {
			m.reach(d.Effects)
		}
		return nil
	}

	m := &missedMessage{rules: slices.Clone(d.Dropped), time: e.Time, position: s.count}
	for _, x := range d.Effects {
		if x.Did == didFail && d.Event == "" {
			m.rules = append(m.rules, x.Rule)
		}
	}
	m.reach(d.Effects)

	delete(s.missed, e.Subject)
	if len(m.rules) > 0 {
		s.missed[e.Subject] = m
	}

	s.noteCancels(d.Effects, m.position)
	return nil
}

func (s *resends) judgeResend(e *Event) *missedMessage {
	d := &e.Data
	m := s.missed[d.Original]
	if m == nil {
		s.findings.fail("M7", e.place(), "message %s at %d resends %s, which no rule has missed", e.Subject, e.Seq, d.Original)
		return nil
	}

	for _, x := range d.Effects {
		if !slices.Contains(m.rules, x.Rule) {
			s.findings.fail("M7", e.place(), "message %s at %d resends %s to rule %s, which does not miss it", e.Subject, e.Seq, d.Original, x.Rule)
		}
		if (x.Did == didCreate || x.Did == didKeep) && s.canceledAfter(x.Key, m) {
			s.findings.fail("M7", e.place(), "message %s at %d revives the key %q, which was canceled after %s", e.Subject, e.Seq, x.Key, d.Original)
		}
	}

	m.reach(d.Effects)
	s.noteCancels(d.Effects, m.position)
	return m
}

// reach removes the rules that have acted.
func (m *missedMessage) reach(effects []Effect) {
	m.rules = slices.DeleteFunc(m.rules, func(rule string) bool {
		return slices.ContainsFunc(effects, func(x Effect) bool { return x.Rule == rule && x.Did != didFail })
	})
}

func (s *resends) noteCancels(effects []Effect, position int) {
	if len(s.missed) == 0 { // only earlier messages ask
		return
	}

	for _, x := range effects {
		creates := func(other Effect) bool { return other.Rule == x.Rule && other.Did == didCreate }
		if x.Did == didCancel || x.Did == didRemember || x.Did == didNothing || x.Did == didStop && !slices.ContainsFunc(effects, creates) {
			key := familyOf(x.Key)
			s.canceled[key] = max(s.canceled[key], position)
		}
	}
}

// canceledAfter is false if m is nil.
func (s *resends) canceledAfter(key string, m *missedMessage) bool {
	return m != nil && s.canceled[familyOf(key)] > m.position
}

// precedes says that the original of a resend arrived before the message that has made a job.
func (h *heard) precedes(l *Job) bool { return h.original != nil && l.from().position > h.position }

// judgeSpared judges that a resend leaves the item of a newer message alone. It skips a restated item, since the restatement
// of an earlier release loses the position.
func (f *effects) judgeSpared(l *Job, e *Event, p *promise) {
	if p.Did != didKeep && p.of.precedes(l) && l.stated <= l.born {
		f.findings.fail("M7", e.place(), "%s at %d cancels or signals %s, the item of a newer message", p.of.what, e.Seq, l.ID)
	}
}
