package projection

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"iter"

	"github.com/belfryhq/belfry/eventlog"
)

// changeValueBytesMax bounds the value of a field in a RecordChange, so that the store does not repeat large data.
const changeValueBytesMax = 16 << 10

// RecordChange is a short copy of an event of a trigger, or of a record that triggers use. Their ledgers follow from it.
type RecordChange struct {
	Seq  uint64        `cbor:"1,keyasint"`
	Time eventlog.Time `cbor:"2,keyasint"`
	By   string        `cbor:"3,keyasint"`
	Verb string        `cbor:"4,keyasint"` // of the event's type; "restated" has all fields of the record
	// Fields are those of the event's data. Code and long values are nil.
	Fields map[string]jsontext.Value `cbor:"5,keyasint"`
	// After is the moment after which the occurrences of a trigger follow this event of it.
	After eventlog.Time `cbor:"6,keyasint"`
}

// SkippedSpan is a short copy of a TriggerSkipped.
type SkippedSpan struct {
	From   eventlog.Time `cbor:"1,keyasint"`
	To     eventlog.Time `cbor:"2,keyasint"`
	Reason eventlog.Skip `cbor:"3,keyasint"`
	Seq    uint64        `cbor:"4,keyasint"`
}

func hasChangeLog(entity eventlog.Entity) bool {
	return entity == eventlog.EntityTrigger || entity == eventlog.EntityFunction ||
		entity == eventlog.EntityAutomation || entity == eventlog.EntityCalendar
}

// logChange keeps what ledgers need of an event. Call it before the event changes its record.
func (s *State) logChange(e *eventlog.Event, seq uint64) {
	if !hasChangeLog(e.Entity) {
		return
	}

	switch d := e.Data.(type) {
	case *eventlog.TriggerFired, *eventlog.BackfillSkipped:
		return
	case *eventlog.TriggerSkipped:
		key := timeKey(e.Subject+"\x00", d.To, numberKey(e.Revision))
		s.skippedSpans.insert(key, SkippedSpan{From: d.From, To: d.To, Reason: d.Reason, Seq: seq})
		return
	case *eventlog.Updated:
		if d.Has(eventlog.FieldResolved) {
			return
		}
	}

	change := RecordChange{Seq: seq, Time: e.Time, By: e.Actor, Verb: e.Type().Verb(), Fields: shortFields(storedData(e)), After: e.Time}
	if t := s.Trigger(e.Subject); t != nil {
		change.After = t.takesEffect(e)
	}
	s.recordChanges.insert(changeKey(e.Subject, seq, e.Revision), change)
}

// logRestatement keeps the fields with which a record's changes begin after a cut.
func (s *State) logRestatement(d *eventlog.HistoryRestated, seq uint64) {
	if hasChangeLog(eventlog.Entity(d.Kind)) {
		s.recordChanges.insert(changeKey(d.Key, seq, 0), RecordChange{Seq: seq, Verb: "restated", Fields: shortFields(d.State)})
	}
}

func changeKey(id string, seq, revision uint64) string {
	return id + "\x00" + numberKey(seq) + numberKey(revision)
}

// takesEffect returns RecordChange.After for the trigger's next event.
func (t *Trigger) takesEffect(e *eventlog.Event) eventlog.Time {
	switch d := e.Data.(type) {
	case *eventlog.TriggerRescheduled:
		return t.RescheduleAfter
	case *eventlog.TriggerResumed:
		if d.Since != 0 {
			return max(d.Since-1, t.DecidedUpTo)
		}
	case *eventlog.Updated:
		if d.Has("decided_up_to") { // the clock was ahead
			return e.Time
		}
	}
	return max(e.Time, t.DecidedUpTo)
}

// storedData writes an event's data as the log does. So the leader gets the same bytes as the nodes that read the log.
func storedData(e *eventlog.Event) jsontext.Value {
	var stored struct {
		Data jsontext.Value `json:"data"`
	}
	encoded, _ := eventlog.Encode(e) // a fold never refuses
	_ = json.Unmarshal(append(encoded, "0}"...), &stored, rowJSON)
	return stored.Data
}

// shortFields splits a JSON object for RecordChange.Fields.
func shortFields(object jsontext.Value) (fields map[string]jsontext.Value) {
	_ = json.Unmarshal(object, &fields, rowJSON) // a fold never refuses

	for name, value := range fields {
		switch name {
		case "next_run", "backfill", eventlog.FieldResolved: // no user sets these
			delete(fields, name)
		case "code", "files", "lock":
			fields[name] = nil
		case "missing":
			fields[name] = jsontext.Value("true")
		case "dates", "cron_schedule", "steps": // times and used records follow from them
		default:
			if len(value) > changeValueBytesMax {
				fields[name] = nil
			}
		}
	}
	return fields
}

// Changes visits the changes of a trigger, function, automation or calendar from a commit on, in the order of the log.
func (v *Snapshot) Changes(id string, from uint64) iter.Seq[RecordChange] {
	return scanStated[RecordChange](v.rows, prefixChange+changeKey(id, from, 0), after(prefixChange+id+"\x00"))
}

// SkippedSpans visits those of a trigger that end at a time or later, in the order of their ends.
func (v *Snapshot) SkippedSpans(trigger string, from eventlog.Time) iter.Seq[SkippedSpan] {
	prefix := prefixSkipped + trigger + "\x00"
	return scanStated[SkippedSpan](v.rows, timeKey(prefix, from, ""), after(prefix))
}

// Trigger reads the fields of a trigger, without its Days. It returns nil for an unknown or deleted one.
func (v *Snapshot) Trigger(id string) *Trigger {
	for t := range scanStated[*Trigger](v.rows, prefixTrigger+id, prefixTrigger+id+"\x00") {
		return t
	}
	return nil
}

// Function returns nil for an unknown or deleted function.
func (v *Snapshot) Function(id string) *Function {
	key := prefixDefinition + entityKey(eventlog.EntityFunction, id)
	for f := range scanStated[*Function](v.rows, key, key+"\x00") {
		return f
	}
	return nil
}

// Deletion is zero unless a record is deleted now.
func (v *Snapshot) Deletion(entity eventlog.Entity, id string) Deletion {
	key := prefixDeletion + entityKey(entity, id)
	for deletion := range scanStated[Deletion](v.rows, key, key+"\x00") {
		return deletion
	}
	return Deletion{}
}

// DeletedTriggers visits the triggers that are deleted now, by id.
func (v *Snapshot) DeletedTriggers() iter.Seq2[string, Deletion] {
	prefix := prefixDeletion + entityKey(eventlog.EntityTrigger, "")

	return func(yield func(string, Deletion) bool) {
		for key, stored := range scan(v.rows, prefix, after(prefix)) {
			var deletion Deletion
			_, encoded := splitStated(stored)
			check(decoding.Unmarshal(encoded, &deletion))

			if !yield(string(key[len(prefix):]), deletion) {
				return
			}
		}
	}
}

// scanStated visits the values in a range of a statedTable.
func scanStated[V any](rows Reader, from, to string) iter.Seq[V] {
	return func(yield func(V) bool) {
		for _, stored := range scan(rows, from, to) {
			var value V
			_, encoded := splitStated(stored)
			check(decoding.Unmarshal(encoded, &value))

			if !yield(value) {
				return
			}
		}
	}
}
