package eventlog

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strconv"
)

// ContentType of a commit: the JSON batch format of CloudEvents 1.0.
const ContentType = "application/cloudevents-batch+json"

// CommitBytesMax bounds the events of commands in one commit. It is half of what NATS carries.
const CommitBytesMax = 500_000

// CommitWithRulesBytesMax bounds a commit together with what rules make of its events. NATS carries 1 MiB, with headers.
const CommitWithRulesBytesMax = 1_000_000

// EventBytesMax bounds one encoded event, so that any event fits a commit.
const EventBytesMax = CommitBytesMax - 1000

// Encoded is an event in JSON without its end: the value of prev (or of former) and the closing
// brace. The value depends on the commit that takes the event.
type Encoded []byte

// endBytesMax is the room for a uint64, a brace and a comma.
const endBytesMax = 20 + 2

// Encode writes e without its link to the commit before. It fails only if the payload holds invalid JSON, which
// is a defect of the caller.
func Encode(e *Event) (Encoded, error) {
	b := make([]byte, 0, 768)
	b = append(b, `{"specversion":"1.0","id":`...)
	b = appendString(b, e.ID)
	b = append(b, `,"source":`...)
	b = appendString(b, e.Source)
	b = append(b, `,"type":`...)
	b = appendString(b, string(e.Type()))
	b = append(b, `,"subject":`...)
	b = appendString(b, e.Subject)
	b, _ = e.Time.AppendText(append(b, `,"time":"`...))
	b = append(b, `","datacontenttype":"application/json","entity":`...)
	b = appendString(b, string(e.Entity))
	b = append(b, `,"revision":`...)
	b = strconv.AppendUint(b, e.Revision, 10)
	b = append(b, `,"partition":`...)
	b = strconv.AppendInt(b, int64(e.Partition), 10)
	b = append(b, `,"actor":`...)
	b = appendString(b, e.Actor)
	b = append(b, `,"cause":`...)
	b = appendString(b, e.Cause)
	if e.CauseIndex >= 0 {
		b = append(b, `,"causeindex":`...)
		b = strconv.AppendInt(b, int64(e.CauseIndex), 10)
	}
	if e.CauseDigest != "" {
		b = append(b, `,"causedigest":`...)
		b = appendString(b, e.CauseDigest)
	}
	data, err := marshalPayload(e.Data)
	if err != nil {
		return nil, fmt.Errorf("encode %s of %s: %w", e.Type(), e.Subject, err)
	}
	b = append(append(b, `,"data":`...), data...)
	if e.Former != 0 {
		return append(b, `,"prev":0,"former":`...), nil
	}
	return append(b, `,"prev":`...), nil
}

// marshalPayload leaves out zero fields in the event of a new record.
func marshalPayload(p Payload) ([]byte, error) {
	if _, ok := p.(sparse); ok {
		return marshal(p, json.OmitZeroStructFields(true))
	}
	if _, ok := p.(*HistoryRestated); ok { // it repeats each byte that an earlier release has stored
		return marshal(p, lenient(), jsontext.PreserveRawStrings(true))
	}
	return marshal(p)
}

// marshal writes JSON that is the same on every replica.
func marshal(v any, options ...json.Options) ([]byte, error) {
	return json.Marshal(v, jsontext.AllowInvalidUTF8(true), json.Deterministic(true), json.JoinOptions(options...))
}

// appendString appends s in quotes. Invalid UTF-8 becomes U+FFFD; the rest of
// AppendQuote's errors cannot happen for a string.
func appendString(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s)
	return b
}

// NormalizeJSON writes JSON as the log does: without spaces, each character of a string in
// one way, invalid UTF-8 as U+FFFD. The leader folds events before they are stored. Only
// normalized values give it the same state as the nodes that read the log. It fails for
// invalid JSON and for an object that has a name twice.
func NormalizeJSON(v jsontext.Value) (jsontext.Value, error) {
	if v == nil {
		return jsontext.Value("null"), nil
	}
	return jsontext.AppendFormat(nil, v, jsontext.AllowInvalidUTF8(true))
}

// Size bounds the bytes that the event takes in a commit.
func (e Encoded) Size() int { return len(e) + endBytesMax }

