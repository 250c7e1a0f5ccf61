package projection

import (
	"cmp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// EarlyCancelMemory is how long a cancel that found no item waits for its message, unless its effect says otherwise.
const EarlyCancelMemory = time.Duration(eventlog.DefaultHolds)

// RecentMessagesMax is how many of a rule's last messages can be found.
const RecentMessagesMax = 20

// ruleTally is what a rule has done. It is not part of the rule's record, whose chain of events would grow with each message.
type ruleTally struct {
	Tally  Tally    `json:"tally" cbor:"1,keyasint"`
	Recent []uint64 `json:"recent" cbor:"2,keyasint"` // the last commits with a message on which it has acted, the newest first. An event replaces the list
	// FailedIn is the partition of the message with Tally.LastError. Of the errors of one millisecond, the lowest partition's is shown.
	FailedIn int `json:"failed_in" cbor:"3,keyasint"`
}

// Tally counts what a rule has done.
type Tally struct {
	Matched     int           `json:"matched" cbor:"1,keyasint"`
	Created     int           `json:"created" cbor:"2,keyasint"`
	Canceled    int           `json:"canceled" cbor:"3,keyasint"`
	Failed      int           `json:"failed" cbor:"4,keyasint"`
	LastMatched eventlog.Time `json:"last_matched" cbor:"5,keyasint"`
	LastFailed  eventlog.Time `json:"last_failed" cbor:"6,keyasint"`
	LastError   string        `json:"last_error" cbor:"7,keyasint"`
	Withheld    int           `json:"withheld" cbor:"8,keyasint,omitempty"`
	Signaled    int           `json:"signaled,omitzero" cbor:"9,keyasint,omitempty"`
}

func (s *State) evolveMessage(e *eventlog.Event, seq uint64) {
	sent, ok := e.Data.(*eventlog.MessageSent)
	if !ok {
		return
	}
	s.arrivals.noteMessage(e, seq)
	s.evolveMissed(e, sent)
	s.noteHookMatch(sent, seq)
	if sent.ID != "" {
		s.messages.put(e.Subject, seq)
		s.keepMessageItems(e.Subject, sent.Effects)
	}
	for _, effect := range sent.Effects {
		t := s.tallies.edit(effect.Rule)
		if t == nil {
			t = new(ruleTally)
			s.tallies.put(effect.Rule, t)
		}
		t.Tally.count(effect, e.Time)
		if effect.Did == eventlog.DidFail && (e.Time > t.Tally.LastFailed || e.Time == t.Tally.LastFailed && e.Partition <= t.FailedIn) {
			t.Tally.LastFailed, t.Tally.LastError, t.FailedIn = e.Time, effect.Error, e.Partition
		}
		if len(t.Recent) == 0 || t.Recent[0] != seq {
			t.Recent = slices.Concat([]uint64{seq}, t.Recent[:min(len(t.Recent), RecentMessagesMax-1)])
		}
		if effect.Did == eventlog.DidRemember {
			key, until := effect.Rule+"/"+effect.Key, cmp.Or(effect.Until, e.Time+eventlog.Time(EarlyCancelMemory.Milliseconds()))
			s.earlyCancels.put(key, max(s.earlyCancels.get(key), until))
		}
	}
}

// keepMessageItems notes the items of a message. While one of them is open, pruning keeps the id of the message.
func (s *State) keepMessageItems(id string, effects []eventlog.Effect) {
	s.messageItems.delete(id) // a cut that has freed the id may not have reached this row, and would forget it
	if items := itemsOfEffects(effects); len(items) > 0 {
		s.messageItems.put(id, items)
	}
}

// itemsOfEffects lists the items that a message has made, has signaled, or is counted in.
func itemsOfEffects(effects []eventlog.Effect) (items []string) {
	for _, effect := range effects {
		if effect.Did == eventlog.DidCreate || effect.Did == eventlog.DidKeep || effect.Did == eventlog.DidSignal {
			items = append(items, effect.Item)
		}
	}
	return items
}

func (s *State) anyOpen(jobs []string) bool {
	return slices.ContainsFunc(jobs, func(id string) bool { return !hasEnded(s.jobs.peek(id)) })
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
		t.Failed += times
	case eventlog.DidWithhold:
		t.Withheld++
	case eventlog.DidSignal:
		t.Signaled++
	case eventlog.DidKeep, eventlog.DidFindNoRun:
	}
	t.Matched, t.LastMatched = t.Matched+times, max(t.LastMatched, at)
}

// Tally says what a rule has done.
func (s *State) Tally(rule string) Tally { return cmp.Or(s.tallies.get(rule), &ruleTally{}).Tally }

// RecentMessages lists commits that hold the last RecentMessagesMax messages of a rule, the newest first. The list is read-only.
func (s *State) RecentMessages(rule string) []uint64 {
	return cmp.Or(s.tallies.get(rule), &ruleTally{}).Recent
}

// CanceledEarly says that a rule has a cancel for a key that found no item, and still holds.
func (s *State) CanceledEarly(rule, key string, now eventlog.Time) bool {
	return now <= s.earlyCancels.get(rule+"/"+key)
}

// Message finds the commit of a message by the id that its sender gave it. It returns 0 for an unknown id.
func (s *State) Message(id string) uint64 { return s.messages.get(id) }

// MessageItems lists the items that such a message has made, has signaled, or is counted in. The list is read-only.
func (s *State) MessageItems(id string) []string { return s.messageItems.get(id) }
