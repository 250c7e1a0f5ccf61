package projection

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// EarlyCancelMemory is how long a cancel that found no item waits for its message, unless its effect says otherwise.
const EarlyCancelMemory = time.Duration(eventlog.DefaultHolds)

// RecentMessagesMax is how many of a rule's last messages can be found.
const RecentMessagesMax = 20

// messages is what a partition keeps of the messages that fall into it. Nothing of it is in the rules' records: their
// partition may be at another sequence in a snapshot, and their chains of events would grow with each message.
type messages struct {
	Tallies map[string]*Tally `cbor:"1,keyasint,omitempty"` // by rule
	// Named are the commits of the messages with an id of the sender.
	Named   map[string]uint64 `cbor:"2,keyasint,omitempty"`
	Cancels []earlyCancel     `cbor:"3,keyasint,omitempty"` // by their ends
	// Recent are, by rule, the last commits with a message on which it has acted, the oldest first.
	Recent map[string][]uint64 `cbor:"4,keyasint,omitempty"`
}

// Tally counts what a rule has done.
type Tally struct {
	Matched     int           `cbor:"1,keyasint"`
	Created     int           `cbor:"2,keyasint"`
	Canceled    int           `cbor:"3,keyasint"`
	Failed      int           `cbor:"4,keyasint"`
	LastMatched eventlog.Time `cbor:"5,keyasint"`
	LastFailed  eventlog.Time `cbor:"6,keyasint"`
	LastError   string        `cbor:"7,keyasint"`
	Withheld    int           `cbor:"8,keyasint,omitempty"`
}

// ruleKey is a key of a rule.
type ruleKey struct {
	Rule string `cbor:"1,keyasint"`
	Key  string `cbor:"2,keyasint"`
}

// earlyCancel is a cancel that found no item.
type earlyCancel struct {
	Of    ruleKey       `cbor:"1,keyasint"`
	Until eventlog.Time `cbor:"2,keyasint"`
}

func (s *State) evolveMessage(m *messages, e *eventlog.Event, seq uint64) {
	sent, ok := e.Data.(*eventlog.MessageSent)
	if !ok {
		return
	}
	for ; len(m.Cancels) > 0 && m.Cancels[0].Until < e.Time; m.Cancels = m.Cancels[1:] {
		if old := m.Cancels[0]; s.earlyCancels[old.Of] == old.Until {
			delete(s.earlyCancels, old.Of)
		}
	}
	if m.Tallies == nil {
		m.Tallies, m.Recent = map[string]*Tally{}, map[string][]uint64{}
	}
	if sent.ID != "" {
		if m.Named == nil {
			m.Named = map[string]uint64{}
		}
		m.Named[e.Subject] = seq
	}
	for _, effect := range sent.Effects {
		if m.Tallies[effect.Rule] == nil {
			m.Tallies[effect.Rule] = new(Tally)
		}
		m.Tallies[effect.Rule].count(effect, e.Time)
		if recent := m.Recent[effect.Rule]; !slices.Contains(recent, seq) {
			m.Recent[effect.Rule] = append(recent[max(0, len(recent)+1-RecentMessagesMax):], seq)
		}
		if effect.Did == eventlog.DidRemember {
			c := earlyCancel{ruleKey{effect.Rule, effect.Key}, cmp.Or(effect.Until, e.Time+eventlog.Time(EarlyCancelMemory.Milliseconds()))}
			m.Cancels = slices.Insert(m.Cancels, sort.Search(len(m.Cancels), func(n int) bool { return m.Cancels[n].Until > c.Until }), c)
			s.noteEarlyCancel(c)
		}
	}
}

func (s *State) noteEarlyCancel(c earlyCancel) {
	s.earlyCancels[c.Of] = max(s.earlyCancels[c.Of], c.Until)
}

func (t *Tally) count(effect eventlog.Effect, at eventlog.Time) {
	times := max(effect.Times, 1)
	switch effect.Did {
	case eventlog.DidCancel:
		t.Canceled++
		return
	case eventlog.DidReplace, eventlog.DidStop, eventlog.DidRemember, eventlog.DidNothing:
		return
	case eventlog.DidCreate:
		t.Created++
	case eventlog.DidFail:
		t.Failed, t.LastFailed, t.LastError = t.Failed+times, at, effect.Error
	case eventlog.DidWithhold:
		t.Withheld++
	case eventlog.DidKeep:
	}
	t.Matched, t.LastMatched = t.Matched+times, at
}

// Tally sums up what a rule has done.
func (s *State) Tally(rule string) (sum Tally) {
	for _, p := range s.partitions {
		t := cmp.Or(p.messages.Tallies[rule], &Tally{})
		sum.Matched, sum.Created, sum.Canceled, sum.Failed = sum.Matched+t.Matched, sum.Created+t.Created, sum.Canceled+t.Canceled, sum.Failed+t.Failed
		sum.Withheld, sum.LastMatched = sum.Withheld+t.Withheld, max(sum.LastMatched, t.LastMatched)
		if t.LastFailed > sum.LastFailed {
			sum.LastFailed, sum.LastError = t.LastFailed, t.LastError
		}
	}
	return sum
}

// RecentMessages lists commits that hold the last RecentMessagesMax messages of a rule, the newest first.
func (s *State) RecentMessages(rule string) (seqs []uint64) {
	for _, p := range s.partitions {
		seqs = append(seqs, p.messages.Recent[rule]...)
	}
	slices.SortFunc(seqs, func(a, b uint64) int { return cmp.Compare(b, a) })
	return slices.Compact(seqs)
}

// CanceledEarly says that a rule has a cancel for a key that found no item, and still holds.
func (s *State) CanceledEarly(rule, key string, now eventlog.Time) bool {
	until, there := s.earlyCancels[ruleKey{rule, key}]
	return there && now <= until
}

// Message is the sequence of the commit with a message that has an id of its sender; 0 if there is none.
func (s *State) Message(id string) uint64 {
	return s.partitions[eventlog.PartitionOf(eventlog.EntityMessage, id)].messages.Named[id]
}
