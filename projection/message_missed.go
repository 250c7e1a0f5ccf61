package projection

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/jsontext"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// MissedMessage is a stored message that a rule has dropped or failed on. Resends and replays both ask this row, so a rule
// gets the message once. A message that has reached all its rules at once has no row.
type MissedMessage struct {
	Rules    []string      `json:"rules" cbor:"1,keyasint,omitempty"` // those that still miss it. An event replaces the list
	Time     eventlog.Time `json:"time" cbor:"2,keyasint"`
	Position uint64        `json:"position" cbor:"3,keyasint"` // orders it among all messages, also within a millisecond
	Digest   string        `json:"digest" cbor:"4,keyasint"`   // of its data
	// Data is set only if it has references. A replay takes them from here, since a rekey cannot change the log.
	Data jsontext.Value `json:"data,omitzero" cbor:"5,keyasint,omitempty"`
}

// Seq is the commit of the message.
func (m *MissedMessage) Seq() uint64 { return m.Position >> arrivalBits }

// HasData reports whether the message has this data, whatever the order of its fields.
func (m *MissedMessage) HasData(data jsontext.Value) bool { return m.Digest == digestOfData(data) }

func digestOfData(data jsontext.Value) string {
	data = data.Clone()
	_ = data.Format(jsontext.ReorderRawObjects(true)) // invalid data stays as it is

	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:16])
}

// MissedMessage returns the read-only row of a message, or nil. It is nil once the message is pruned, because the cancels
// that followed it may be pruned too.
func (s *State) MissedMessage(id string) *MissedMessage {
	m := s.missedMessages.get(id)
	if m == nil || m.Seq() < s.history.First.Seq {
		return nil
	}
	return m
}

// CanceledAfter reports whether the cancel_on of any rule has named a key after a message arrived.
func (s *State) CanceledAfter(key string, m *MissedMessage) bool {
	return s.keysCanceled.get(key) > m.Position
}

// evolveMissed follows which rules miss which message, and when each key was last canceled.
func (s *State) evolveMissed(e *eventlog.Event, sent *eventlog.MessageSent) {
	if sent.Original != "" {
		s.evolveResend(sent)
		return
	}

	if id := sent.Replayed(); id != "" { // without Original, as earlier releases stored it
		if m := s.missedMessages.get(id); m != nil && sent.ID == eventlog.ReplayID(sent.Rule, id, m.Time) {
			s.noteReached(id, *m, sent)
		}
		return
	}

	if sent.ID != "" && s.missedMessages.peek(e.Subject) != nil { // pruning has freed the id, and has not reached this row
		s.missedMessages.delete(e.Subject)
	}

	position := s.arrivals.lastMessage
	if rules := sent.Missed(); len(rules) > 0 {
		missed := &MissedMessage{Rules: rules, Time: e.Time, Position: position, Digest: digestOfData(sent.Data)}
		if encrypted.In(sent.Data) {
			missed.Data = sent.Data
		}
		s.missedMessages.put(e.Subject, missed)
	}

	for _, key := range canceledKeys(sent) {
		s.keysCanceled.delete(key) // so this event states the row, and needs no restatement
		s.keysCanceled.put(key, position)
	}
}

// evolveResend folds a resend or a replay. Its cancels count at the position of the original, and its items keep that id known.
func (s *State) evolveResend(sent *eventlog.MessageSent) {
	m := s.missedMessages.get(sent.Original)
	if m == nil {
		return
	}

	s.arrivals.position = m.Position
	s.noteReached(sent.Original, *m, sent)

	for _, key := range canceledKeys(sent) {
		s.keysCanceled.put(key, max(s.keysCanceled.get(key), m.Position))
	}

	if items := itemsOfEffects(sent.Effects); len(items) > 0 && s.Message(sent.Original) != 0 {
		s.messageItems.put(sent.Original, slices.Concat(s.messageItems.get(sent.Original), items))
	}
}

// readsOfResend names the rows that evolveResend reads.
func (s *State) readsOfResend(sent *eventlog.MessageSent, need func(statedTable, string)) {
	if sent.Original == "" {
		return
	}

	need(s.missedMessages, sent.Original)
	need(s.messages, sent.Original)
	need(s.messageItems, sent.Original)

	for _, key := range canceledKeys(sent) {
		need(s.keysCanceled, key)
	}
}

func (s *State) noteReached(id string, m MissedMessage, sent *eventlog.MessageSent) {
	m.Rules = slices.DeleteFunc(slices.Clone(m.Rules), sent.Acted)
	s.missedMessages.put(id, &m)
}

// canceledKeys lists the keys that a message has named through cancel_on, whether or not they had items.
func canceledKeys(sent *eventlog.MessageSent) (keys []string) {
	for _, effect := range sent.Effects {
		switch effect.Did {
		case eventlog.DidCancel, eventlog.DidRemember, eventlog.DidNothing:
			keys = append(keys, FamilyOf(effect.Key))
		case eventlog.DidStop:
			replaces := slices.ContainsFunc(sent.Effects, func(e eventlog.Effect) bool { return e.Rule == effect.Rule && e.Did == eventlog.DidCreate })
			if !replaces {
				keys = append(keys, FamilyOf(effect.Key))
			}
		case eventlog.DidCreate, eventlog.DidKeep, eventlog.DidReplace, eventlog.DidWithhold, eventlog.DidFail, eventlog.DidSignal, eventlog.DidFindNoRun:
		}
	}
	return slices.Compact(keys)
}
