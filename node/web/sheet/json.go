package sheet

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
)

// Field returns a field of the item; "" unless it is a string.
func (r Row) Field(name string) string { return textOf(membersOf(r.Item)[name]) }

// Has reports whether the item has a field.
func (r Row) Has(name string) bool { return membersOf(r.Item)[name] != nil }

// Set changes a field of the item, or removes it if the value is nil.
func (r *Row) Set(name string, value any) {
	fields := membersOf(r.Item)

	fields[name] = encode(value)
	if value == nil {
		delete(fields, name)
	}
	r.Item = encode(fields)
}

// lenient accepts invalid UTF-8 and duplicate names, so that Belfry refuses only the row that has them.
func lenient() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

// membersOf returns nil unless the value is an object.
func membersOf(value jsontext.Value) (members map[string]jsontext.Value) {
	if json.Unmarshal(value, &members, lenient()) != nil {
		return nil
	}
	return members
}

func textOf(value jsontext.Value) (text string) {
	_ = json.Unmarshal(value, &text, lenient()) // it stays "" for another type
	return text
}

// encode writes strings, and values that were read from JSON.
func encode(value any) jsontext.Value {
	text, _ := json.Marshal(value, json.Deterministic(true), lenient()) // these always have JSON
	return text
}
