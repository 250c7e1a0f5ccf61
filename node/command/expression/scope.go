package expression

import (
	"bytes"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// NewScope reads a message. Its data must be valid JSON.
func NewScope(subject string, data jsontext.Value) *Scope {
	s, lost := &Scope{Subject: subject, Budget: new(int)}, false
	s.Event = read(decoderOf(data), func(text string) any { n := number(text); lost = lost || long(text, n); return n })
	if lost {
		s.exact = read(decoderOf(data), func(text string) any {
			if n := number(text); !long(text, n) {
				return n
			}
			return digits{text}
		})
	}
	return s
}

// Value reads valid JSON for a variable of a Scope. It is nil for no data.
func Value(data jsontext.Value) any { return read(decoderOf(data), number) }

func decoderOf(data jsontext.Value) *jsontext.Decoder {
	return jsontext.NewDecoder(bytes.NewBuffer(data), lenient())
}

// lenient lets texts have invalid UTF-8, and objects a name twice.
func lenient() jsontext.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

// read reads one value. Unlike json.Unmarshal it keeps whole numbers exact, as ids are often larger than a float64 can hold.
func read(d *jsontext.Decoder, number func(string) any) any {
	token, _ := d.ReadToken() // the JSON is valid
	switch token.Kind() {
	case jsontext.KindBeginObject:
		object := map[string]any{}
		for d.PeekKind() == jsontext.KindString {
			name := read(d, number).(string)
			object[name] = read(d, number)
		}
		_, _ = d.ReadToken() // its end
		return object
	case jsontext.KindBeginArray:
		list := []any{}
		for kind := d.PeekKind(); kind != jsontext.KindEndArray && kind != jsontext.KindInvalid; kind = d.PeekKind() {
			list = append(list, read(d, number))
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
