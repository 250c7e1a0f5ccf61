package eventlog

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"reflect"
	"strings"
	"sync"
)

// A record is a function, a trigger, an item, an automation or a user. A struct such as
// TriggerSpec defines its fields once, with their names in JSON. The event that creates the
// record, the projection and the API embed that struct.

// Meta holds the fields that all records share.
type Meta struct {
	ID           string `json:"id"`
	Name         string `json:"name"`
	CreatedDate  Time   `json:"created_date"`
	ModifiedDate Time   `json:"modified_date"`
	CreatedBy    string `json:"created_by"`
	ModifiedBy   string `json:"modified_by"`
	// Revision is 1 at the creation, and grows by one with each event of the record.
	Revision uint64 `json:"revision"`
	// Seq is the sequence of the commit that holds the record's last event.
	Seq uint64 `json:"seq"`
}

// Header gives access to the Meta of any record that embeds it.
func (m *Meta) Header() *Meta { return m }

// Created begins a life of a record, and holds all its fields. S is the struct that defines them.
type Created[S any] struct {
	Name string `json:"name"`
	Spec S      `json:",embed"`
}

func (*Created[S]) verb() string { return "created" }

// sparse is the event of a new record without its zero fields.
type sparse interface{ leavesOutZeros() }

func (*Created[S]) leavesOutZeros()      {}
func (*FunctionCreated) leavesOutZeros() {}
func (*TriggerCreated) leavesOutZeros()  {}
func (*ItemCreated) leavesOutZeros()     {}

// Flag is a bool that events always state, also when it is false.
type Flag bool

// IsZero keeps a false Flag in the event of a new record, which leaves out zero fields.
func (Flag) IsZero() bool { return false }

// Updated changes a record. Changes is a JSON object with the new values of the changed
// fields. null removes a field.
type Updated struct{ Changes jsontext.Value }

// MarshalJSONTo writes the changes without an object around them.
func (u *Updated) MarshalJSONTo(e *jsontext.Encoder) error {
	if u.Changes == nil {
		return e.WriteValue(jsontext.Value("{}"))
	}
	return e.WriteValue(u.Changes)
}

// UnmarshalJSONFrom reads what MarshalJSONTo wrote.
func (u *Updated) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	raw, err := d.ReadValue()
	u.Changes = raw.Clone()
	return err
}

// Has says whether a field changed.
func (u *Updated) Has(field string) bool {
	// Several readers ask, and the files of a function take long to decode. Belfry writes names without escapes.
	if !bytes.Contains(u.Changes, []byte(`"`+field+`"`)) {
		return false
	}

	var fields map[string]jsontext.Value
	_ = json.Unmarshal(u.Changes, &fields, lenient()) // without an object, no field changed
	return fields[field] != nil
}

// Apply sets the changed fields of record, which points to a struct. It replaces slices and
// pointers, so copies of the record stay as they were.
func (u *Updated) Apply(record any) error { return Merge(record, u.Changes, nil, lenient()) }

// Merge sets the fields of record, which points to a struct, that a JSON object has. It
// replaces slices and pointers instead of writing into them. null sets the value that the
// field has in defaults, which points to a struct of the same type, or zero without one.
func Merge(record any, fields jsontext.Value, defaults any, options ...json.Options) error {
	var given map[string]jsontext.Value
	if err := json.Unmarshal(fields, &given, append(options, json.WithUnmarshalers(nil))...); err != nil {
		return err
	}
	v, reset := reflect.ValueOf(record).Elem(), false
	for _, f := range fieldsOf(v.Type()) {
		value := given[f.name]
		if value == nil {
			continue
		}
		v.FieldByIndex(f.index).SetZero()
		if value.Kind() == jsontext.KindNull && defaults != nil {
			v.FieldByIndex(f.index).Set(reflect.ValueOf(defaults).Elem().FieldByIndex(f.index))
			delete(given, f.name)
			reset = true
		}
	}
	if reset {
		var err error
		if fields, err = json.Marshal(given, jsontext.AllowInvalidUTF8(true)); err != nil {
			return err
		}
	}
	return json.Unmarshal(fields, record, options...)
}

// Changes compares two records, which point to structs of one type, field by field. It returns the event
// that turns the first into the second, or nil if they are equal.
func Changes(before, after any) (*Updated, error) {
	if reflect.DeepEqual(before, after) { // much faster, and a repeated create_many compares a thousand equal items
		return nil, nil
	}
	a, b := reflect.ValueOf(before).Elem(), reflect.ValueOf(after).Elem()
	changes := []byte{'{'}
	for _, f := range fieldsOf(a.Type()) {
		to, err := changedMember(a.FieldByIndex(f.index), b.FieldByIndex(f.index))
		if err != nil {
			return nil, err
		}
		if to == nil {
			continue
		}
		if len(changes) > 1 {
			changes = append(changes, ',')
		}
		changes = append(append(appendString(changes, f.name), ':'), to...)
	}
	if len(changes) == 1 {
		return nil, nil
	}
	return &Updated{append(changes, '}')}, nil
}

// changedMember writes the new value of a field. It is nil if the event leaves the field out.
func changedMember(before, after reflect.Value) ([]byte, error) {
	if texts, ok := before.Interface().(map[string]string); ok { // the files of a function are large
		if maps.Equal(texts, after.Interface().(map[string]string)) {
			return nil, nil
		}
		return member(after)
	}

	if reflect.DeepEqual(before.Interface(), after.Interface()) { // most fields stay, and writing them costs more
		return nil, nil
	}

	from, err := member(before)
	if err != nil {
		return nil, err
	}
	to, err := member(after)
	if err != nil || bytes.Equal(from, to) {
		return nil, err
	}
	return to, nil
}

// member writes a field's value. Absent data equals an empty object. It is nil for an empty
// reference, because the event states the reference that replaces it.
func member(field reflect.Value) ([]byte, error) {
	switch v := field.Interface().(type) {
	case jsontext.Value:
		if v == nil {
			return []byte("{}"), nil
		}
	case Ref:
		if v == (Ref{}) {
			return nil, nil
		}
	}
	return marshal(field.Interface())
}

// jsonField is a field of a struct, or of one that it embeds.
type jsonField struct {
	name  string
	index []int
}

// fieldsByType has the results of fieldsOf, which never change. Finding them takes longer than an update itself.
var fieldsByType sync.Map

func fieldsOf(t reflect.Type) []jsonField {
	if known, ok := fieldsByType.Load(t); ok {
		return known.([]jsonField)
	}

	var fields []jsonField
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			fields = append(fields, jsonField{name, f.Index})
		}
	}

	fieldsByType.Store(t, fields)
	return fields
}

// Deleted ends a life of a record. A create with the same id begins another one.
type Deleted struct {
	Name string `json:"name"`
}

func (*Updated) verb() string { return "updated" }
func (*Deleted) verb() string { return "deleted" }