// AppendCommit appends a commit to b. before holds the Before of each event.
func AppendCommit(b []byte, events []Encoded, before []uint64) []byte {
	b = append(b, '[')
	for i, e := range events {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, e...)
		b = strconv.AppendUint(b, before[i], 10)
		b = append(b, '}')
	}
	return append(b, ']')
}

// envelope is an event on the wire.
type envelope struct {
	SpecVersion string         `json:"specversion"`
	ID          string         `json:"id"`
	Source      string         `json:"source"`
	Type        Type           `json:"type"`
	Subject     string         `json:"subject"`
	Time        Time           `json:"time"`
	Entity      Entity         `json:"entity"`
	Revision    uint64         `json:"revision"`
	Prev        uint64         `json:"prev"`
	Former      uint64         `json:"former"`
	Partition   int            `json:"partition"`
	Actor       string         `json:"actor"`
	Cause       string         `json:"cause"`
	CauseIndex  *int           `json:"causeindex"`
	CauseDigest string         `json:"causedigest"`
	Data        jsontext.Value `json:"data"`
}

// ErrNewer ends the error of a log that a later version of belfry wrote. It says what to do.
var ErrNewer = errors.New("use a later one")

// Decode reads a commit. It ignores unknown fields. An unknown type is an ErrNewer: this version would get a wrong
// state from the log.
func Decode(commit []byte) ([]Event, error) {
	var all []envelope
	err := json.Unmarshal(commit, &all, lenient())
	if err != nil {
		return nil, fmt.Errorf("not a commit: %w", err)
	}
	events := make([]Event, len(all))
	for i := range all {
		if events[i], err = all[i].event(); err != nil {
			return nil, err
		}
	}
	return events, nil
}

func decodeAll(raw []jsontext.Value) (events []Event, err error) {
	events = make([]Event, len(raw))
	for i, r := range raw {
		if events[i], err = decodeEvent(r); err != nil {
			return nil, err
		}
	}
	return events, nil
}

// DecodeOf reads those events of a commit that are about one entity.
func DecodeOf(commit []byte, subject string) ([]Event, error) {
	events, err := bySubject(commit)
	if err != nil {
		return nil, err
	}
	found, err := decodeAll(events[subject])
	return slices.DeleteFunc(found, isRestatement), err
}

// DecodeCaused reads those events of a commit that have a cause.
func DecodeCaused(commit []byte, cause string) ([]Event, error) {
	raw, err := Split(commit)
	if err != nil {
		return nil, err
	}
	quoted := appendString(nil, cause) // most events lack it, and need no decoding
	events, err := decodeAll(slices.DeleteFunc(raw, func(r jsontext.Value) bool { return !bytes.Contains(r, quoted) }))
	return slices.DeleteFunc(events, func(e Event) bool { return e.Cause != cause }), err
}

// Split splits a commit into its events without decoding them.
func Split(commit []byte) ([]jsontext.Value, error) {
	var raw []jsontext.Value
	if err := json.Unmarshal(commit, &raw, lenient()); err != nil {
		return nil, fmt.Errorf("not a commit: %w", err)
	}
	return raw, nil
}

func decodeEvent(raw jsontext.Value) (Event, error) {
	var w envelope
	if err := json.Unmarshal(raw, &w, lenient()); err != nil {
		return Event{}, fmt.Errorf("not an event: %w", err)
	}
	return w.event()
}

func (w *envelope) event() (Event, error) {
	data := newPayload(w.Type)
	if data == nil {
		return Event{}, fmt.Errorf("event %s has type %q, which this version of belfry does not know: %w", w.ID, w.Type, ErrNewer)
	}
	if err := json.Unmarshal(w.Data, data, lenient()); err != nil {
		return Event{}, fmt.Errorf("data of event %s: %w", w.ID, err)
	}
	index := -1
	if w.CauseIndex != nil {
		index = *w.CauseIndex
	}
	return Event{
		ID: w.ID, Source: w.Source, Subject: w.Subject, Time: w.Time, Entity: w.Entity,
		Revision: w.Revision, Prev: w.Prev, Former: w.Former, Partition: w.Partition,
		Actor: w.Actor, Cause: w.Cause, CauseIndex: index, CauseDigest: w.CauseDigest, Data: data,
	}, nil
}

// lenient reads all JSON that any release has stored.
func lenient() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}
