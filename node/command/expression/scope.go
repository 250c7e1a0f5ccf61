package expression

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// NewScope reads a message. Its data must be valid JSON. Expressions may pass on the references in it.
func NewScope(subject string, data jsontext.Value) *Scope {
	return newScope(subject, data, readerOfData(data))
}

// NewScopeOfEvent reads an event of Belfry. Only its result has secrets: see Scope.Withhold.
func NewScopeOfEvent(subject string, event jsontext.Value) *Scope {
	return newScope(subject, event, reader{})
}

func newScope(subject string, data jsontext.Value, r reader) *Scope {
	s := &Scope{Subject: subject, Budget: new(int)}

	lost := false
	r.number = func(text string) any {
		n := number(text)
		lost = lost || long(text, n)
		return n
	}
	s.Event = r.read(decoderOf(data))

	if lost {
		r.number = exactNumber
		s.exact = r.read(decoderOf(data))
	}
	return s
}

// exactNumber is number, but keeps all digits of a fraction.
func exactNumber(text string) any {
	if n := number(text); !long(text, n) {
		return n
	}
	return digits{text}
}

// Value reads valid JSON for a variable of a Scope. It is nil for no data.
func Value(data jsontext.Value) any { return reader{number: number}.read(decoderOf(data)) }

// ValueOfData is Value for data whose references expressions may pass on.
func ValueOfData(data jsontext.Value) any { return readerOfData(data).read(decoderOf(data)) }

func readerOfData(data jsontext.Value) reader {
	if encrypted.In(data) {
		return reader{number: number, hide: hideReferences}
	}
	return reader{number: number}
}

func decoderOf(data jsontext.Value) *jsontext.Decoder {
	return jsontext.NewDecoder(bytes.NewBuffer(data), lenient())
}

// lenient lets texts have invalid UTF-8, and objects a name twice.
func lenient() jsontext.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

// reader reads values. Unlike json.Unmarshal it keeps whole numbers exact, as ids are often larger than a float64 can hold.
type reader struct {
	number func(text string) any
	// hide is called for each string and name, in their order. It returns nil for a plain one. It may be nil.
	hide func(text string) *hidden
}

func (r reader) read(d *jsontext.Decoder) any {
	if d.PeekKind() == jsontext.KindBeginArray {
		return readElements(d, func(int) any { return r.read(d) })
	}

	token, _ := d.ReadToken() // the JSON is valid
	switch token.Kind() {
	case jsontext.KindBeginObject:
		return r.readMembers(d)
	case jsontext.KindString:
		return r.text(token.String())
	case jsontext.KindNumber:
		return r.number(token.String())
	case jsontext.KindTrue, jsontext.KindFalse:
		return token.Bool()
	default:
		return nil
	}
}

func (r reader) text(text string) any {
	if r.hide == nil {
		return text
	}
	if h := r.hide(text); h != nil {
		return withheld{h}
	}
	return text
}

// readMembers withholds a field with an encrypted name, whatever its value is.
func (r reader) readMembers(d *jsontext.Decoder) map[string]any {
	object := map[string]any{}
	for d.PeekKind() == jsontext.KindString {
		switch name := r.read(d).(type) {
		case string:
			object[name] = r.read(d)
		case withheld:
			name.isName = true
			name.whole = true
			name.member = r.read(d)
			object[name.text] = name
		}
	}

	_, _ = d.ReadToken() // its end
	return object
}

// readElements reads a list, and calls element with each index.
func readElements(d *jsontext.Decoder, element func(n int) any) []any {
	_, _ = d.ReadToken() // its beginning

	list := []any{}
	for kind := d.PeekKind(); kind != jsontext.KindEndArray && kind != jsontext.KindInvalid; kind = d.PeekKind() {
		list = append(list, element(len(list)))
	}

	_, _ = d.ReadToken() // its end
	return list
}
