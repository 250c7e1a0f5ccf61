package expression

import (
	"bytes"
	"strconv"

	"github.com/go-json-experiment/json/jsontext"
)

// NewScope reads a message. Its data must be valid JSON.
func NewScope(subject string, data jsontext.Value) *Scope {
	return &Scope{Event: Value(data), Subject: subject, Budget: new(int)}
}

// Value reads valid JSON for a variable of a Scope. It is nil for no data.
func Value(data jsontext.Value) any {
	return read(jsontext.NewDecoder(bytes.NewBuffer(data), jsontext.AllowInvalidUTF8(true)))
}

// read reads one value. Unlike json.Unmarshal it keeps whole numbers exact, as ids are often larger than a float64 can hold.
func read(d *jsontext.Decoder) any {
	token, _ := d.ReadToken() // the JSON is valid
	switch token.Kind() {
	case jsontext.KindBeginObject:
		object := map[string]any{}
		for d.PeekKind() == jsontext.KindString {
			name := read(d).(string)
			object[name] = read(d)
		}
		_, _ = d.ReadToken() // its end
		return object
	case jsontext.KindBeginArray:
		list := []any{}
		for kind := d.PeekKind(); kind != jsontext.KindEndArray && kind != jsontext.KindInvalid; kind = d.PeekKind() {
			list = append(list, read(d))
		}
		_, _ = d.ReadToken() // its end
		return list
	case jsontext.KindString:
		return token.String()
	case jsontext.KindNumber:
		return number(token.String())
	case jsontext.KindTrue, jsontext.KindFalse:
		return token.Bool()
	default:
		return nil
	}
}

// number is an int or a float64. A number that fits neither stays JSON: templates pass it on, and arithmetic refuses it.
func number(text string) any {
	if whole, err := strconv.Atoi(text); err == nil {
		return whole
	}
	if fraction, err := strconv.ParseFloat(text, 64); err == nil && bytes.ContainsAny([]byte(text), ".eE") {
		return fraction
	}
	return jsontext.Value(text)
}
